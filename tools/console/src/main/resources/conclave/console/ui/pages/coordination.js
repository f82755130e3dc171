import { useContext } from "preact/hooks";
import { at, get, hasCode } from "../lib/api.js";
import { counted, number } from "../lib/format.js";
import { html } from "../lib/html.js";
import { App, useLoad } from "../lib/load.js";
import { linkWith, navigateOnSubmit } from "../lib/route.js";
import { Card, code, dataLink, empty, leaseLink, meter, table } from "../parts/basics.js";
import { Failure, notice, whenLoaded } from "../parts/states.js";
import { MOST_RECIPES, search } from "./coordination/load.js";
import { headings, KINDS, RecipeLine, REFRESH } from "./coordination/recipe.js";
import { countAll, storeOf, znodes } from "./data/stores.js";

/** @typedef {import("./coordination/load.js").Found} Found */
/** @typedef {Found & {leases: Api["Lease"][]}} Leases */

/** Queues have no ephemerals. A tree of up to this size is searched for them unasked. */
const SMALL_TREE = 500;
/** A search of more keys isn't repeated. */
const LIVE_KEYS = 20_000;
/** @type {Found} */
const NOTHING = { recipes: [], next: null };

/** @param {{view: View}} props */
export function Coordination({ view }) {
  const hasKeys = useContext(App).info?.hasKeys;
  const path = view.path?.replace(/(?<=.)\/$/, "") ?? "/";
  const isOnlyPrefix = hasKeys && !/^\/(.*[^/])?$/.test(path);
  /** @type {Loaded<Found>} */
  const listed = useLoad(
    [path, view.after, view.lease],
    async (signal) =>
      view.lease || isOnlyPrefix
        ? NOTHING
        : get(at("coordination", path), { after: view.after, limit: MOST_RECIPES }, signal),
    REFRESH,
  );
  const isFallback = listed.data?.isListed === false;
  const searched = useSearch({ ...view, path }, Boolean(listed.data?.isListed), isFallback);
  const leaseQuery = view.lease ? onlyLease(view.lease) : { after: view.afterLease };
  /** @type {Loaded<Leases | undefined>} */
  const leases = useLoad(
    [leaseQuery, path],
    async (signal) => (hasKeys && path === "/" ? get("leases", leaseQuery, signal) : undefined),
    REFRESH,
  );
  // A page of leases has only the locks and elections of its own leases.
  const needsKeys =
    hasKeys && !view.lease && (path !== "/" || Boolean(view.afterLease || leases.data?.next));
  const ofKeys = useKeySearch(needsKeys ? path : null);
  const recipes = [
    ...(listed.data?.recipes ?? []),
    ...(searched.data?.recipes ?? []).filter(({ kind }) => isFallback || kind === "queue"),
    ...(ofKeys.data?.recipes ?? leases.data?.recipes ?? []),
  ];
  // A prefix of etcd's keys needs no znode.
  const lacksZnode =
    isOnlyPrefix || (hasKeys && [listed, searched].some(({ error }) => hasCode(error, "no-node")));
  const isEmpty =
    recipes.length === 0 &&
    !ofKeys.data?.next &&
    !view.lease &&
    (lacksZnode ? ofKeys : searched).data !== undefined &&
    !searched.data?.next;

  return html`<div class="row">
      <h1 class="grow">Coordination</h1>
      <form
        class="row"
        role="search"
        onSubmit=${navigateOnSubmit({ after: "", lease: "", search: "", searchAfter: "" })}
      >
        <label class="row muted">Below <input key=${path} name="path" defaultValue=${path} /></label
        ><button>Show</button>
      </form>
    </div>
    ${isFallback && notice("", "This list is not live", "No server lists its ephemerals, so the tree is searched once. Enable the members' AdminServers. With protect.commands, log in as an administrator.", html`<button onClick=${searched.reload}>Search again</button>`)}
    ${whenLoaded(lacksZnode ? { ...listed, data: NOTHING, error: null } : listed, () => isEmpty && html`<div class="card">${empty(["No locks, elections or services here. To see one, run ", code("conclave lock /demo sleep 60")])}</div>`)}
    ${sections(recipes).map(
      ([title, lines]) =>
        html`<${Card}
          key=${title}
          title=${title}
          aside=${lines.length > 3 && html`<small>${counted(lines.length, "path")}</small>`}
          >${headings(lines)}${lines.map((recipe) => html`<${RecipeLine} key=${path + recipe.path + Boolean(recipe.entries[0]?.lease)} recipe=${recipe} startsOpen=${(view.path && recipe.path === path) || Boolean(view.lease) || view.path?.startsWith(`${recipe.path}/`)} />`)}<//
        >`,
    )}
    ${listed.data?.next && notice("", "There are more", "Enter a path above to see only its subtree.", html`<a class="button" href=${linkWith({ after: listed.data.next })}>Next</a>`)}
    ${keyProgress(ofKeys)}
    <${Failure}
      error=${leases.error}
      retry=${leases.reload}
    />${leases.data && leaseList(leases.data, view.lease)}
    ${!listed.error && !lacksZnode && html`<${Failure} error=${searched.error} retry=${searched.reload} />`}${progress(searched.data)}`;
}

/**
 * Walks the tree once, because that takes requests for every znode.
 * @param {View} view
 * @param {boolean} isListed
 * @param {boolean} isFallback
 * @returns {Loaded<Found | null | undefined>} null if the tree is too large to search it unasked
 */
function useSearch({ path = "/", search: isAsked, searchAfter, after }, isListed, isFallback) {
  return useLoad(
    [path, isAsked, searchAfter, after, isListed, isFallback],
    async (signal, _, show) => {
      if (!isListed && !isFallback) {
        return undefined;
      }
      if (isListed && !isAsked && (after || (await countAll(znodes, path)) > SMALL_TREE)) {
        return null;
      }
      return search([at("coordination", path), { search: true, after: searchAfter }], signal, show);
    },
  );
}

/**
 * Finds etcd's locks and elections by the names of all keys.
 * @param {string | null} path null for no search
 * @returns {Loaded<Found & {isLong?: boolean} | undefined>}
 */
function useKeySearch(path) {
  return useLoad(
    [path],
    async (signal, previous, show) => {
      if (path === null || previous?.isLong) {
        return previous;
      }
      const query = { key: path === "/" ? "" : path.replace(/\/?$/, "/"), recursive: true };
      const found = await search(["keys/locks", query], signal, previous ? undefined : show);
      return {
        ...found,
        isLong: (await countAll(storeOf({ store: "keys" }), query.key)) > LIVE_KEYS,
      };
    },
    REFRESH,
  );
}

/** @param {ReturnType<typeof useKeySearch>} searched */
function keyProgress({ data, error, reload }) {
  if (data?.isSearching && !error) {
    return notice("", "Searching etcd's keys…", `At ${data.next}.`);
  }
  const advice = "Enter a prefix above to search only its keys.";
  return [
    // A visitor of the znodes may have no rights for keys.
    !hasCode(error, "forbidden", "unauthenticated") &&
      html`<${Failure} error=${error} retry=${reload} />`,
    data?.next && notice("", "etcd has more locks and elections", advice),
    data?.isLong && notice("", "etcd's locks and elections are not live", advice),
  ];
}

/** @param {Api["Recipe"][]} recipes @returns by title: programs, the recipes' kinds, and Dubbo */
function sections(recipes) {
  const titleOf = (/** @type {Api["Recipe"]} */ { application, kind }) =>
    application && kind !== "semaphore" ? application : KINDS[kind].title;
  const kinds = Object.values(KINDS).map(({ title }) => title);
  const programs = [...new Set(recipes.map(titleOf))].filter((title) => !kinds.includes(title));
  const mastersFirst = [...recipes].sort(
    (a, b) => Number(b.kind === "election") - Number(a.kind === "election"),
  );
  return [...programs.sort(), ...kinds]
    .sort((a, b) => Number(a === "Dubbo") - Number(b === "Dubbo"))
    .map(
      (title) =>
        /** @type {const} */ ([title, mastersFirst.filter((each) => titleOf(each) === title)]),
    )
    .filter(([, lines]) => lines.length > 0);
}

/** @param {Found | null | undefined} searched */
function progress(searched) {
  if (searched === null) {
    return notice(
      "",
      "Queues are not listed",
      "They have no ephemerals, so finding them reads every znode.",
      html`<a class="button" href=${linkWith({ search: true })}>Search the tree</a>`,
    );
  }
  if (searched?.isSearching) {
    return notice(
      "",
      "Searching the tree…",
      `At ${searched.next}. In a large tree, enter a path above.`,
    );
  }
  return (
    searched?.next &&
    notice(
      "",
      "There are more",
      `The search stopped at ${searched.next}.`,
      html`<a class="button" href=${linkWith({ searchAfter: searched.next })}>Next</a>`,
    )
  );
}

/** @param {string} id */
function onlyLease(id) {
  return { after: `0x${BigInt.asUintN(64, BigInt(id) - 1n).toString(16)}`, limit: 1 };
}

/** @param {Leases} page @param {string} [only] */
function leaseList({ leases, next }, only) {
  if (only && leases[0]?.id !== only) {
    return notice("", "No such lease", `${only} has expired or was revoked.`);
  }
  const rows = table("Leases", leases, [
    ["Lease", ({ id }) => leaseLink(id)],
    ["Keys", ({ keys }) => keys.map((key) => html`<div>${dataLink(key, "keys")}</div>`), "wrap"],
    ["Count", ({ keyCount }) => number(keyCount), "number"],
    [
      "Time left",
      ({ remainingS, ttlS }) => [
        meter(remainingS / ttlS),
        `${number(remainingS)} of ${number(ttlS)} s`,
      ],
    ],
  ]);
  const more =
    next && !only && html`<a class="button" href=${linkWith({ afterLease: next })}>Next</a>`;
  return leases.length > 0 && html`<${Card} title="Leases of etcd" aside=${more}>${rows}<//>`;
}

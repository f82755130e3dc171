import { useState } from "preact/hooks";
import { dataTimeMs } from "../../lib/age.js";
import { at, get } from "../../lib/api.js";
import { counted, duration, NONE, number } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { useLoad } from "../../lib/load.js";
import { link } from "../../lib/route.js";
import {
  badge,
  code,
  dataLink,
  empty,
  leaseLink,
  pathCode,
  sessionLink,
  table,
} from "../../parts/basics.js";
import { whenLoaded } from "../../parts/states.js";

export const REFRESH = { everyMs: 3000 };
export const KINDS = {
  lock: { title: "Locks", noun: "contender", first: "holder", other: "waiting" },
  election: { title: "Elections", noun: "candidate", first: "leader", other: "standby" },
  semaphore: { title: "Semaphores", noun: "lease", first: "", other: "lease" },
  service: { title: "Services", noun: "instance", first: "", other: "registered" },
  queue: { title: "Queues", noun: "item", first: "", other: "queued" },
  group: { title: "Other ephemeral znodes", noun: "znode", first: "", other: "present" },
};
/** What a line names, by its kind. */
const HEADINGS = {
  lock: "Holder",
  election: "Leader",
  semaphore: "Holders",
  service: "Instances",
  queue: "Items",
  group: "Members",
};
/** A contender's znode doesn't show when its wait has ended. */
const SINCE_REQUEST = "Since request";
const MOST_ENTRIES = 100;
const QUEUE_ENTRIES = 10;

/** @param {Api["Recipe"]} recipe */
const storeOf = ({ entries }) => (entries[0]?.lease ? "keys" : undefined);

/** @param {Api["Recipe"]} recipe @returns the names of its entries, and of their states */
function wordsOf({ kind, role, application }) {
  return { ...KINDS[application === "kazoo" ? "lock" : kind], ...(role && { noun: role }) };
}

/** @param {Api["Recipe"]} recipe @returns its holders, or else its first members */
export function who({ entries, total, role }) {
  const holders = entries.filter(({ holds }) => holds);
  const named = holders.length ? holders : entries;
  const names = named.map(
    (entry) => entry.host ?? entryName(entry, holders.length > 0 || Boolean(role)),
  );
  return (
    names.join(", ") +
    (named.length === entries.length && named.length < total ? (named.length ? ", …" : "…") : "")
  );
}

/** @param {Api["Recipe"]} recipe */
function amount(recipe) {
  const { kind, total, role, capacity } = recipe;
  if (kind === "election" && role && total === 1) {
    return role;
  }
  if (kind === "lock" && recipe.entries.filter(({ holds }) => holds).length === 1) {
    return total > 1 ? `${number(total - 1)} waiting` : "none waiting";
  }
  return (
    counted(total, wordsOf(recipe).noun) + (capacity ? ` for ${counted(capacity, "lease")}` : "")
  );
}

/** @param {Api["Recipe"]} recipe */
const requestedMs = ({ entries }) => entries.find(({ holds }) => holds)?.sinceMs;

/** @param {Api["Recipe"][]} recipes @returns the headings of the columns of their lines */
export function headings(recipes) {
  const names = new Set(recipes.map((recipe) => HEADINGS[recipe.kind]));
  return html`<div class="recipe-headings">
    <small>Path</small><small>${names.size === 1 ? [...names] : "Leader or members"}</small>
    <small class="number">Status</small
    ><small class="number">${recipes.some(requestedMs) && SINCE_REQUEST}</small>
  </div>`;
}

/**
 * One line, which reads all entries only while it is open.
 * @param {{recipe: Api["Recipe"], startsOpen: boolean}} props
 */
export function RecipeLine({ recipe, startsOpen }) {
  const [isOpen, setOpen] = useState(startsOpen);
  const sinceMs = requestedMs(recipe);
  const source = storeOf(recipe) ? "etcd" : recipe.application === "kazoo" && "kazoo";
  return html`<details
    class="recipe"
    open=${isOpen}
    onToggle=${(/** @type {{target: HTMLDetailsElement}} */ event) => setOpen(event.target.open)}
  >
    <summary>
      <span title=${recipe.path}>${pathCode(recipe.path)}${source && badge(source)}</span>
      <bdi title=${who(recipe)}>${who(recipe)}</bdi>
      <small class="number">${amount(recipe)}</small>
      <small class="number">${sinceMs && duration(dataTimeMs() - sinceMs)}</small>
    </summary>
    ${isOpen && html`<${Entries} listed=${recipe} />`}
  </details>`;
}

/** @param {{listed: Api["Recipe"]}} props */
function Entries({ listed }) {
  const store = storeOf(listed);
  const limit = listed.kind === "queue" ? QUEUE_ENTRIES : MOST_ENTRIES;
  /** @type {Loaded<{recipes: Api["Recipe"][]}>} */
  const loaded = useLoad(
    [],
    async (signal) =>
      store ? { recipes: [] } : get(at("coordination", listed.path), { only: true, limit }, signal),
    REFRESH,
  );
  const recipe = store ? listed : loaded.data?.recipes[0];
  const addresses = useAddresses(recipe?.entries ?? []);
  return whenLoaded(loaded, () =>
    recipe
      ? [
          entryTable(recipe, addresses),
          html`<footer class="row">
            <small class="grow"
              >${recipe.entries.length < recipe.total && `First ${number(recipe.entries.length)} of ${number(recipe.total)}`}</small
            >
            <small>In the tree: ${dataLink(recipe.path, store)}</small>
          </footer>`,
        ]
      : empty("It has no entries any more."),
  );
}

/** @param {Api["Entry"][]} entries @returns addresses by session; only administrators get any */
function useAddresses(entries) {
  const ids = [...new Set(entries.flatMap(({ session }) => session ?? []))];
  /** @param {AbortSignal} signal */
  async function load(signal) {
    /** @type {Pick<Api["Clients"], "sessions" | "silentServers">} */
    const { sessions, silentServers } = ids.length
      ? await get("clients", { session: ids }, signal)
      : { sessions: [], silentServers: [] };
    const missing = silentServers.length ? "unknown" : "disconnected";
    return new Map(sessions.map(({ id, connection }) => [id, connection?.address ?? missing]));
  }
  return useLoad([], load, { ...REFRESH, version: ids.length }).data;
}

/** @param {Api["Recipe"]} recipe @param {Map<unknown, string>} [addresses] */
function entryTable(recipe, addresses) {
  const { first, other } = wordsOf(recipe);
  const store = storeOf(recipe);
  const hasToken = Boolean(first) && recipe.kind !== "semaphore";
  /** @param {Api["Entry"]} entry */
  const name = (entry) =>
    html`<a href=${link("data", { store, path: entry.path ?? recipe.path + entry.name })}
        >${entry.host ?? entryName(entry, Boolean(first || recipe.role))}</a
      >${entry.host && entry.label && html` <small>(${entry.label})</small>`}`;
  return table(recipe.path, recipe.entries, [
    [
      "State",
      ({ holds, instance }) =>
        holds ? badge(first, "ok") : badge(instance?.enabled === false ? "disabled" : other),
    ],
    ["Name", name, "wrap"],
    [
      store ? "Lease" : "Session",
      ({ session, lease }) => (lease ? leaseLink(lease) : sessionLink(session)),
    ],
    ["Address", ({ session }) => code(addresses?.get(session))],
    [
      hasToken ? "Fencing token" : "Created in zxid",
      ({ fencingToken }) =>
        code(hasToken ? fencingToken : `0x${BigInt(fencingToken).toString(16)}`),
      "number",
    ],
    [
      first || recipe.kind === "semaphore" ? SINCE_REQUEST : "Age",
      ({ sinceMs }) => (sinceMs ? duration(dataTimeMs() - sinceMs) : NONE),
      "number",
    ],
  ]);
}

/** @param {Api["Entry"]} entry @param {boolean} hasLabel whether the data names the client */
function entryName({ name, label, instance }, hasLabel) {
  if (instance?.address) {
    return [instance.address, instance.port].filter(Boolean).join(":");
  }
  return (hasLabel && label) || name.replace(/^_c_[\da-f-]{37}/, "");
}

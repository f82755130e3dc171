import { NONE, number, size } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { linkWith } from "../../lib/route.js";
import { clientLink, isFolded } from "../../parts/activity.js";
import { badge, Card, choices, empty, meter, table } from "../../parts/basics.js";
import { placeLink } from "./lists.js";

const SHOWN = 20;
const SHOWN_CLIENTS = 3;
const TITLES = {
  load: "Load",
  reads: "Reads",
  writes: "Writes",
  bytes: "Bytes",
  events: "Events",
  failures: "Errors",
};

/** @type {Record<string, (path: Api["HotPath"]) => number>} */
const MEASURES = {
  // A request takes about as long as a kilobyte of a reply.
  load: (path) =>
    1024 * (path.readsPerSecond + path.writesPerSecond + path.eventsPerSecond) +
    path.bytesPerSecond,
  reads: (path) => path.readsPerSecond,
  writes: (path) => path.writesPerSecond,
  bytes: (path) => path.bytesPerSecond,
  events: (path) => path.eventsPerSecond,
  failures: (path) => path.failuresPerSecond,
};

/** @param {number} perSecond */
const rate = (perSecond) => (perSecond ? number(perSecond) : NONE);

/**
 * @param {Api["Activity"]} activity
 * @param {View} view
 * @param {(client: Api["Origin"]) => void} [limit] opens the dialog for a client's limits
 */
export function hotPaths({ hotPaths: all, sinceMs }, view, limit) {
  const by = view.by && view.by in TITLES ? view.by : "load";
  const measure = MEASURES[by];
  const paths = all
    .filter(measure)
    .sort((first, second) => measure(second) - measure(first))
    .slice(0, SHOWN);
  const rows = table("Hot paths", paths, [
    ["Path", place, "wrap"],
    ["Share", (path) => meter(measure(path) / measure(paths[0]))],
    ["Reads/s", ({ readsPerSecond }) => rate(readsPerSecond), "number"],
    ["Writes/s", ({ writesPerSecond }) => rate(writesPerSecond), "number"],
    ["Events/s", ({ eventsPerSecond }) => rate(eventsPerSecond), "number"],
    ["Errors/s", ({ failuresPerSecond }) => rate(failuresPerSecond), "number"],
    ["Bytes/s", ({ bytesPerSecond }) => size(bytesPerSecond), "number"],
    ["Busiest clients", (path) => clients(path, limit)],
  ]);
  const sorting = choices("segments", "Sort by", TITLES, by, (id) => linkWith({ by: id }));
  return html`<${Card}
    title="Hot paths in ${sinceMs ? "this range" : "the last half minute"}"
    aside=${sorting}
    >${paths.length ? rows : empty("No such traffic.")}${ownReads(Boolean(view.console))}<//
  >`;
}

/** @param {boolean} areShown */
function ownReads(areShown) {
  const [state, action] = areShown ? ["Includes", "Hide them"] : ["Leaves out", "Show them"];
  return html`<footer class="row">
    <small class="grow">${state} this console's reads of znodes, and all four-letter words.</small>
    <a class="button" href=${linkWith({ console: !areShown })}>${action}</a>
  </footer>`;
}

/** @param {Api["HotPath"]} hot */
function place(hot) {
  return hot.path
    ? [placeLink(hot), hot.isPrefix && html`<code>*</code>`]
    : [hot.api === "keys" && [badge("etcd"), " "], html`<span class="muted">${hot.name}</span>`];
}

/**
 * Shows the heaviest operation of the main clients, for each result.
 * @param {Api["HotPath"]} path
 * @param {(client: Api["Origin"]) => void} [limit]
 */
function clients({ shares, failuresPerSecond }, limit) {
  const names = shares.map(({ client, result }) => `${client.address} ${client.user} ${result}`);
  const notable = shares
    .filter((_, index) => names.indexOf(names[index]) === index)
    .filter(
      ({ perSecond, result }) =>
        (result && failuresPerSecond) || 20 * perSecond >= shares[0].perSecond,
    );
  // A failing client is shown also beside busier ones.
  const failing = notable.find(({ result }) => result);
  const shown = notable.filter((one, index) => index < SHOWN_CLIENTS || one === failing);
  return [
    shown.map((one) => share(one, failuresPerSecond ? "warning" : "", limit)),
    shown.length < notable.length && html`<small>and more clients</small>`,
  ];
}

/** @param {Api["HotPath"]["shares"][number]} share @param {string} state of its result @param {(client: Api["Origin"]) => void} [limit] */
function share({ client, operation, result, perSecond }, state, limit) {
  // The super user has no quota.
  const mayLimit = limit && client.tenant !== "super" && !isFolded(client);
  return html`<div class="row share">
    ${clientLink(client)}<small class="grow">${operation}, ${number(perSecond)}/s</small
    >${result && badge(result, state)}${mayLimit && html`<button onClick=${() => limit(client)}>Limit…</button>`}
  </div>`;
}

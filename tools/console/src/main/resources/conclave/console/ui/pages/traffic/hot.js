import { NONE, number, size } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { linkWith } from "../../lib/route.js";
import { clientLink } from "../../parts/activity.js";
import { Card, choices, empty, meter, table } from "../../parts/basics.js";
import { placeLink } from "./lists.js";

const SHOWN = 20;
const SHOWN_CLIENTS = 3;
const TITLES = { load: "Load", reads: "Reads", writes: "Writes", bytes: "Bytes", events: "Events" };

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
};

/** @param {number} perSecond */
const rate = (perSecond) => (perSecond ? number(perSecond) : NONE);

/**
 * @param {Api["HotPath"][]} all
 * @param {View} view
 * @param {(client: Api["Origin"]) => void} [limit] opens the dialog for a client's quota
 */
export function hotPaths(all, view, limit) {
  const by = view.by && view.by in TITLES ? view.by : "load";
  const measure = MEASURES[by];
  const paths = all
    .filter(measure)
    .sort((first, second) => measure(second) - measure(first))
    .slice(0, SHOWN);
  const rows = table("Hot paths", paths, [
    ["Path", (path) => [placeLink(path), path.isPrefix && html`<code>*</code>`], "wrap"],
    ["Share", (path) => meter(measure(path) / measure(paths[0]))],
    ["Reads/s", ({ readsPerSecond }) => rate(readsPerSecond), "number"],
    ["Writes/s", ({ writesPerSecond }) => rate(writesPerSecond), "number"],
    ["Events/s", ({ eventsPerSecond }) => rate(eventsPerSecond), "number"],
    ["Bytes/s", ({ bytesPerSecond }) => size(bytesPerSecond), "number"],
    ["Busiest clients", ({ shares }) => notable(shares).map((one) => share(one, limit))],
  ]);
  const sorting = choices("segments", "Sort by", TITLES, by, (id) => linkWith({ by: id }));
  return html`<${Card} title="Hot paths in the last half minute" aside=${sorting}
    >${paths.length ? rows : empty("No such traffic.")}<//
  >`;
}

/** @param {Api["HotPath"]["shares"]} shares @returns the heaviest operation of the main clients */
function notable(shares) {
  const names = shares.map(({ client }) => `${client.address} ${client.user}`);
  return shares
    .filter((_, index) => names.indexOf(names[index]) === index)
    .filter(({ perSecond }) => 20 * perSecond >= shares[0].perSecond)
    .slice(0, SHOWN_CLIENTS);
}

/** @param {Api["HotPath"]["shares"][number]} share @param {(client: Api["Origin"]) => void} [limit] */
function share({ client, operation, perSecond }, limit) {
  // The super user has no quota.
  const mayLimit = limit && client.tenant !== "super";
  return html`<div class="row share">
    ${clientLink(client)}<small class="grow">${operation}, ${number(perSecond)}/s</small
    >${mayLimit && html`<button onClick=${() => limit(client)}>Limit…</button>`}
  </div>`;
}

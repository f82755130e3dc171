import { duration, NONE, number, period, size } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { link, linkWith } from "../../lib/route.js";
import { clientLink } from "../../parts/activity.js";
import { badge, Card, choices, code, dataLink, empty, table, time } from "../../parts/basics.js";

const SHOWN = 50;
const LONGEST_NAME = 32;

/** @type {Record<string, string>} */
const WAITS = {
  turn: "its turn",
  leader: "the leader",
  disk: "the disk",
  quorum: "the quorum",
  pause: "a pause",
  client: "the client",
  work: "its reply",
};

/** @param {{api: string, path: string, isPrefix?: boolean}} place */
export function placeLink({ api, path, isPrefix }) {
  if (api === "keys") {
    return [badge("etcd"), " ", path ? dataLink(path, api) : "all keys"];
  }
  if (!isPrefix && !path.endsWith("…")) {
    return path && dataLink(path);
  }
  // The end of the path is no znode's name: it is sequential, too long, or hidden by an ACL.
  const slash = path.lastIndexOf("/");
  const rest = path.slice(slash);
  return [
    slash > 0 && dataLink(path.slice(0, slash)),
    html`<code title=${path}
      >${rest.length > LONGEST_NAME ? `${rest.slice(0, LONGEST_NAME)}…` : rest}</code
    >`,
  ];
}

/** @param {Api["SubtreeSize"][]} all @param {boolean} mayWrite */
export function growth(all, mayWrite) {
  /** @param {Api["SubtreeSize"]} subtree */
  const gained = ({ changes }) => Math.max(0, ...changes.map((change) => change.bytes));
  const subtrees = all
    .toSorted((first, second) => gained(second) - gained(first) || second.bytes - first.bytes)
    .slice(0, SHOWN);
  const rows = table("Subtrees", subtrees, [
    ["Path", placeLink, "wrap"],
    ["Znodes or keys", ({ count }) => number(count), "number"],
    ["Memory", ({ bytes }) => size(bytes), "number"],
    [
      "Change",
      ({ changes }) =>
        changes
          .filter(({ count, bytes }) => count || bytes)
          .map(change)
          .join(", ") || NONE,
    ],
    ["Quota", (subtree) => quotaLink(subtree, mayWrite)],
  ]);
  return html`<${Card}
    title="Subtrees and prefixes"
    aside=${html`<small>by growth, then by size</small>`}
    >${subtrees.length ? rows : empty("No member has measured its data yet.")}<//
  >`;
}

/** @param {Api["SubtreeSize"]["changes"][number]} change */
function change({ count, bytes, seconds }) {
  const amount = count ? number(Math.abs(count)) : size(Math.abs(bytes));
  return `${(count || bytes) > 0 ? "+" : "−"}${amount} in ${duration(1000 * seconds)}`;
}

/** @param {Api["SubtreeSize"]} subtree @param {boolean} mayWrite */
function quotaLink({ api, path }, mayWrite) {
  return api === "keys" || /^\/(zookeeper(\/|$)|$)/.test(path)
    ? NONE
    : html`<a href=${link("data", { path, tab: "quota", edit: mayWrite })}
        >${mayWrite ? "Set…" : "Show"}</a
      >`;
}

/** @param {Api["SlowRequest"][]} all */
export function slowRequests(all) {
  const rows = table("Slow requests", all.slice(0, SHOWN), [
    ["Time", ({ sinceMs, timeMs }) => period(sinceMs, timeMs)],
    ["Request", (request) => [request.operation, " ", request.path && placeLink(request)], "wrap"],
    ["Count", ({ count }) => number(count), "number"],
    ["Slowest", ({ durationMs }) => `${number(durationMs)} ms`, "number"],
    ["Waited for", waits],
    ["Client", ({ client }) => clientLink(client)],
    ["Member", ({ server }) => code(server)],
  ]);
  return html`<${Card} title="Slow requests"
    >${all.length ? rows : empty("No request has taken longer than slowRequestMs.")}<//
  >`;
}

/** @param {Api["SlowRequest"]} request */
function waits({ waitsMs, durationMs }) {
  return Object.entries(waitsMs)
    .filter(([, ms], index) => index === 0 || 5 * ms >= durationMs)
    .map(
      ([cause, ms], index) =>
        html`<div>
          ${[index ? WAITS[cause] : html`<strong>${WAITS[cause]}</strong>`, " ", html`<small>${number(ms)} ms</small>`]}
        </div>`,
    );
}

/** @param {Api["Ended"][]} all @param {View} view @param {string} when */
export function ended(all, view, when) {
  const shown = all.filter(({ isExpiry }) => view.all || isExpiry).slice(0, SHOWN);
  const rows = table("Ended sessions and leases", shown, [
    ["Time", ({ timeMs }) => time(timeMs)],
    ["Session or lease", ({ api, id }) => [api === "keys" && [badge("lease"), " "], code(id)]],
    ["Client", ({ client }) => clientLink(client)],
    ["Reason", ({ reason }) => reason, "wrap"],
    ["Deleted with it", lost, "wrap"],
  ]);
  const filter = choices(
    "segments",
    "Show",
    { "": "Expired", all: "All" },
    view.all ? "all" : "",
    (all) => linkWith({ all }),
  );
  return html`<${Card} title="Ended sessions and leases" aside=${filter}
    >${shown.length ? rows : empty(`None ${when}.`)}<//
  >`;
}

/** @param {Api["Ended"]} ended */
function lost({ paths, owned }) {
  return owned ? [code(paths[0]), owned > 1 && ` and ${number(owned - 1)} more`] : NONE;
}

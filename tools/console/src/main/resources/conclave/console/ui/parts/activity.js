import { get } from "../lib/api.js";
import { consoleTimeMs } from "../lib/clock.js";
import { html } from "../lib/html.js";
import { useLoad } from "../lib/load.js";
import { rangeOf, rangeParameters } from "../lib/range.js";
import { link } from "../lib/route.js";
import { badge, code, table, time } from "./basics.js";

/** @type {Record<string, [string, string?]>} titles and states of causes and events */
const KINDS = {
  large_requests: ["Heavy traffic", "warning"],
  many_requests: ["Many requests"],
  growth: ["Growth", "warning"],
  failures: ["Failures", "critical"],
  churn: ["Churn", "warning"],
  accumulation: ["Build-up", "warning"],
  history: ["Key history", "warning"],
  expiry: ["Expired", "warning"],
  slow_requests: ["Slow requests"],
  no_leader: ["No quorum", "critical"],
  silent_member: ["No answer", "warning"],
  election: ["Election", "warning"],
  slow_disk: ["Slow disk", "warning"],
  hung_disk: ["Hung disk", "critical"],
  pause: ["Pause", "warning"],
  limit: ["Limit", "warning"],
  refusal: ["Refusal"],
  deletion: ["Deletion"],
};

/** Loads the lists for a view's time range. @param {View} view @param {number} everyMs @returns {Loaded<Api["Activity"]>} */
export function useActivity(view, everyMs) {
  const range = rangeParameters(view);
  const withoutConsole = !view.console;
  /** @param {AbortSignal} signal */
  const load = (signal) =>
    get("activity", { ...rangeOf(view, consoleTimeMs()), withoutConsole }, signal);
  return useLoad([range, withoutConsole], load, {
    // The members sum up the whole range for each request.
    everyMs: range.last || range.since ? 3 * everyMs : everyMs,
  });
}

/** @param {Api["Origin"]} client @returns whether it stands for many small clients */
export const isFolded = (client) => client.address === "other";

/** @param {string} kind */
export const kindBadge = (kind) => badge(...(KINDS[kind] ?? [kind]));

/** @param {Api["Origin"] | null | undefined} client @returns its address and user, linked to its sessions */
export function clientLink(client) {
  if (!client) {
    return code(null);
  }
  if (isFolded(client)) {
    return html`<span class="muted">other clients</span>`;
  }
  const { address, user, session } = client;
  const href = link("clients", session ? { session } : { contains: address });
  return html`<span
    ><a class="mono" href=${href}>${address}</a>${user && [" ", html`<bdi>${user}</bdi>`]}</span
  >`;
}

/** @param {{api: string, path: string | null}} place @returns the page that has its changes */
export const historyOf = ({ api, path }) => link("history", { store: api, path });

/** @param {Api["ServerEvent"][]} events */
export const eventTable = (events) =>
  table("Events", events, [
    ["Time", ({ timeMs }) => time(timeMs)],
    ["Event", ({ kind }) => kindBadge(kind)],
    ["Member", ({ server }) => code(server)],
    [
      "What happened",
      (event) => [
        event.text,
        event.kind === "deletion" && [" ", html`<a href=${historyOf(event)}>History</a>`],
      ],
      "wrap",
    ],
  ]);

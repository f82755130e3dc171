import { html } from "../lib/html.js";
import { link } from "../lib/route.js";
import { badge, code, table, time } from "./basics.js";

/** @type {Record<string, [string, string?]>} titles and states of causes and events */
const KINDS = {
  large_requests: ["Heavy client", "warning"],
  many_requests: ["Busy client"],
  growth: ["Growth", "warning"],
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

/** @param {string} kind */
export const kindBadge = (kind) => badge(...(KINDS[kind] ?? [kind]));

/** @param {Api["Origin"] | null | undefined} client @returns its address and user, linked to its sessions */
export function clientLink(client) {
  if (!client) {
    return code(null);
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

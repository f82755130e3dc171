import { get } from "../lib/api.js";
import { clock, counted, NONE, number } from "../lib/format.js";
import { html } from "../lib/html.js";
import { useLoad } from "../lib/load.js";
import { link } from "../lib/route.js";
import { eventTable } from "../parts/activity.js";
import { badge, Card, code, facts, table, time } from "../parts/basics.js";
import { seriesDot } from "../parts/chart.js";
import { notice, whenLoaded } from "../parts/states.js";
import { Causes } from "./overview/causes.js";
import { charts } from "./overview/charts.js";

/** @typedef {Omit<Api["Overview"], "status"> & {status: Status}} Sample */

const SHOWN_MS = 30 * 60_000;
const SHOWN_EVENTS = 8;
const TIMEOUT_MS = 15_000;
const HEADLINES = { ok: "Healthy", warning: "Needs attention", critical: "Critical" };

/** @param {AbortSignal} signal @param {Sample | undefined} previous */
async function load(signal, previous) {
  /** @type {Sample} */
  const next = await get(
    "overview",
    { afterMs: previous?.timeMs },
    AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
  );
  const kept = previous?.points.filter(
    ({ timeMs }) => timeMs > next.timeMs - SHOWN_MS && timeMs <= next.timeMs,
  );
  return { ...next, points: [...(kept ?? []), ...next.points] };
}

export function Overview() {
  const loaded = useLoad([], load, { everyMs: 1000 });
  // Unlike the rest of the page, these lists need an administrator if the data is protected.
  /** @type {Loaded<Api["Activity"]>} */
  const activity = useLoad([], (signal) => get("activity", {}, signal), { everyMs: 5000 });
  const limits = activity.data?.events.filter(({ kind }) => kind === "limit") ?? [];
  return whenLoaded(
    loaded,
    (sample) => [
      verdict(sample, Boolean(loaded.error)),
      sample.status.next_step && notice("warning", "Next step", withCode(sample.status.next_step)),
      html`<${Causes} activity=${activity} />`,
      // Without a quorum, the members' last zxids matter more than the charts.
      ...(sample.status.quorum
        ? [charts(sample, limits), members(sample)]
        : [members(sample), charts(sample, limits)]),
      sample.events.length > 0
        ? events(sample.events)
        : sample.elections.length > 0 && elections(sample.elections),
    ],
    "Asking the members…",
  );
}

/** @param {Sample} sample @param {boolean} isStale */
function verdict({ status, summary, timeMs }, isStale) {
  const { level, findings, may_fail } = status.verdict;
  const headline = status.quorum ? HEADLINES[level] : "No quorum";
  const figures = {
    "Voters up": status.quorum ? `${status.voters_up} of ${status.voters}` : NONE,
    "May fail": number(may_fail),
    Connections: number(status.servers.reduce((sum, server) => sum + (server.clients ?? 0), 0)),
  };
  const problems = findings.filter((finding) => finding.level !== "ok");
  const notes = findings.filter((finding) => finding.level === "ok");
  return html`<section class="card">
    <div class="verdict row ${isStale ? "" : level}">
      <div class="grow" role="status">
        <h1 class="row">
          <span class="dot" />${isStale ? `Unknown since ${clock(timeMs)}` : headline}
        </h1>
        <p class="muted">${summary}</p>
      </div>
      ${facts(figures, "row")}
    </div>
    ${findingList(problems)}${
      notes.length > 0 &&
      html`<details>
        <summary>${counted(notes.length, "note")}</summary>
        ${findingList(notes)}
      </details>`
    }
  </section>`;
}

/** @param {Status["verdict"]["findings"]} findings */
function findingList(findings) {
  const items = findings.map(
    ({ level, server, text }) =>
      html`<li class="row">
        ${level !== "ok" && badge(level, level)}${server && code(server)}<span>${text}</span>
      </li>`,
  );
  return html`<ul class="list">
    ${items}
  </ul>`;
}

/** @param {Sample} sample */
function members({ status, timeMs }) {
  const rows = table("Members", status.servers, [
    [
      "Server",
      ({ server }, index) =>
        html`<span class="row member">${seriesDot(index)}${code(server)}</span>`,
    ],
    [
      "Role",
      ({ role, error, server }) =>
        error
          ? html`<span title=${error}>${badge(error.split(/[:,]/)[0], "critical")}</span>`
          : badge(role, server === status.leader ? "ok" : ""),
    ],
    ["Id", ({ id }) => id ?? NONE, "number"],
    ["Version", ({ version }) => version ?? NONE],
    ["Last zxid", ({ zxid, last_zxid }) => code(zxid ?? last_zxid), "number"],
    ["Lag", ({ lag }) => number(lag), "number"],
    ["Connections", ({ clients }) => number(clients), "number"],
    ["Outstanding", ({ outstanding }) => number(outstanding), "number"],
  ]);
  return html`<${Card} title="Members" aside=${html`<small>as of ${clock(timeMs)}</small>`}
    >${rows}<//
  >`;
}

/** @param {string} text with commands in backticks */
function withCode(text) {
  return text.split("`").map((part, index) => (index % 2 ? code(part) : part));
}

/** @param {Api["ServerEvent"][]} all */
function events(all) {
  const more = html`<small
    >shaded in the charts · <a href=${link("traffic", { list: "events" })}>all events</a></small
  >`;
  return html`<${Card} title="Events" aside=${more}>${eventTable(all.slice(0, SHOWN_EVENTS))}<//>`;
}

/** For members that report no events. @param {Api["Election"][]} all */
function elections(all) {
  const rows = table("Elections", all, [
    ["Since", ({ timeMs }) => time(timeMs)],
    ["Leader", ({ leader }) => (leader ? code(leader) : badge("none found", "critical"))],
    ["Epoch", ({ leader, epoch }) => (leader ? epoch : NONE), "number"],
  ]);
  return html`<${Card} title="Elections" aside=${html`<small>seen by this console</small>`}
    >${rows}<//
  >`;
}

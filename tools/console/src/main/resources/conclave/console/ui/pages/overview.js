import { get } from "../lib/api.js";
import { consoleTimeMs } from "../lib/clock.js";
import { clock, counted, NONE, number } from "../lib/format.js";
import { html } from "../lib/html.js";
import { useLoad } from "../lib/load.js";
import { overlaps, rangeOf, rangeParameters } from "../lib/range.js";
import { link } from "../lib/route.js";
import { eventTable, useActivity } from "../parts/activity.js";
import { badge, Card, code, facts, table, time } from "../parts/basics.js";
import { seriesDot } from "../parts/chart.js";
import { RangePicker } from "../parts/range.js";
import { outageTitle } from "../parts/outage.js";
import { notice, whenLoaded } from "../parts/states.js";
import { Causes } from "./overview/causes.js";
import { charts, legend } from "./overview/charts.js";

/** @typedef {Omit<Api["Overview"], "status"> & {status: Status}} Sample */

const SHOWN_MS = 30 * 60_000;
const MOST_POINTS = 3000;
const SHOWN_EVENTS = 8;
const MEMBER_EVENTS = ["election", "slow_disk", "hung_disk", "pause"];
/** Two answers may give one event slightly different times. */
const SAME_EVENT_MS = 5000;
const HEADLINES = { ok: "Healthy", warning: "Needs attention", critical: "Critical" };

/** @param {View} view @param {AbortSignal} signal @param {Sample | undefined} previous */
async function load(view, signal, previous) {
  // The console merges old points, so a fresh start has fewer.
  const known = previous && previous.points.length < MOST_POINTS ? previous : undefined;
  const points = [...(known?.points ?? [])];
  const wanted = rangeOf(view, consoleTimeMs());
  let afterMs = known?.timeMs ?? (wanted.sinceMs && wanted.sinceMs - 1);
  /** @type {Sample} */
  let next;
  do {
    next = await get("overview", { afterMs }, signal);
    points.push(...next.points);
    afterMs = next.points.at(-1)?.timeMs;
  } while (afterMs && afterMs < Math.min(next.timeMs, wanted.untilMs ?? Infinity));
  const shown = {
    sinceMs: next.timeMs - SHOWN_MS,
    untilMs: next.timeMs,
    ...rangeOf(view, next.timeMs),
  };
  return { ...next, points: points.filter(({ timeMs }) => overlaps(shown, timeMs)) };
}

/** @param {{view: View}} props */
export function Overview({ view }) {
  /** @type {Loaded<Sample>} */
  const loaded = useLoad(
    [rangeParameters(view)],
    (signal, previous) => load(view, signal, previous),
    { everyMs: 1000 },
  );
  // Unlike the rest of the page, these lists need an administrator if the data is protected.
  const activity = useActivity(view, 5000);
  const limits = activity.data?.events.filter(({ kind }) => kind === "limit") ?? [];

  /** @param {Sample} sample */
  function show(sample) {
    const { status } = sample;
    const range = rangeOf(view, sample.timeMs);
    // A sample has only the newest events.
    const oldestMs = sample.events.at(-1)?.timeMs ?? 0;
    const older =
      activity.data?.events.filter(
        ({ kind, timeMs }) => MEMBER_EVENTS.includes(kind) && timeMs < oldestMs - SAME_EVENT_MS,
      ) ?? [];
    const inRange = [
      html`<div class="row">${legend(status)}<${RangePicker} view=${view} /></div>`,
      html`<${Causes} activity=${activity} view=${view} />`,
      charts(sample, [...older, ...limits], range),
    ];
    const happened = [...sample.events, ...older].filter(({ sinceMs, timeMs }) =>
      overlaps(range, sinceMs, timeMs),
    );
    const elected = sample.elections.filter(({ timeMs }) => overlaps(range, timeMs));
    return [
      verdict(sample, Boolean(loaded.error)),
      status.next_step && notice("warning", "Next step", withCode(status.next_step)),
      // Without a quorum, the members' last zxids matter more than the charts.
      ...(status.quorum ? [inRange, members(sample)] : [members(sample), inRange]),
      happened.length > 0 ? events(happened, view) : elected.length > 0 && elections(elected),
    ];
  }

  return whenLoaded(loaded, show, "Asking the members…");
}

/** @param {Sample} sample @param {boolean} isStale */
function verdict({ status, summary, timeMs }, isStale) {
  const { level, findings, may_fail } = status.verdict;
  const headline = status.quorum ? HEADLINES[level] : outageTitle(status);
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

/** @param {Api["ServerEvent"][]} all @param {View} view */
function events(all, view) {
  const more = html`<small
    >shaded in the charts ·${" "}
    <a href=${link("traffic", { list: "events", ...rangeParameters(view) })}>all events</a></small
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

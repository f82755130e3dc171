import { number, size } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { selection } from "../../lib/range.js";
import { linkWith } from "../../lib/route.js";
import { code } from "../../parts/basics.js";
import { Chart, seriesDot } from "../../parts/chart.js";
import { notice } from "../../parts/states.js";

/** @typedef {Exclude<keyof Api["MemberPoint"], "server">} Figure */
/** @typedef {[title: string, figure: Figure]} Source */

/** @param {...number} values */
const sum = (...values) => values.reduce((total, value) => total + value);
/** @param {number | null} bytes a limit that is off is 0, or the largest long */
const isLimit = (bytes) => Boolean(bytes) && Number.isSafeInteger(bytes);
/** @param {number} value */
const ms = (value) => `${number(value)} ms`;

/**
 * A chart takes its first source that has values: ZooKeeper reports no recent percentiles.
 * @type {{sources: Source[], format: (value: number) => string, total: typeof sum, needs?: Figure, limit?: Figure}[]}
 */
const CHARTS = [
  { sources: [["Znodes: requests per second", "znodeRequestsPerS"]], format: number, total: sum },
  {
    sources: [
      ["Znodes: p99 of latency", "znodeP99Ms"],
      ["Znodes: mean latency", "latencyMs"],
    ],
    format: ms,
    total: Math.max,
  },
  {
    sources: [
      ["Znodes: memory", "treeBytes"],
      ["Znodes: paths and data", "dataBytes"],
    ],
    format: size,
    total: Math.max,
    limit: "maxTreeBytes",
  },
  {
    sources: [["Keys: calls per second", "keyCallsPerS"]],
    format: number,
    total: sum,
    needs: "keyCallsPerS",
  },
  {
    sources: [["Keys: p99 of latency", "keyP99Ms"]],
    format: ms,
    total: Math.max,
    needs: "keyCallsPerS",
  },
  {
    sources: [["Keys: memory", "keyBytes"]],
    format: size,
    total: Math.max,
    needs: "keyBytes",
    limit: "maxKeyBytes",
  },
  {
    sources: [["Errors per second", "failuresPerS"]],
    format: number,
    total: sum,
    needs: "memoryBytes",
  },
  {
    sources: [
      ["Disk: p99 of a sync", "syncP99Ms"],
      ["Disk: mean time of a sync", "syncMs"],
    ],
    format: ms,
    total: Math.max,
  },
  {
    sources: [["Memory for data and clients", "memoryBytes"]],
    format: size,
    total: Math.max,
    needs: "memoryBytes",
    limit: "maxMemoryBytes",
  },
];

/**
 * @param {Omit<Api["Overview"], "status"> & {status: Status}} sample
 * @param {Api["ServerEvent"][]} further other events to mark
 * @param {import("../../lib/range.js").Range} range
 */
export function charts({ points, status, events, timeMs }, further, { sinceMs, untilMs = timeMs }) {
  if (points.length === 0) {
    return notice(
      "",
      "No charts for this range",
      "The console keeps its samples for a day, and loses them in a restart.",
    );
  }
  if (points.every((point) => point.members.length === 0)) {
    return (
      status.quorum &&
      notice(
        "",
        "No metrics",
        "For charts, enable the AdminServers, or add mntr to 4lw.commands.whitelist.",
      )
    );
  }
  const timesMs = points.map((point) => point.timeMs);
  const marks = [...events, ...further].map((event) => ({
    ...event,
    text: `${event.server}: ${event.text}`,
  }));
  /** @param {Figure} figure */
  const has = (figure) => points.some(({ members }) => members.some((one) => one[figure] !== null));
  /** @param {string} server @param {Figure} figure */
  const valuesOf = (server, figure) =>
    points.map(({ members }) => members.find((one) => one.server === server)?.[figure] ?? null);
  const span = sinceMs ? [sinceMs, untilMs] : undefined;
  /** @param {number} fromMs @param {number} toMs */
  const select = (fromMs, toMs) => location.assign(linkWith(selection(timesMs, fromMs, toMs)));
  const shown = CHARTS.filter(
    ({ needs }) => !needs || points.some(({ members }) => members.some((one) => one[needs])),
  ).map(({ sources, format, total, limit }) => {
    const [title, figure] = sources.find(([, each]) => has(each)) ?? sources[0];
    const series = status.servers.map(({ server }) => ({
      name: server,
      values: valuesOf(server, figure),
      limit: limit && valuesOf(server, limit).findLast(isLimit),
    }));
    return html`<${Chart}
      key=${title + series.length}
      ...${{ title, timesMs, series, marks, format, total, span, select }}
    />`;
  });
  return html`<div class="charts">${shown}</div>`;
}

/** @param {Status} status */
export function legend({ servers }) {
  const members = servers.map(
    ({ server }, index) => html`<span class="row">${seriesDot(index)}${code(server)}</span>`,
  );
  return html`<small class="row legend grow"
    >${members.length > 1 && members}<span>Drag across a peak to see its cause.</span></small
  >`;
}

import { number, size } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { code } from "../../parts/basics.js";
import { Chart, seriesDot } from "../../parts/chart.js";
import { notice } from "../../parts/states.js";

/** @typedef {Exclude<keyof Api["MemberPoint"], "server">} Figure */
/** @typedef {[title: string, figure: Figure]} Source */

/** @param {...number} values */
const sum = (...values) => values.reduce((total, value) => total + value);
/** @param {number} value */
const ms = (value) => `${number(value)} ms`;

/**
 * A chart takes its first source that has values: ZooKeeper reports no recent percentiles.
 * @type {{sources: Source[], format: (value: number) => string, total: typeof sum, needs?: Figure}[]}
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
      ["Disk: p99 of a sync", "syncP99Ms"],
      ["Disk: mean time of a sync", "syncMs"],
    ],
    format: ms,
    total: Math.max,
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
  { sources: [["Memory for data", "dataBytes"]], format: size, total: Math.max },
];

/**
 * @param {Omit<Api["Overview"], "status"> & {status: Status}} sample
 * @param {Api["ServerEvent"][]} limits further events to mark
 */
export function charts({ points, status, events }, limits) {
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
  const marks = [...events, ...limits].map((event) => ({
    ...event,
    text: `${event.server}: ${event.text}`,
  }));
  /** @param {Figure} figure */
  const has = (figure) => points.some(({ members }) => members.some((one) => one[figure] !== null));
  const shown = CHARTS.filter(
    ({ needs }) => !needs || points.some(({ members }) => members.some((one) => one[needs])),
  ).map(({ sources, format, total }) => {
    const [title, figure] = sources.find(([, each]) => has(each)) ?? sources[0];
    const series = status.servers.map(({ server }) => ({
      name: server,
      values: points.map(
        ({ members }) => members.find((one) => one.server === server)?.[figure] ?? null,
      ),
    }));
    return html`<${Chart}
      key=${title + series.length}
      ...${{ title, timesMs, series, marks, format, total }}
    />`;
  });
  const legend = status.servers.map(
    ({ server }, index) => html`<span class="row">${seriesDot(index)}${code(server)}</span>`,
  );
  return [
    legend.length > 1 && html`<small class="row legend">${legend}</small>`,
    html`<div class="charts">${shown}</div>`,
  ];
}

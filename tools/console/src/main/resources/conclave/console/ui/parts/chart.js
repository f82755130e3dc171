import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { clock, NONE } from "../lib/format.js";
import { html } from "../lib/html.js";

const HEIGHT = 112;
const TICKS_S = [5, 10, 15, 20, 30, 60, 120, 180, 300, 600, 900, 1800];
/** Readable in both themes, and none is the colour of a state. */
const COLOURS = ["#3f83d1", "#a263d6", "#1ba39c", "#d9739f", "#8892a4", "#a08f2a", "#5a5fd8"];

/** @typedef {{name: string, values: (number | null)[]}} Series */
/** @typedef {{sinceMs: number, timeMs: number, text: string}} Mark */

/** @param {number} index of a series @returns a dot in its colour */
export const seriesDot = (index) =>
  html`<span class="dot" style=${{ background: COLOURS[index % COLOURS.length] }} />`;

/**
 * A line for each series. Give it another key when their number changes.
 * @param {object} props
 * @param {string} props.title
 * @param {number[]} props.timesMs
 * @param {Series[]} props.series
 * @param {Mark[]} props.marks times that are shaded
 * @param {(value: number) => string} props.format
 * @param {(...values: number[]) => number} props.total the headline figure of the series
 */
export function Chart({ title, timesMs, series, marks, format, total }) {
  const box = useRef(/** @type {HTMLElement | null} */ (null));
  const plot = useRef(/** @type {uPlot | null} */ (null));
  const shaded = useRef(marks);
  shaded.current = marks;
  const [pointed, setPointed] = useState(/** @type {number | null} */ (null));

  useEffect(() => {
    const element = /** @type {HTMLElement} */ (box.current);
    const made = (plot.current = new uPlot(
      {
        ...settings(element, series.length, format),
        hooks: {
          setCursor: [(plot) => setPointed(plot.cursor.idx ?? null)],
          drawAxes: [(plot) => shade(plot, shaded.current)],
        },
      },
      [[], ...series.map(() => [])],
      element,
    ));
    const observer = new ResizeObserver(() =>
      made.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    observer.observe(element);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, []);
  useEffect(
    () => plot.current?.setData([timesMs, ...series.map(({ values }) => values)]),
    [timesMs, series],
  );

  const values = series.map((each) => each.values.at(pointed ?? -1) ?? null);
  const known = values.filter((value) => value !== null);
  const parts = values.map(
    (value, index) =>
      html`<span class="row" title=${series[index].name}
        >${seriesDot(index)}${value === null ? NONE : format(value)}</span
      >`,
  );
  return html`<section class="card chart padded" title=${marked(marks, timesMs, pointed)}>
    <h2 class="row">${title}<span>${pointed !== null && clock(timesMs[pointed])}</span></h2>
    <p class="row">
      <strong>${known.length ? format(total(...known)) : NONE}</strong
      ><small class="row parts"
        >${known.length ? series.length > 1 && parts : "none measured"}</small
      >
    </p>
    <div class="plot" ref=${box} role="img" aria-label="${title} over time" />
  </section>`;
}

/** @param {Mark[]} marks @param {number[]} timesMs @param {number | null} index */
function marked(marks, timesMs, index) {
  if (index === null) {
    return "";
  }
  const [fromMs, untilMs] = [index - 1, index + 1].map((at) => timesMs[at] ?? timesMs[index]);
  return marks
    .filter(({ sinceMs, timeMs }) => sinceMs <= untilMs && timeMs >= fromMs)
    .map(({ text }) => text)
    .join("\n");
}

/** @param {uPlot} plot @param {Mark[]} marks */
function shade(plot, marks) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.beginPath();
  ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
  ctx.clip();
  for (const { sinceMs, timeMs } of marks) {
    const [left, right] = [sinceMs, timeMs].map((ms) => plot.valToPos(ms, "x", true));
    const width = Math.max(right - left, 3 * devicePixelRatio);
    ctx.fillStyle = "#e0a03024";
    ctx.fillRect(left, bbox.top, width, bbox.height);
    ctx.fillStyle = "#e0a030";
    ctx.fillRect(left, bbox.top, width, 3 * devicePixelRatio);
  }
  ctx.restore();
}

/**
 * @param {HTMLElement} element has the colours of the theme
 * @param {number} lines
 * @param {(value: number) => string} format
 * @returns {uPlot.Options}
 */
function settings(element, lines, format) {
  const style = getComputedStyle(element);
  const axis = {
    stroke: () => style.color,
    font: `12px ${style.fontFamily}`,
    ticks: { show: false },
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    ms: 1,
    padding: [8, 4, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - 10_000), last] },
      y: { range: (_, _least, most) => [0, 1.2 * most || 1] },
    },
    series: [
      {},
      ...Array.from({ length: lines }, (_, index) => ({
        stroke: COLOURS[index % COLOURS.length],
        width: 1.5,
        points: { show: true, size: 3, filter: isolated },
      })),
    ],
    axes: [
      {
        ...axis,
        size: 24,
        gap: 12,
        space: 64,
        incrs: TICKS_S.map((seconds) => 1000 * seconds),
        grid: { show: false },
        values: (plot, ticks) =>
          ticks.map((ms) => (plot.valToPos(ms, "x") < plot.over.clientWidth - 24 ? clock(ms) : "")),
      },
      {
        ...axis,
        size: 60,
        space: 24,
        grid: { stroke: () => style.borderTopColor, width: 1 },
        values: (_, ticks) => ticks.map(format),
      },
    ],
  };
}

/** @param {uPlot} plot @param {number} series @returns the points that no line shows */
function isolated(plot, series) {
  const isKnown = Array.from(plot.data[series], Number.isFinite);
  return [...isKnown.keys()].filter(
    (index) => isKnown[index] && !isKnown[index - 1] && !isKnown[index + 1],
  );
}

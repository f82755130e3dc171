import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { clock, NONE } from "../lib/format.js";
import { html } from "../lib/html.js";

const HEIGHT = 112;
const TICKS_S = [
  5, 10, 15, 20, 30, 60, 120, 180, 300, 600, 900, 1800, 3600, 7200, 21_600, 43_200, 86_400,
];
/** A limit that is further above all values would flatten their lines, and isn't drawn. */
const LIMIT_FACTOR = 10;
/** Readable in both themes, and none is the colour of a state. */
const COLOURS = ["#3f83d1", "#a263d6", "#1ba39c", "#d9739f", "#8892a4", "#a08f2a", "#5a5fd8"];

/** @typedef {{name: string, values: (number | null)[], limit?: number | null}} Series */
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
 * @param {number[]} [props.span] the ends of the time axis; by default those of the points
 * @param {(fromMs: number, toMs: number) => void} props.select receives a dragged range
 */
export function Chart({ title, timesMs, series, marks, format, total, span, select }) {
  const box = useRef(/** @type {HTMLElement | null} */ (null));
  const plot = useRef(/** @type {uPlot | null} */ (null));
  const latest = useRef({ series, marks, span, select });
  latest.current = { series, marks, span, select };
  const [pointed, setPointed] = useState(/** @type {number | null} */ (null));

  useEffect(() => {
    const element = /** @type {HTMLElement} */ (box.current);
    const made = (plot.current = new uPlot(
      {
        ...settings(element, series.length, format),
        scales: {
          x: {
            range(_, first, last) {
              const [from, to] = latest.current.span ?? [Math.min(first, last - 10_000), last];
              return [from, to];
            },
          },
          y: { range: (_, _least, most) => [0, ceiling(most, latest.current.series)] },
        },
        hooks: {
          setSelect: [
            (plot) => {
              const { left, width } = plot.select;
              if (width > 0) {
                latest.current.select(plot.posToVal(left, "x"), plot.posToVal(left + width, "x"));
              }
            },
          ],
          draw: [(plot) => drawLimits(plot, latest.current.series)],
          setCursor: [(plot) => setPointed(plot.cursor.idx ?? null)],
          drawAxes: [(plot) => shade(plot, latest.current.marks)],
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

  const shown = pointed ?? (span ? peak(series, total) : -1);
  const values = series.map((each) => each.values.at(shown) ?? null);
  const known = values.filter((value) => value !== null);
  const parts = values.map(
    (value, index) =>
      html`<span class="row" title=${series[index].name}
        >${seriesDot(index)}${value === null ? NONE : format(value)}</span
      >`,
  );
  return html`<section class="card chart padded" title=${marked(marks, timesMs, pointed)}>
    <h2 class="row">
      ${title}<span
        >${pointed === null ? (usage(series, values, format) ?? (span && known.length > 0 && "peak")) : clock(timesMs[pointed])}</span
      >
    </h2>
    <p class="row">
      <strong>${known.length ? format(total(...known)) : NONE}</strong
      ><small class="row parts"
        >${known.length ? series.length > 1 && parts : "none measured"}</small
      >
    </p>
    <div class="plot" ref=${box} role="img" aria-label="${title} over time" />
  </section>`;
}

/**
 * Describes the series that is nearest to its limit.
 * @param {Series[]} series
 * @param {(number | null)[]} values
 * @param {(value: number) => string} format
 */
function usage(series, values, format) {
  const [fullest] = series
    .flatMap(({ limit }, index) => {
      const value = values[index];
      return limit && value !== null ? { limit, share: value / limit } : [];
    })
    .sort((first, second) => second.share - first.share);
  const percent = fullest && Math.floor(100 * fullest.share);
  return fullest && `${percent ? `${percent} % of the limit,` : "limit"} ${format(fullest.limit)}`;
}

/** @param {Series[]} series @param {(...values: number[]) => number} total @returns the index of the highest total */
function peak(series, total) {
  const totals = series[0].values.map((_, index) => {
    const known = series.flatMap(({ values }) => values[index] ?? []);
    return known.length ? total(...known) : -1;
  });
  return totals.indexOf(Math.max(...totals));
}

/** @param {number} most the highest value @param {Series[]} series @returns the end of the y axis */
function ceiling(most, series) {
  const limits = series.map(({ limit }) => limit ?? 0).filter((one) => one <= LIMIT_FACTOR * most);
  return 1.2 * Math.max(most, ...limits) || 1;
}

/** @param {uPlot} plot @param {Series[]} series */
function drawLimits(plot, series) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.beginPath();
  for (const { limit } of series) {
    if (limit && limit <= (plot.scales.y.max ?? 0)) {
      const y = plot.valToPos(limit, "y", true);
      ctx.moveTo(bbox.left, y);
      ctx.lineTo(bbox.left + bbox.width, y);
    }
  }
  ctx.strokeStyle = "#d9534f";
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([4 * devicePixelRatio]);
  ctx.stroke();
  ctx.restore();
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
    cursor: { y: false, drag: { x: true, setScale: false } },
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
        values: (plot, ticks, _axis, _space, stepMs) =>
          ticks.map((ms) =>
            plot.valToPos(ms, "x") < plot.over.clientWidth - 24
              ? clock(ms).slice(0, stepMs < 60_000 ? 8 : 5)
              : "",
          ),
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

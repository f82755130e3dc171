/** @typedef {{sinceMs?: number, untilMs?: number}} Range has no start for "now", and no end while it moves */

/** The ranges that end at the present, by their minutes. */
export const PRESETS = { 15: "15 min", 60: "1 h", 360: "6 h", 1440: "24 h" };

/** The members count traffic in steps of this length. */
const SHORTEST_MS = 10_000;

/** @param {View} view @returns {{last?: string, since?: string, until?: string}} its valid parameters for a range */
export function rangeParameters({ last = "", since = "", until = "" }) {
  if ([since, until].every((ms) => /^[1-9]\d{0,13}$/.test(ms)) && Number(since) < Number(until)) {
    return { since, until };
  }
  return Object.hasOwn(PRESETS, last) ? { last } : {};
}

/** @param {View} view @param {number} nowMs @returns {Range} */
export function rangeOf(view, nowMs) {
  const { last, since, until } = rangeParameters(view);
  if (since) {
    return { sinceMs: Number(since), untilMs: Number(until) };
  }
  return last ? { sinceMs: nowMs - 60_000 * Number(last) } : {};
}

/** @param {Range} range @param {number} fromMs @param {number} toMs */
export function overlaps({ sinceMs = 0, untilMs = Infinity }, fromMs, toMs = fromMs) {
  return toMs >= sinceMs && fromMs <= untilMs;
}

/**
 * Widens a selection to the points around it, because a point stands for the time before it.
 * @param {number[]} timesMs
 * @param {number} fromMs
 * @param {number} toMs
 * @returns the parameters of a view
 */
export function selection(timesMs, fromMs, toMs) {
  const since = timesMs.findLast((ms) => ms < fromMs) ?? fromMs;
  const until = timesMs.find((ms) => ms >= toMs) ?? toMs;
  const margin = Math.max(0, SHORTEST_MS - (until - since)) / 2;
  return { last: "", since: Math.floor(since - margin), until: Math.ceil(until + margin) };
}

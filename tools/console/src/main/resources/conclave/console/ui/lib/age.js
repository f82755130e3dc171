import { consoleTimeMs } from "./clock.js";

/** @type {Map<object, number>} the time of the data that each source can't renew */
const oldData = new Map();

/** @returns since when the page shows old data; undefined while all of it is current */
export const oldSinceMs = () => (oldData.size ? Math.min(...oldData.values()) : undefined);

/** @returns the time up to which ages count. It stops while the data is old. */
export const dataTimeMs = () => oldSinceMs() ?? consoleTimeMs();

/**
 * Notes that a source's data is old, or current again. Sends the event `age` for a change.
 * @param {object} source
 * @param {number | undefined} sinceMs
 */
export function setOld(source, sinceMs) {
  const before = oldSinceMs();
  if (sinceMs === undefined) {
    oldData.delete(source);
  } else {
    oldData.set(source, sinceMs);
  }
  if (oldSinceMs() !== before) {
    dispatchEvent(new Event("age"));
  }
}

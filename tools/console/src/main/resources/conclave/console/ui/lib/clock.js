let aheadMs = 0;

/** @param {number} timeMs what the console's clock shows at this moment */
export function setConsoleTime(timeMs) {
  aheadMs = timeMs - Date.now();
}

/** @returns the time by the console's clock, from which the browser's may differ */
export const consoleTimeMs = () => Date.now() + aheadMs;

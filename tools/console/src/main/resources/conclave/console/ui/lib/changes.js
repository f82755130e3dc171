import { useContext, useLayoutEffect, useState } from "preact/hooks";
import { request } from "./api.js";
import { App } from "./load.js";

const MOST_PATHS = 100;
/** Proxies limit the length of a URL. */
const MOST_URL_CHARS = 6000;
const BATCH_MS = 250;
const RETRY_MS = 2000;
const ALL = "*";

/**
 * Follows znodes on one stream. It is closed while the tab is hidden or paused, because a browser
 * has only six connections to a host.
 * @param {string[]} paths the most important first
 * @returns {[(path: string) => number, () => void]} a number that grows with each change of a
 *   znode or its children, and a function that raises all these numbers
 */
export function useChanges(paths) {
  const { info, isLive } = useContext(App);
  const [counts, setCounts] = useState(/** @type {Map<string, number>} */ (new Map()));
  const count = (/** @type {string} */ path) =>
    setCounts((old) => new Map(old).set(path, (old.get(path) ?? 0) + 1));
  let chars = 0;
  const watched = [...new Set(paths)]
    .slice(0, MOST_PATHS)
    .filter((path) => (chars += encodeURIComponent(path).length) < MOST_URL_CHARS)
    .sort();

  // A page that the browser keeps for "Back" is frozen before a deferred effect could end its stream.
  useLayoutEffect(() => {
    if (!isLive || watched.length === 0) {
      return;
    }
    const abort = new AbortController();
    /** @type {Set<string>} */
    const changed = new Set();
    const timer = setInterval(() => {
      changed.forEach(count);
      changed.clear();
    }, BATCH_MS);
    follow(watched, abort.signal, (path) => changed.add(path));
    return () => {
      abort.abort();
      clearInterval(timer);
    };
  }, [JSON.stringify(watched), isLive, info]);

  return [(path) => (counts.get(ALL) ?? 0) + (counts.get(path) ?? 0), () => count(ALL)];
}

/** @param {string[]} path @param {AbortSignal} signal @param {(path: string) => void} changed */
async function follow(path, signal, changed) {
  while (!signal.aborted) {
    try {
      const response = await request("GET", "events", { query: { path }, signal });
      const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
      let rest = "";
      for (let part = await reader?.read(); part?.value; part = await reader?.read()) {
        const lines = (rest + part.value).split("\n");
        rest = lines.pop() ?? "";
        // The events ready and reset have no path.
        lines
          .filter((line) => line.startsWith("data:"))
          .forEach((line) => changed(JSON.parse(line.slice("data:".length)).path ?? ALL));
      }
    } catch {
      // Without a stream the views poll, and show the reason if that fails, too.
      changed(ALL);
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

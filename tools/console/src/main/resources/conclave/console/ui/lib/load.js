import { createContext } from "preact";
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { setOld } from "./age.js";
import { hasCode } from "./api.js";
import { consoleTimeMs } from "./clock.js";

/** A costly load is repeated after this multiple of its duration at the earliest. */
const PAUSE_FACTOR = 5;
const RETRY_MS = 3000;
/** Data is old when its renewal takes longer. */
const LATE_MS = 5000;
const TIMEOUT_MS = 30_000;

export const App = createContext(
  /** @type {{info?: Api["Info"], isLive: boolean, logIn?: () => void, lacksQuorum?: boolean}} */ ({
    isLive: true,
  }),
);

export function useMayWrite() {
  return useContext(App).info?.readOnly === false;
}

/**
 * Loads data, one request at a time. Old data stays while its renewal is late or no server is
 * available, and the page says so.
 * @template T
 * @param {unknown[]} subject what is loaded; a change discards the data
 * @param {(signal: AbortSignal, previous: T | undefined, show: (partial: T) => void) => Promise<T>} load
 * @param {{everyMs?: number, version?: number | string, isCostly?: boolean}} options when to load again
 * @returns {Loaded<T>}
 */
export function useLoad(subject, load, { everyMs = 0, version = 0, isCostly = false } = {}) {
  const { info, isLive } = useContext(App);
  const key = JSON.stringify(subject);
  const [state, setState] = useState(
    /** @type {{key: string, data?: T, error?: unknown}} */ ({ key }),
  );
  const current = useRef({ load, isLive, reload: () => {} }).current;
  Object.assign(current, { load, isLive });

  useEffect(() => {
    const abort = new AbortController();
    /** @type {T | undefined} */
    let data;
    let requested = 0;
    let timer = 0;
    let loadedMs = 0;
    /** @param {T | undefined} shown @param {unknown} [error] */
    function show(shown, error) {
      data = shown;
      if (!abort.signal.aborted) {
        loadedMs = error ? loadedMs : consoleTimeMs();
        setOld(abort, error && data !== undefined ? loadedMs : undefined);
        setState({ key, data, error });
      }
    }
    const markOld = () => abort.signal.aborted || setOld(abort, loadedMs);
    function poll() {
      if (current.isLive) {
        run();
      } else {
        timer = setTimeout(poll, 500);
      }
    }
    async function run() {
      if (abort.signal.aborted || requested++ > 0) {
        return;
      }
      clearTimeout(timer);
      const startMs = performance.now();
      const isRenewal = everyMs > 0 && data !== undefined;
      const late = isRenewal ? setTimeout(markOld, LATE_MS) : 0;
      const timeouts = everyMs && !isCostly ? [AbortSignal.timeout(TIMEOUT_MS)] : [];
      let pauseMs;
      try {
        show(await current.load(AbortSignal.any([abort.signal, ...timeouts]), data, show));
        const restMs = PAUSE_FACTOR * (performance.now() - startMs);
        pauseMs = everyMs && Math.max(everyMs, isCostly ? restMs : Math.min(restMs, RETRY_MS));
      } catch (error) {
        const isPassing = hasCode(error, "unavailable", "limit");
        show(isPassing ? data : undefined, error);
        // Only a login helps, and that loads again. The servers would count each failure.
        pauseMs = isPassing ? RETRY_MS : hasCode(error, "unauthenticated") ? 0 : everyMs;
      }
      clearTimeout(late);
      if (requested > 1) {
        timer = setTimeout(run, performance.now() - startMs);
      } else if (pauseMs) {
        timer = setTimeout(poll, pauseMs);
      }
      requested = 0;
    }
    current.reload = run;
    return () => {
      abort.abort();
      setOld(abort, undefined);
    };
  }, [key]);
  useEffect(() => {
    current.reload();
  }, [key, version, info]);

  return { ...(state.key === key && state), reload: () => current.reload() };
}

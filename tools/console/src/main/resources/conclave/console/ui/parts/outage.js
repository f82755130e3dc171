import { useContext, useEffect } from "preact/hooks";
import { oldSinceMs, setOld } from "../lib/age.js";
import { get } from "../lib/api.js";
import { consoleTimeMs } from "../lib/clock.js";
import { period } from "../lib/format.js";
import { html } from "../lib/html.js";
import { App, useLoad } from "../lib/load.js";
import { link } from "../lib/route.js";
import { notice } from "./states.js";

/** @typedef {{lacksQuorum: boolean, title: string, quorumMs?: number}} Quorum */

/** These pages ask the members one by one, so their data stays current without a quorum. */
const WITHOUT_QUORUM = ["overview", "traffic"];
const QUORUM = {};
const NO_QUORUM = "No quorum";

/** @param {AbortSignal} signal @param {Quorum | undefined} previous @returns {Promise<Quorum>} */
async function loadQuorum(signal, previous) {
  /** @type {{timeMs: number, status: Status}} */
  const { timeMs, status } = await get("overview", { afterMs: consoleTimeMs() }, signal);
  const lacksQuorum = status.verdict.findings.some(
    ({ kind, level }) => kind === "quorum" && level === "critical",
  );
  const title = outageTitle(status);
  return { lacksQuorum, title, quorumMs: lacksQuorum ? previous?.quorumMs : timeMs };
}

/** Members that the console can't reach may have a quorum. @param {Status} status */
export const outageTitle = ({ servers }) =>
  servers.some(({ error }) => !error || error.startsWith("not serving"))
    ? NO_QUORUM
    : "No member answers this console";

/**
 * Applies one rule to every page: data that can't be renewed is dimmed and dated.
 * @param {{page: string, children: Content}} props
 */
export function Outage({ page, children }) {
  const app = useContext(App);
  const {
    lacksQuorum,
    title = "",
    quorumMs,
  } = useLoad([], loadQuorum, { everyMs: 2000 }).data ?? {};
  const frozenMs = lacksQuorum && !WITHOUT_QUORUM.includes(page) ? quorumMs : undefined;
  useEffect(() => {
    setOld(QUORUM, frozenMs);
    return () => setOld(QUORUM, undefined);
  }, [frozenMs]);
  const sinceMs = oldSinceMs();
  const dated = sinceMs && `Any data below is from ${period(sinceMs, sinceMs)}.`;

  return html`<${App.Provider} value=${{ ...app, lacksQuorum }}
    >${lacksQuorum && page !== "overview" ? notice("critical", title, [title === NO_QUORUM && "The ensemble accepts no changes. ", dated], html`<a class="button" href=${link("overview")}>Overview</a>`) : dated && notice("warning", "Not live", dated)}
    <div class="stack ${sinceMs ? "old" : ""}">${children}</div><//
  >`;
}

import { useContext } from "preact/hooks";
import { hasCode, Problem } from "../lib/api.js";
import { html } from "../lib/html.js";
import { App } from "../lib/load.js";

const OUTCOMES = {
  "not-applied": "",
  "partly-applied": "A part of the change was applied.",
  unknown: "Check whether the change was applied.",
};

/** @param {string} state @param {string} title @param {Content} text @param {Content} [action] */
export function notice(state, title, text, action) {
  return html`<div class="notice row ${state}" role=${state === "critical" ? "alert" : "status"}>
    <div class="grow">
      <strong>${title}</strong>
      <p>${text}</p>
    </div>
    ${action}
  </div>`;
}

/** @param {{error: unknown, retry?: () => void}} props */
export function Failure({ error, retry }) {
  const { logIn, lacksQuorum } = useContext(App);
  if (!error) {
    return null;
  }
  /** @type {Partial<Api["Problem"]>} */
  const problem = error instanceof Problem ? error.json : { detail: String(error) };
  const { title = "That failed", detail, outcome = "not-applied" } = problem;
  const text = `${detail} ${OUTCOMES[outcome]}`;
  if (lacksQuorum && hasCode(error, "unavailable")) {
    // The top of the page already says why a read has failed.
    return retry
      ? null
      : notice("critical", title, `The console reaches no quorum. ${OUTCOMES[outcome]}`);
  }
  if (hasCode(error, "forbidden", "unauthenticated")) {
    return notice(
      "warning",
      title,
      text,
      logIn && html`<button type="button" onClick=${logIn}>Log in</button>`,
    );
  }
  if (hasCode(error, "changed")) {
    return notice("critical", title, `${text} Cancel to see the current state.`);
  }
  if (hasCode(error, "no-node", "not-found", "not-configured")) {
    return notice("", title, text);
  }
  return notice(
    "critical",
    title,
    text,
    retry && html`<button onClick=${retry}>Try again</button>`,
  );
}

/**
 * Shows the data, the failure, or that it is loading.
 * @template T
 * @param {Loaded<T>} loaded
 * @param {(data: T) => Content} show
 */
export function whenLoaded({ data, error, reload }, show, waiting = "Loading…") {
  return [
    html`<${Failure} error=${error} retry=${reload} />`,
    data === undefined
      ? !error && html`<p class="empty" aria-busy="true">${waiting}</p>`
      : show(data),
  ];
}

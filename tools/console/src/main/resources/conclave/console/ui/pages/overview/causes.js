import { useContext } from "preact/hooks";
import { hasCode } from "../../lib/api.js";
import { period } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { App } from "../../lib/load.js";
import { rangeParameters } from "../../lib/range.js";
import { link } from "../../lib/route.js";
import { historyOf, kindBadge } from "../../parts/activity.js";
import { Card } from "../../parts/basics.js";
import { Failure } from "../../parts/states.js";

/** @param {{activity: Loaded<Api["Activity"]>, view: View}} props */
export function Causes({ activity: { data, error, reload }, view }) {
  const { logIn } = useContext(App);
  if (hasCode(error, "forbidden", "unauthenticated")) {
    return html`<p class="row muted">
      Administrators also see which clients and paths cause trouble.<button onClick=${logIn}>
        Log in
      </button>
    </p>`;
  }
  const range = rangeParameters(view);
  const hasRange = Boolean(range.last || range.since);
  // The overview itself reports a console that doesn't answer.
  const failure =
    !hasCode(error, "unavailable") && html`<${Failure} error=${error} retry=${reload} />`;
  if (!data || (data.causes.length === 0 && !hasRange)) {
    return failure;
  }
  const items = data.causes.map(
    (cause) =>
      html`<li class="cause">
        ${kindBadge(cause.kind)}
        <a href=${details(cause, view)}>${cause.text}</a>
        <small
          >${cause.sinceMs ? period(cause.sinceMs, cause.untilMs ?? cause.sinceMs) : "now"}</small
        >
      </li>`,
  );
  const traffic =
    hasRange && html`<small><a href=${link("traffic", range)}>Traffic in this range</a></small>`;
  return html`${failure}<${Card} title="Worth a look" aside=${traffic}
      ><ul class="list">
        ${items.length ? items : html`<li class="muted">Nothing stands out in this range.</li>`}
        ${data.gaps.map((gap) => html`<li class="muted">${gap}</li>`)}
      </ul><//
    >`;
}

/** @param {Api["Cause"]} cause @param {View} view */
function details(cause, view) {
  const { kind, list, sinceMs, untilMs } = cause;
  // The present lists no longer show the traffic of a cause that has ended.
  const range =
    list === "hot" && sinceMs && untilMs
      ? { since: sinceMs, until: untilMs }
      : rangeParameters(view);
  return kind === "deletion"
    ? historyOf(cause)
    : link("traffic", { list, by: kind === "failures" && kind, ...range });
}

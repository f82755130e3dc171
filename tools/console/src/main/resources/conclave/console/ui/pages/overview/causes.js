import { useContext } from "preact/hooks";
import { get, hasCode } from "../../lib/api.js";
import { html } from "../../lib/html.js";
import { App, useLoad } from "../../lib/load.js";
import { link } from "../../lib/route.js";
import { historyOf, kindBadge } from "../../parts/activity.js";
import { Card, time } from "../../parts/basics.js";

/** What stands out in the members' lists. It needs an administrator, unlike the rest of the page. */
export function Causes() {
  const { logIn } = useContext(App);
  /** @type {Loaded<Api["Activity"]>} */
  const { data, error } = useLoad([], (signal) => get("activity", {}, signal), { everyMs: 5000 });
  if (hasCode(error, "forbidden", "unauthenticated")) {
    return html`<p class="row muted">
      Administrators also see which clients and paths cause trouble.<button onClick=${logIn}>
        Log in
      </button>
    </p>`;
  }
  if (!data?.causes.length) {
    return null;
  }
  const items = data.causes.map(
    (cause) =>
      html`<li class="cause">
        ${kindBadge(cause.kind)}
        <a href=${details(cause)}>${cause.text}</a>
        <small>${cause.sinceMs ? time(cause.sinceMs) : "now"}</small>
      </li>`,
  );
  return html`<${Card} title="Worth a look"
    ><ul class="list">
      ${items}
    </ul><//
  >`;
}

/** @param {Api["Cause"]} cause */
function details(cause) {
  return cause.kind === "deletion" ? historyOf(cause) : link("traffic", { list: cause.list });
}

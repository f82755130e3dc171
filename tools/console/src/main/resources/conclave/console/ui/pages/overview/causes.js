import { useContext } from "preact/hooks";
import { hasCode } from "../../lib/api.js";
import { html } from "../../lib/html.js";
import { App } from "../../lib/load.js";
import { link } from "../../lib/route.js";
import { historyOf, kindBadge } from "../../parts/activity.js";
import { Card, time } from "../../parts/basics.js";

/** @param {{activity: Loaded<Api["Activity"]>}} props */
export function Causes({ activity: { data, error } }) {
  const { logIn } = useContext(App);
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

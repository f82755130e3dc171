import { useState } from "preact/hooks";
import { Problem } from "../lib/api.js";
import { consoleTimeMs } from "../lib/clock.js";
import { dateTime, period } from "../lib/format.js";
import { html } from "../lib/html.js";
import { PRESETS, rangeOf, rangeParameters } from "../lib/range.js";
import { linkWith } from "../lib/route.js";
import { Dialog, field } from "./dialog.js";

const SUGGESTED_MS = 15 * 60_000;

/** Chooses the time range of charts and lists. @param {{view: View}} props */
export function RangePicker({ view }) {
  const [edited, setEdited] = useState(/** @type {number[] | null} */ (null));
  const { last = "", since } = rangeParameters(view);
  const nowMs = consoleTimeMs();
  const { sinceMs = nowMs - SUGGESTED_MS, untilMs = nowMs } = rangeOf(view, nowMs);
  const presets = [["", "Now"], ...Object.entries(PRESETS)].map(
    ([id, title]) =>
      html`<a
        href=${linkWith({ last: id, since: "", until: "" })}
        aria-current=${!since && id === last ? "true" : null}
        >${title}</a
      >`,
  );
  return html`<nav class="segments" aria-label="Time range">
      ${presets}<button
        aria-current=${since ? "true" : null}
        onClick=${() => setEdited([sinceMs, untilMs])}
      >
        ${since ? period(sinceMs, untilMs) : "Other…"}
      </button>
    </nav>
    ${edited && html`<${RangeDialog} endsMs=${edited} close=${() => setEdited(null)} />`}`;
}

/** @param {{endsMs: number[], close: () => void}} props */
function RangeDialog({ endsMs, close }) {
  /** @param {Record<string, string>} fields */
  async function submit(fields) {
    const [since, until] = [fields.since, fields.until].map(Date.parse);
    if (!(since > 0 && since < until)) {
      throw new Problem({ title: "Invalid range", detail: "The start must precede the end." });
    }
    location.hash = linkWith({ last: "", since, until });
  }

  /** @param {string} name @param {number} ms */
  const input = (name, ms) =>
    html`<input
      type="datetime-local"
      step="1"
      required
      name=${name}
      defaultValue=${dateTime(ms).replace(" ", "T")}
    />`;
  return html`<${Dialog} title="Time range" action="Show" ...${{ submit, close }}>
    ${field("From", input("since", endsMs[0]))}${field("To", input("until", endsMs[1]), "In your time zone. The members keep one day.")}<//
  >`;
}

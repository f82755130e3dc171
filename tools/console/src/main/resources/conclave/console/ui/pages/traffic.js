import { useState } from "preact/hooks";
import { period } from "../lib/format.js";
import { html } from "../lib/html.js";
import { useMayWrite } from "../lib/load.js";
import { rangeParameters } from "../lib/range.js";
import { link, linkWith } from "../lib/route.js";
import { eventTable, useActivity } from "../parts/activity.js";
import { Card, choices, empty } from "../parts/basics.js";
import { LimitDialog } from "../parts/limit.js";
import { RangePicker } from "../parts/range.js";
import { notice, whenLoaded } from "../parts/states.js";
import { hotPaths } from "./traffic/hot.js";
import { ended, growth, slowRequests } from "./traffic/lists.js";

const LISTS = {
  hot: "Hot paths",
  growth: "Growth",
  slow: "Slow requests",
  ended: "Ended sessions",
  events: "Events",
};

/** @param {{view: View}} props */
export function Traffic({ view }) {
  const list = view.list && view.list in LISTS ? view.list : "hot";
  const mayWrite = useMayWrite();
  const [limited, setLimited] = useState(/** @type {Api["Origin"] | null} */ (null));
  const loaded = useActivity(view, 3000);

  /** @param {Api["Activity"]} activity */
  function show(activity) {
    const when = activity.sinceMs ? "in this range" : "since the members started";
    switch (list) {
      case "growth":
        return growth(activity.subtrees, mayWrite);
      case "slow":
        return slowRequests(activity.slowRequests);
      case "ended":
        return ended(activity.ended, view, when);
      case "events":
        return html`<${Card} title="Events"
          >${activity.events.length ? eventTable(activity.events) : empty(`Nothing has happened ${when}.`)}<//
        >`;
      default:
        return hotPaths(activity, view, mayWrite ? setLimited : undefined);
    }
  }

  return html`<div class="row toolbar">
      <h1>Traffic</h1>
      ${choices("segments", "Lists", LISTS, list, (id) => link("traffic", { list: id, ...rangeParameters(view) }))}
      <${RangePicker} view=${view} />
    </div>
    ${whenLoaded(loaded, (activity) => [gaps(activity.gaps), causes(activity.causes, list), show(activity)], "Asking the members…")}
    ${limited && html`<${LimitDialog} tenant=${limited.tenant} close=${() => setLimited(null)} />`}`;
}

/** @param {string[]} sentences */
function gaps(sentences) {
  return sentences.length > 0 && notice("", "The lists are incomplete", sentences.join(" "));
}

/** @param {Api["Cause"][]} all @param {string} list */
function causes(all, list) {
  // An event's row says as much as its cause.
  return all
    .filter((cause) => cause.list === list && !["deletion", "election"].includes(cause.kind))
    .slice(0, 3)
    .map((cause) => notice("warning", cause.text, cause.advice, rangeLink(cause)));
}

/** @param {Api["Cause"]} cause @returns a link to its time, if it has ended */
function rangeLink({ sinceMs: since, untilMs: until }) {
  return (
    since &&
    until &&
    html`<a class="button" title="Show this time range" href=${linkWith({ last: "", since, until })}
      >${period(since, until)}</a
    >`
  );
}

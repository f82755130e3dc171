import { useState } from "preact/hooks";
import { get } from "../lib/api.js";
import { html } from "../lib/html.js";
import { useLoad, useMayWrite } from "../lib/load.js";
import { link } from "../lib/route.js";
import { eventTable } from "../parts/activity.js";
import { Card, choices, empty } from "../parts/basics.js";
import { notice, whenLoaded } from "../parts/states.js";
import { hotPaths } from "./traffic/hot.js";
import { LimitDialog } from "./traffic/limit.js";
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
  /** @type {Loaded<Api["Activity"]>} */
  const loaded = useLoad([], (signal) => get("activity", {}, signal), { everyMs: 3000 });

  /** @param {Api["Activity"]} activity */
  function show(activity) {
    switch (list) {
      case "growth":
        return growth(activity.subtrees, mayWrite);
      case "slow":
        return slowRequests(activity.slowRequests);
      case "ended":
        return ended(activity.ended, view);
      case "events":
        return html`<${Card} title="Events"
          >${activity.events.length ? eventTable(activity.events) : empty("Nothing has happened since the members started.")}<//
        >`;
      default:
        return hotPaths(activity.hotPaths, view, mayWrite ? setLimited : undefined);
    }
  }

  return html`<div class="row">
      <h1 class="grow">Traffic</h1>
      ${choices("segments", "Lists", LISTS, list, (id) => link("traffic", { list: id }))}
    </div>
    ${whenLoaded(loaded, (activity) => [gaps(activity.gaps), causes(activity.causes, list), show(activity)], "Asking the members…")}
    ${limited && html`<${LimitDialog} client=${limited} close=${() => setLimited(null)} />`}`;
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
    .map(({ text, advice }) => notice("warning", text, advice));
}

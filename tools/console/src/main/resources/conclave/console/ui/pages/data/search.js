import { get } from "../../lib/api.js";
import { counted, number } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { useLoad } from "../../lib/load.js";
import { link, linkWith } from "../../lib/route.js";
import { empty, pathCode, spaced } from "../../parts/basics.js";
import { whenLoaded } from "../../parts/states.js";
import { moveFocus } from "./tree.js";

const MOST_HITS = 500;

/** @param {{store: Store, path: string, view: View}} props */
export function Search({ store, path, view: { text = "", values, below } }) {
  /** @type {Loaded<Api["Search"]>} */
  const loaded = useLoad([text, values, below], async (signal, _, show) => {
    const [target, query] = store.locate("search", below ?? store.root);
    /** @type {Api["Search"]} */
    let all = { hits: [], searched: 0, unreadable: 0, next: null };
    do {
      /** @type {Api["Search"]} */
      const page = await get(target, { ...query, text, values, after: all.next }, signal);
      all = {
        hits: [...all.hits, ...page.hits],
        searched: all.searched + page.searched,
        unreadable: all.unreadable + page.unreadable,
        next: page.next,
      };
      show(all);
    } while (all.next && all.hits.length < MOST_HITS);
    return all;
  });

  /** @param {Api["Hit"]} hit */
  const row = (hit) =>
    html`<li class="node">
      <a
        href=${linkWith({ path: hit.path, format: "" })}
        aria-current=${hit.path === path ? "true" : null}
        ><bdi>${spaced(hit.path)}</bdi><small>${hit.in === "value" && "in value"}</small></a
      >
    </li>`;
  /** @param {Api["Search"]} found */
  const results = (found) =>
    html`<p class="pager" role="status"><small>${summary(found, store.noun)}</small></p>
      <ul>
        ${found.hits.map(row)}
      </ul>
      ${found.hits.length === 0 && !found.next && empty("No match. Try a shorter text, or search the values.")}`;
  return html`<div class="stack">
      ${option("Also search values", Boolean(values), { values: !values })}
      ${(below || path !== store.root) && option(["Only below ", pathCode(below ?? path)], Boolean(below), { below: !below && path })}
      <div class="row">
        <a class="button" href=${link("data", { store: store.id, path })}>Back to the tree</a
        >${text.startsWith(store.root) && html`<a class="button" href=${link("data", { store: store.id, path: text })}>Go to this path</a>`}
      </div>
    </div>
    <div class="tree hits" onKeyDown=${moveFocus}>
      ${whenLoaded(loaded, results, "Searching…")}
    </div>`;
}

/** @param {Content} label @param {boolean} checked @param {Query} toggled */
function option(label, checked, toggled) {
  return html`<label class="row"
    ><input
      type="checkbox"
      checked=${checked}
      onChange=${() => (location.hash = linkWith(toggled))}
    />${label}</label
  >`;
}

/** @param {Api["Search"]} found @param {string} noun */
function summary({ hits, searched, unreadable, next }, noun) {
  const state = hits.length < MOST_HITS ? " Searching…" : " Stopped; narrow the search.";
  return `${counted(hits.length, "hit")} in ${counted(searched, noun)}${unreadable ? `, ${number(unreadable)} without access` : ""}.${next ? state : ""}`;
}

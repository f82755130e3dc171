import { useContext, useLayoutEffect, useState } from "preact/hooks";
import { useChanges } from "../../lib/changes.js";
import { html } from "../../lib/html.js";
import { App } from "../../lib/load.js";
import { link, navigateOnSubmit } from "../../lib/route.js";
import { choices } from "../../parts/basics.js";
import { lazy } from "../../parts/lazy.js";
import { Search } from "./search.js";
import { STORE_TITLES, storeOf } from "./stores.js";
import { Tree } from "./tree.js";

const Detail = lazy(async () => (await import("./detail.js")).Detail);

/** @param {{view: View}} props */
export function Data({ view }) {
  return html`<${StoreView} key=${storeOf(view).id} view=${view} />`;
}

/** @param {{view: View}} props */
function StoreView({ view }) {
  const store = storeOf(view);
  const path = view.path ?? store.root;
  const hasKeys = useContext(App).info?.hasKeys;
  const [open, setOpen] = useState([store.root]);
  useLayoutEffect(
    () => setOpen((old) => [...new Set([path, ...store.ancestors(path), ...old])]),
    [path],
  );
  const toggle = (/** @type {string} */ folder) =>
    setOpen(open.includes(folder) ? open.filter((each) => each !== folder) : [folder, ...open]);
  const [versionOf, refresh] = useChanges(store.pollMs ? [] : [path, ...open]);

  return html`<div class="data">
    <aside class="card browser" aria-label="Browser">
      <div class="stack">
        ${hasKeys && choices("segments", "Store", STORE_TITLES, store.id, (id) => link("data", { store: id }))}
        <form class="field" role="search" onSubmit=${navigateOnSubmit()}>
          <input
            key=${view.text}
            name="text"
            aria-label="Search"
            placeholder="Search, or go to a path"
            defaultValue=${view.text}
          />
        </form>
      </div>
      ${view.text ? html`<${Search} ...${{ store, path, view }} />` : html`<${Tree} ...${{ store, open, toggle, versionOf }} selected=${path} />`}
    </aside>
    <${Detail} key=${path} ...${{ store, path, view, refresh }} version=${versionOf(path)} />
  </div>`;
}

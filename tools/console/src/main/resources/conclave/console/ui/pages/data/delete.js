import { useState } from "preact/hooks";
import { counted } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { useLoad } from "../../lib/load.js";
import { link } from "../../lib/route.js";
import { pathCode, table } from "../../parts/basics.js";
import { Dialog, field, withValue } from "../../parts/dialog.js";
import { Failure, notice, whenLoaded } from "../../parts/states.js";
import { inUse } from "../coordination/load.js";
import { who } from "../coordination/recipe.js";
import { countAll, send } from "./stores.js";

const SHOWN_IN_USE = 5;

/** @param {import("./actions.js").Props} props */
export function DeleteDialog({ store, path, etag, refresh, close }) {
  const loaded = useLoad([], () => countAll(store, path));
  const count = loaded.data ?? 0;
  const used = useLoad([], (signal) => inUse(store, path, signal));
  const needsName = count > 1 || Boolean(used.data?.length);
  const [seenEtag] = useState(etag);
  const [typed, setTyped] = useState("");
  const name = store.name(path);

  async function submit() {
    try {
      await (count === 1 && seenEtag
        ? send("DELETE", store.locate("value", path), { etag: seenEtag })
        : send("DELETE", store.locate("all", path), { query: { count } }));
      location.hash = link("data", { store: store.id, path: store.ancestors(path).at(-1) });
    } catch (error) {
      loaded.reload();
      throw error;
    } finally {
      refresh();
    }
  }

  const amount = counted(count, store.noun);
  return html`<${Dialog}
    title="Delete ${name}"
    action="Delete ${amount}"
    isDestructive
    disabled=${count === 0 || !(used.data || used.error) || (needsName && typed !== name)}
    ...${{ submit, close }}
  >
    ${whenLoaded(loaded, () => html`<p>${["This deletes ", pathCode(path), count > 1 && " and everything below it", "."]}</p>`, "Counting…")}
    ${used.data ? usageWarning(used.data) : used.error ? html`<${Failure} error=${used.error} retry=${used.reload} />` : html`<p class="muted" aria-busy="true">Looking for locks…</p>`}
    ${needsName && field(["To confirm, type ", pathCode(name)], html`<input name="confirmation" autocomplete="off" onInput=${withValue(setTyped)} />`)}<//
  >`;
}

/** @param {Api["Recipe"][]} recipes */
function usageWarning(recipes) {
  const locks = recipes.filter(({ kind }) => ["lock", "election", "semaphore"].includes(kind));
  const shown = [...new Set([...locks, ...recipes])];
  return (
    recipes.length > 0 && [
      locks.length > 0
        ? notice(
            "warning",
            "This affects a live lock or election",
            "A holder may not notice its loss, and another client can take over. Both would then work at once. Stop the holder first.",
          )
        : notice(
            "warning",
            "Running clients own znodes here",
            "They may not register again until they restart.",
          ),
      html`<div class="card">
        ${table("In use", shown.slice(0, SHOWN_IN_USE), [
          ["Path", ({ path }) => pathCode(path), "wrap"],
          ["In use by", who, "wrap"],
        ])}${shown.length > SHOWN_IN_USE && html`<footer><small>There are more.</small></footer>`}
      </div>`,
    ]
  );
}

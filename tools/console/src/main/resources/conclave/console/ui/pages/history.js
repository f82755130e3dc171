import { useContext, useState } from "preact/hooks";
import { get } from "../lib/api.js";
import { bytesOf } from "../lib/bytes.js";
import { counted } from "../lib/format.js";
import { isGzip, unpack } from "../lib/gzip.js";
import { html } from "../lib/html.js";
import { App, useLoad, useMayWrite } from "../lib/load.js";
import { link, linkWith, navigateOnSubmit } from "../lib/route.js";
import { clientLink } from "../parts/activity.js";
import { badge, choices, code, dataLink, empty, sessionLink, time } from "../parts/basics.js";
import { FoldedDifference } from "../parts/difference.js";
import { notice, whenLoaded } from "../parts/states.js";
import { STORE_TITLES, storeOf } from "./data/stores.js";
import { skipped, UndoDialog, undoOf, undoTo } from "./history/undo.js";

/** @typedef {import("./history/undo.js").Undo} Undo */

const PAGE_CHANGES = 50;
const REFRESH_MS = 3000;
/** @type {Record<Api["Change"]["operation"], [string, string?]>} */
const OPERATIONS = {
  create: ["created", "ok"],
  "create-ephemeral": ["created, ephemeral"],
  "set-data": ["changed"],
  "set-acl": ["ACL changed"],
  delete: ["deleted", "critical"],
  "end-session": ["session ended"],
};

/** @param {{view: View}} props */
export function History({ view }) {
  // As a key, the view discards the notice and the dialog of another view.
  return html`<${Changes} key=${JSON.stringify(view)} view=${view} />`;
}

/** @param {{view: View}} props */
function Changes({ view }) {
  const store = storeOf(view);
  const path = view.path ?? store.root;
  const moment = view.at?.trim();
  const hasKeys = useContext(App).info?.hasKeys;
  const mayWrite = useMayWrite();
  const [undo, setUndo] = useState(/** @type {Undo | null} */ (null));
  const [result, setResult] = useState(/** @type {Api["Plan"] | null} */ (null));
  /** @type {Loaded<Api["History"]>} */
  const loaded = useLoad(
    [view],
    (signal) => {
      const [target, query] = store.locate("history", path);
      return get(
        target,
        {
          ...query,
          recursive: !view.only && store.mayHaveChildren(path),
          grouped: !view.each,
          at: moment,
          // The page shows the browser's local time.
          zone: moment && Intl.DateTimeFormat().resolvedOptions().timeZone,
          after: view.after,
          limit: PAGE_CHANGES,
        },
        signal,
      );
    },
    { everyMs: view.after || moment ? 0 : REFRESH_MS, isCostly: true },
  );
  const done = (/** @type {Api["Plan"]} */ plan) => {
    setResult(plan);
    loaded.reload();
  };
  const changes = loaded.data?.changes ?? [];
  const ids = {
    session: [...new Set(changes.flatMap(({ session }) => session ?? []))],
    zxid: changes
      .filter((one) => !one.session && one.operation === "delete")
      .map(({ zxid }) => zxid),
  };
  /** @type {Loaded<Api["Authors"]>} */
  const { data: authors } = useLoad([], (signal) => get("authors", ids, signal), {
    version: JSON.stringify(ids),
  });
  const atZxid = loaded.data?.atZxid;

  return html`<div class="row">
      <h1 class="grow">History</h1>
      ${hasKeys && choices("segments", "Store", STORE_TITLES, store.id, (id) => link("history", { store: id }))}
      <form
        key=${store.id + path + moment}
        class="row"
        role="search"
        onSubmit=${navigateOnSubmit({ only: "", after: "", each: "" })}
      >
        <input
          name="path"
          aria-label="Path"
          placeholder="Key, or prefix with /"
          defaultValue=${path}
        /><input
          class="moment"
          name="at"
          aria-label="Up to the point in time"
          placeholder="Up to: 14:05, 10m ago, 0x1f"
          defaultValue=${moment}
        /><label class="row"
          ><input type="checkbox" name="only" defaultChecked=${view.only} />Without
          descendants</label
        ><button onClick=${loaded.reload}>Show</button>
      </form>
    </div>
    ${result && [notice(result.skipped.length ? "warning" : "ok", "Undo finished", `${result.written} of ${counted(result.total, "change")} written.`), skipped(result)]}
    ${moment && atZxid && notice("", `Point in time: ${moment}`, ["Changes after zxid ", code(atZxid), " are not shown."], [html`<a class="button" href=${linkWith({ at: "", after: "", each: "" })}>Show the latest</a>`, mayWrite && html`<button onClick=${() => setUndo(undoTo(path, moment, atZxid))}>Undo to this point in time…</button>`])}
    ${whenLoaded(loaded, (history) => list(history, store, authors, mayWrite ? setUndo : undefined), "Reading the log…")}
    ${undo && html`<${UndoDialog} ...${{ store, done, undo }} top=${path} close=${() => setUndo(null)} />`}`;
}

/**
 * @param {Api["History"]} history
 * @param {Store} store
 * @param {Api["Authors"] | undefined} authors
 * @param {(undo: Undo) => void} [begin]
 */
function list({ changes, unreadable, notes, next }, store, authors, begin) {
  const remarks = unreadable
    ? [...notes, `ACLs hide ${counted(unreadable, "change")} from you.`]
    : notes;
  const items = changes.map((change) => {
    const { path, zxid, deletion } = change;
    const isRestorable = !["create-ephemeral", "end-session"].includes(change.operation);
    return html`<li class="stack" key=${zxid + path + change.operation}>
      <div class="row">
        ${time(change.timeMs)}${badge(...OPERATIONS[change.operation])}<span class="grow"
          >${path ? dataLink(path, store.id) : "Keys"}${deletion && html`<a class="count" title="Show each deletion" href=${link("history", { store: store.id, path, at: zxid, each: true })}>${counted(deletion.count, store.noun)}</a>`}</span
        ><small>${["zxid ", code(zxid), author(change, authors)]}</small
        >${begin && html`<button disabled=${!isRestorable} onClick=${() => begin(undoOf(change, store))}>Undo…</button>`}
      </div>
      ${!deletion && html`<${ChangeDifference} change=${change} />`}
    </li>`;
  });
  return html`<section class="card">
    <ul class="list changes">
      ${items}
    </ul>
    ${changes.length === 0 && empty("The log has no change here. Try the parent's path.")}
    ${(next || remarks.length > 0) && html`<footer class="row"><small class="grow">${remarks.join(" ")}</small>${next && html`<a class="button" href=${linkWith({ after: next })}>Older</a>`}</footer>`}
  </section>`;
}

/** @param {Api["Change"]} change @param {Api["Authors"] | undefined} authors */
function author({ session, zxid }, authors) {
  const known = session ? authors?.sessions : authors?.deletions;
  const client = known?.find(({ id }) => id === (session ?? zxid))?.client;
  return client ? [" by ", clientLink(client)] : session && [" by ", sessionLink(session)];
}

/** @param {{change: Api["Change"]}} props */
function ChangeDifference({ change }) {
  const stored = [change.before, change.after].map((content) =>
    bytesOf(
      change.operation === "set-acl"
        ? { data: content?.acl?.map((entry) => Object.values(entry).join(":")).join("\n") }
        : content,
    ),
  );
  const { data: unpacked } = useLoad([change], async () =>
    stored.some(isGzip)
      ? Promise.all(stored.map(async (bytes) => (isGzip(bytes) && (await unpack(bytes))) || bytes))
      : undefined,
  );
  const [before, after] = unpacked ?? stored;
  return [
    unpacked?.some((bytes, side) => bytes.length !== stored[side].length) &&
      html`<small>Unpacked from gzip</small>`,
    before.length + after.length > 0 &&
      html`<${FoldedDifference} before=${before} after=${after} />`,
  ];
}

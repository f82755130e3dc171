import { useContext, useState } from "preact/hooks";
import { get, request } from "../lib/api.js";
import { bytesOf } from "../lib/bytes.js";
import { counted } from "../lib/format.js";
import { html } from "../lib/html.js";
import { App, useLoad, useMayWrite } from "../lib/load.js";
import { link, linkWith, navigateOnSubmit } from "../lib/route.js";
import {
  badge,
  choices,
  code,
  dataLink,
  empty,
  sessionLink,
  table,
  time,
} from "../parts/basics.js";
import { Dialog } from "../parts/dialog.js";
import { Difference } from "../parts/difference.js";
import { notice, whenLoaded } from "../parts/states.js";
import { STORE_TITLES, storeOf } from "./data/stores.js";

const PAGE_CHANGES = 50;
const STEPS = {
  create: "create",
  "set-data": "restore value",
  "set-acl": "restore ACL",
  "set-counter": "restore sequence counter",
  delete: "delete",
};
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
  const store = storeOf(view);
  const path = view.path ?? store.root;
  const hasKeys = useContext(App).info?.hasKeys;
  const mayWrite = useMayWrite();
  const [undone, setUndone] = useState(/** @type {Api["Change"] | null} */ (null));
  const [result, setResult] = useState(/** @type {Api["Plan"] | null} */ (null));
  /** @type {Loaded<Api["History"]>} */
  const loaded = useLoad([view], (signal) => {
    const [target, query] = store.locate("history", path);
    return get(
      target,
      {
        ...query,
        recursive: !view.only && store.mayHaveChildren(path),
        after: view.after,
        limit: PAGE_CHANGES,
      },
      signal,
    );
  });
  const done = (/** @type {Api["Plan"]} */ plan) => {
    setResult(plan);
    loaded.reload();
  };

  return html`<div class="row">
      <h1 class="grow">History</h1>
      ${hasKeys && choices("segments", "Store", STORE_TITLES, store.id, (id) => link("history", { store: id }))}
      <form
        key=${store.id + path}
        class="row"
        role="search"
        onSubmit=${navigateOnSubmit({ only: "", after: "" })}
      >
        <input
          name="path"
          aria-label="Path"
          placeholder="Key, or prefix with /"
          defaultValue=${path}
        /><label class="row"
          ><input type="checkbox" name="only" defaultChecked=${view.only} />Without
          descendants</label
        ><button onClick=${loaded.reload}>Show</button>
      </form>
    </div>
    ${result && [notice(result.skipped.length ? "warning" : "ok", "Undo finished", `${result.written} of ${counted(result.total, "change")} written.`), skipped(result)]}
    ${whenLoaded(loaded, (history) => list(history, store, mayWrite ? setUndone : undefined), "Reading the log…")}
    ${undone && html`<${UndoDialog} ...${{ store, done }} top=${path} change=${undone} close=${() => setUndone(null)} />`}`;
}

/** @param {Api["History"]} history @param {Store} store @param {(change: Api["Change"]) => void} [undo] */
function list({ changes, unreadable, notes, next }, store, undo) {
  const remarks = unreadable
    ? [...notes, `ACLs hide ${counted(unreadable, "change")} from you.`]
    : notes;
  const items = changes.map((change) => {
    const isRestorable = !["create-ephemeral", "end-session"].includes(change.operation);
    return html`<li class="stack">
      <div class="row">
        ${time(change.timeMs)}${badge(...OPERATIONS[change.operation])}<span class="grow"
          >${dataLink(change.path, store.id)}</span
        ><small
          >${["zxid ", code(change.zxid)]}${change.session && [" by ", sessionLink(change.session)]}</small
        >${undo && html`<button disabled=${!isRestorable} onClick=${() => undo(change)}>Undo…</button>`}
      </div>
      ${difference(change)}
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

/** @param {Api["Change"]} change */
function difference(change) {
  const [before, after] = [change.before, change.after].map((content) =>
    bytesOf(
      change.operation === "set-acl"
        ? { data: content?.acl?.map((entry) => Object.values(entry).join(":")).join("\n") }
        : content,
    ),
  );
  return (
    before.length + after.length > 0 && html`<${Difference} before=${before} after=${after} />`
  );
}

/** @param {Api["Plan"]} plan */
function skipped(plan) {
  return (
    plan.skipped.length > 0 &&
    table("Skipped", plan.skipped, [
      ["Left as it is", ({ path }) => code(path), "wrap"],
      ["Reason", ({ reason }) => reason, "wrap"],
    ])
  );
}

/** @param {{store: Store, top: string, change: Api["Change"], done: (plan: Api["Plan"]) => void, close: () => void}} props */
function UndoDialog({ store, top, change, done, close }) {
  const [isWhole, setWhole] = useState(false);
  const path = isWhole ? top : change.path;
  const [target, where] = store.locate("undo", path);
  const query = { ...where, to: `before ${change.zxid}` };
  /** @type {Loaded<Api["Plan"]>} */
  const plan = useLoad([path], (signal) => get(target, query, signal));

  async function submit() {
    try {
      done(await (await request("POST", target, { query, etag: plan.data?.etag })).json());
    } catch (error) {
      plan.reload();
      throw error;
    }
  }

  /** @param {Api["Plan"]} shown */
  const steps = (shown) =>
    shown.total === 0
      ? empty("Nothing to write.")
      : html`<div class="card">
          ${table("Plan", shown.steps, [
            ["Step", ({ action }) => badge(STEPS[action], action === "delete" ? "critical" : "")],
            ["Path", (step) => code(step.path), "wrap"],
          ])}
        </div>`;
  return html`<${Dialog}
    title="Undo"
    action="Write ${counted(plan.data?.total ?? 0, "change")}"
    disabled=${!plan.data?.total}
    ...${{ submit, close }}
  >
    <p>
      ${["Brings ", code(path || "all keys"), " and everything below it back to before ", time(change.timeMs), ". Later changes are reverted, too. Ephemeral znodes and keys with a lease are left out."]}
    </p>
    ${top !== change.path && html`<label class="row"><input type="checkbox" onChange=${() => setWhole(!isWhole)} />Undo all of ${code(top || "the keys")}</label>`}
    ${whenLoaded(plan, (shown) => [steps(shown), skipped(shown)], "Making the plan…")}<//
  >`;
}

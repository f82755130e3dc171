import { useState } from "preact/hooks";
import { get, request } from "../../lib/api.js";
import { counted, number } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { useLoad } from "../../lib/load.js";
import { badge, code, empty, pathCode, table, time } from "../../parts/basics.js";
import { Dialog } from "../../parts/dialog.js";
import { notice, whenLoaded } from "../../parts/states.js";

/**
 * @typedef {object} Undo
 * @property {string} path
 * @property {string} to a moment as a zxid, which doesn't move while the plan is shown
 * @property {Content} when that moment in words
 * @property {Query} [deletion] the parameters that restore a recursive deletion
 */

const STEPS = {
  create: "create",
  "set-data": "restore value",
  "set-acl": "restore ACL",
  "set-counter": "restore sequence counter",
  delete: "delete",
};

/** @param {Api["Change"]} change @param {Store} store @returns {Undo} */
export function undoOf({ path, zxid, timeMs, deletion }, store) {
  return {
    path,
    to: `before ${deletion?.firstZxid ?? zxid}`,
    when: [deletion ? "before the deletion on " : "before ", time(timeMs)],
    deletion: deletion && (store.id ? { deletedIn: zxid } : { deletedUpTo: zxid }),
  };
}

/** @param {string} path @param {string} moment @param {string} zxid @returns {Undo} */
export function undoTo(path, moment, zxid) {
  return { path, to: zxid, when: [moment, moment !== zxid && [" (zxid ", code(zxid), ")"]] };
}

/** @param {Api["Plan"]} plan */
export function skipped(plan) {
  return (
    plan.skipped.length > 0 &&
    table("Skipped", plan.skipped, [
      ["Left as it is", ({ path }) => pathCode(path), "wrap"],
      ["Reason", ({ reason }) => reason, "wrap"],
    ])
  );
}

/** @param {{store: Store, top: string, undo: Undo, done: (plan: Api["Plan"]) => void, close: () => void}} props */
export function UndoDialog({ store, top, undo, done, close }) {
  const [isWhole, setWhole] = useState(false);
  const path = isWhole ? top : undo.path;
  const [target, where] = store.locate("undo", path);
  /** @type {Query} */
  const query = { ...where, to: undo.to, ...(!isWhole && undo.deletion) };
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

  const effect = query.deletedIn
    ? [
        "Restores the deleted keys as they were ",
        undo.when,
        ". Later changes of these keys are reverted, too.",
      ]
    : [
        "Brings ",
        path ? pathCode(path) : "all keys",
        store.mayHaveChildren(path) && path && " and everything below it",
        " back to ",
        undo.when,
        ". Later changes are reverted, too.",
      ];
  return html`<${Dialog}
    title="Undo"
    action="Write ${counted(plan.data?.total ?? 0, "change")}"
    disabled=${!plan.data?.total}
    ...${{ submit, close }}
  >
    <p>
      ${[effect, store.id ? " Keys whose lease has ended are left out." : " Ephemeral znodes are left out."]}
    </p>
    ${top !== undo.path && undo.path.startsWith(top) && html`<label class="row"><input type="checkbox" onChange=${() => setWhole(!isWhole)} />Undo all of ${top ? pathCode(top) : "the keys"}</label>`}
    ${whenLoaded(plan, (shown) => [shown.notes?.map((note) => notice("warning", "This restores only a part", note)), steps(shown), skipped(shown)], "Making the plan…")}<//
  >`;
}

/** @param {Api["Plan"]} plan */
function steps({ steps, total }) {
  return total === 0
    ? empty("Nothing to write.")
    : html`<div class="card">
        ${table("Plan", steps, [
          ["Step", ({ action }) => badge(STEPS[action], action === "delete" ? "critical" : "")],
          ["Path", (step) => pathCode(step.path), "wrap"],
        ])}${steps.length < total && html`<footer><small>First ${number(steps.length)} of ${number(total)}</small></footer>`}
      </div>`;
}

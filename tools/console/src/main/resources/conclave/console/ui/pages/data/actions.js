import { useRef, useState } from "preact/hooks";
import { download } from "../../lib/api.js";
import { counted } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { useLoad } from "../../lib/load.js";
import { link } from "../../lib/route.js";
import { code } from "../../parts/basics.js";
import { Dialog, field, options, withValue } from "../../parts/dialog.js";
import { whenLoaded } from "../../parts/states.js";
import { countAll, send, znodes } from "./stores.js";

/** @typedef {Selected & {etag?: string, close: () => void}} Props */

const MODES = {
  "": "Persistent",
  "persistent-sequential": "Sequential",
  container: "Container",
  "persistent-with-ttl": "With a time to live",
};
const ACLS = {
  "": "As the parent",
  "world:anyone:cdrwa": "Every client",
  "auth::cdrwa": "Only my login",
};
const EXISTING = { fail: "Import nothing", skip: "Keep it", overwrite: "Overwrite it" };

/** @param {Props} props */
export function CreateDialog({ store, path, refresh, close }) {
  const [mode, setMode] = useState("");

  /** @param {Record<string, string>} fields */
  async function submit({ name, body, ...query }) {
    const wanted = store.child(path, name);
    const response = await send("POST", store.locate("value", wanted), {
      body,
      query: { ...query, mode, parents: store === znodes },
    });
    location.hash = link("data", {
      store: store.id,
      path: store === znodes ? (await response.json()).path : wanted,
    });
    refresh();
  }

  return html`<${Dialog} title="New ${store.noun}" action="Create" ...${{ submit, close }}>
    ${field("Name", html`<input name="name" required autocomplete="off" />`, path && `Below ${path}`)}
    ${field("Value", html`<textarea class="mono" name="body" rows="4" spellcheck=${false} />`)}
    ${
      store === znodes &&
      html`<div class="halves">
        ${field(
          "Kind",
          html`<select onChange=${withValue(setMode)}>
            ${options(MODES)}
          </select>`,
        )}${field(
          "Access",
          html`<select name="acl">
            ${options(ACLS)}
          </select>`,
        )}
      </div>`
    }
    ${mode.endsWith("ttl") && field("Time to live in milliseconds", html`<input name="ttlMs" type="number" min="1" required />`)}<//
  >`;
}

/** @param {Props} props */
export function DeleteDialog({ store, path, etag, refresh, close }) {
  const loaded = useLoad([], () => countAll(store, path));
  const count = loaded.data ?? 0;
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
    disabled=${count === 0 || (count > 1 && typed !== name)}
    ...${{ submit, close }}
  >
    ${whenLoaded(loaded, () => html`<p>${["This deletes ", code(path), count > 1 && " and everything below it", "."]}</p>`, "Counting…")}
    ${count > 1 && field(["To confirm, type ", code(name)], html`<input name="confirmation" autocomplete="off" onInput=${withValue(setTyped)} />`)}<//
  >`;
}

/** @param {Props} props */
export function ExportDialog({ store, path, close }) {
  const submit = async () =>
    download(
      await (await send("GET", store.locate("export", path))).blob(),
      `${store.name(path)}.json`,
    );
  return html`<${Dialog}
    title="Export ${store.name(path)}"
    action="Download"
    ...${{ submit, close }}
    ><p>
      ${store === znodes ? "The file has the data and the ACLs of the whole subtree, without ephemeral znodes." : "The file has all keys with this prefix, except those with a lease."}
    </p><//
  >`;
}

/** @param {Props} props */
export function ImportDialog({ store, path, refresh, close }) {
  const file = useRef(/** @type {HTMLInputElement | null} */ (null));

  /** @param {Record<string, string>} fields */
  async function submit({ target, existing }) {
    await send("POST", store.locate("import", target), {
      body: file.current?.files?.[0],
      query: { existing },
    }).finally(refresh);
    location.hash = link("data", { store: store.id, path: target });
  }

  return html`<${Dialog} title="Import ${store.noun}s" action="Import" ...${{ submit, close }}>
    ${field("Exported file", html`<input ref=${file} type="file" required />`)}
    ${field("Target", html`<input name="target" defaultValue=${path} />`, "The top of the export gets this path. For a copy, enter a new one.")}
    ${field(
      `If a ${store.noun} exists`,
      html`<select name="existing">
        ${options(EXISTING)}
      </select>`,
    )}<//
  >`;
}

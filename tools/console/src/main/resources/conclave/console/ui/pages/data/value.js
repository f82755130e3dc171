import { useMemo, useState } from "preact/hooks";
import { download } from "../../lib/api.js";
import {
  bytesOf,
  forEditor,
  fromEditor,
  fromHex,
  guessFormat,
  indentJson,
  isJson,
  textOf,
  toHex,
} from "../../lib/bytes.js";
import { size } from "../../lib/format.js";
import { isGzip, MOST_UNPACKED_BYTES, unpack } from "../../lib/gzip.js";
import { html } from "../../lib/html.js";
import { useLoad, useMayWrite } from "../../lib/load.js";
import { linkWith } from "../../lib/route.js";
import { choices, empty } from "../../parts/basics.js";
import { CopyButton } from "../../parts/clipboard.js";
import { Dialog } from "../../parts/dialog.js";
import { Difference } from "../../parts/difference.js";
import { Editor } from "../../parts/editor.js";
import { notice } from "../../parts/states.js";
import { send } from "./stores.js";

/** @typedef {{base: Value, format: string, text: string}} Draft */

const FORMATS = { text: "Text", json: "JSON", yaml: "YAML", hex: "Hex" };

/** @type {Map<string, Draft>} unsaved edits, which outlast a visit to another view */
const drafts = new Map();
addEventListener("logout", () => drafts.clear());
addEventListener("beforeunload", (event) => {
  if (drafts.size > 0) {
    event.preventDefault();
  }
});

/** @param {Selected & {value?: Value, chosenFormat?: string}} props */
export function ValueTab(props) {
  const id = `${props.store.id}:${props.path}`;
  const [draft, setState] = useState(drafts.get(id));
  /** @param {Draft} [next] */
  function setDraft(next) {
    if (next) {
      drafts.set(id, next);
    } else {
      drafts.delete(id);
    }
    setState(next);
  }
  if (draft) {
    return html`<${Editing} ...${props} draft=${draft} setDraft=${setDraft} />`;
  }
  return props.value ? html`<${Viewing} ...${props} setDraft=${setDraft} />` : null;
}

/** @param {Selected & {value: Value, chosenFormat?: string, setDraft: (draft: Draft) => void}} props */
function Viewing({ store, path, value, chosenFormat = "", setDraft }) {
  const { data: unpacked } = useLoad([value.etag], async () =>
    isGzip(value.bytes) ? unpack(value.bytes) : undefined,
  );
  const isUnpacked = Boolean(unpacked) && chosenFormat !== "packed";
  const bytes = (isUnpacked && unpacked) || value.bytes;
  const decoded = textOf(bytes);
  const text = forEditor(decoded ?? "");
  const wanted = Object.hasOwn(FORMATS, chosenFormat) ? chosenFormat : guessFormat(path, text);
  const format = decoded === null ? "hex" : wanted;
  const shown = useMemo(() => {
    if (format === "hex") {
      return toHex(bytes, true);
    }
    return format === "json" && isJson(text) ? indentJson(text) : text;
  }, [value.etag, format, isUnpacked]);
  const edit = () =>
    setDraft(
      isUnpacked || format === "hex"
        ? { base: value, format: "hex", text: toHex(value.bytes) }
        : { base: value, format, text },
    );
  const formats = unpacked
    ? { ...(textOf(unpacked) === null ? { hex: FORMATS.hex } : FORMATS), packed: "Packed" }
    : decoded !== null && FORMATS;

  return html`<div class="row">
      ${formats && choices("segments", "Format", formats, unpacked && !isUnpacked ? "packed" : format, (id) => linkWith({ format: id }))}<span
        class="grow muted"
        >${unpacked !== undefined ? gzipRemark(value.bytes, unpacked) : !formats && "Binary data"}</span
      >
      ${bytes.length > 0 && html`<${CopyButton} label="Copy value" text=${format === "hex" ? shown : decoded} />`}
      <button
        class="quiet"
        onClick=${() => download(new Blob([value.bytes]), `${store.name(path)}.bin`)}
      >
        Download</button
      >${useMayWrite() && html`<button class="primary" onClick=${edit}>${isUnpacked ? "Edit packed" : "Edit"}</button>`}
    </div>
    ${bytes.length ? html`<${Editor} text=${shown} format=${format} />` : html`<div class="editor">${empty(`This ${store.noun} has no data.`)}</div>`}`;
}

/** @param {Uint8Array} packed @param {Uint8Array<ArrayBuffer> | null} unpacked */
function gzipRemark(packed, unpacked) {
  return unpacked
    ? `gzip: ${size(packed.length)}, unpacked ${size(unpacked.length)}`
    : `gzip that is damaged, or unpacks to more than ${size(MOST_UNPACKED_BYTES)}`;
}

/** @param {Selected & {value?: Value, draft: Draft, setDraft: (draft?: Draft) => void}} props */
function Editing(props) {
  const { value, draft, setDraft } = props;
  const [isReviewing, setReviewing] = useState(false);
  const isValid = draft.format !== "hex" || fromHex(draft.text) !== null;
  const isOutdated = value && value.etag !== draft.base.etag;
  return html`<div class="row">
      <span class="grow muted" role="status"
        >${isValid ? "Editing. You see the difference before it is saved." : "Each byte needs two hexadecimal digits."}</span
      ><button onClick=${() => setDraft()}>Discard</button
      ><button class="primary" disabled=${!isValid} onClick=${() => setReviewing(true)}>
        Review…
      </button>
    </div>
    ${isOutdated && [notice("warning", "Another client changed this value while you were editing", "Its change is below. Add it to your text, or discard yours."), html`<${Difference} before=${draft.base.bytes} after=${value.bytes} />`]}
    <${Editor}
      text=${draft.text}
      format=${draft.format}
      onChange=${(/** @type {string} */ text) => setDraft({ ...draft, text })}
    />
    ${isReviewing && html`<${Review} ...${props} close=${() => setReviewing(false)} />`}`;
}

/** @param {Parameters<typeof Editing>[0] & {close: () => void}} props */
function Review({ store, path, refresh, value, draft, setDraft, close }) {
  // Only the version whose difference is shown here may be replaced.
  const [replaced] = useState(value ?? draft.base);
  const body = useMemo(
    () =>
      draft.format === "hex"
        ? /** @type {Uint8Array<ArrayBuffer>} */ (fromHex(draft.text))
        : bytesOf({ data: fromEditor(draft.text, textOf(draft.base.bytes) ?? "") }),
    [],
  );
  const overwrites = replaced.etag !== draft.base.etag;

  async function submit() {
    await send("PUT", store.locate("value", path), { body, etag: replaced.etag }).finally(refresh);
    setDraft();
  }

  return html`<${Dialog}
    title="Save ${path}"
    action=${overwrites ? "Overwrite" : "Save"}
    isDestructive=${overwrites}
    disabled=${body.join() === replaced.bytes.join()}
    ...${{ submit, close }}
  >
    ${overwrites && notice("warning", "This replaces another client's change", "The difference is against the current value.")}
    ${draft.format === "json" && !isJson(draft.text) && notice("warning", "This is not a JSON object or array", "Programs that read it may fail.")}
    <${Difference} before=${replaced.bytes} after=${body}
  /><//>`;
}

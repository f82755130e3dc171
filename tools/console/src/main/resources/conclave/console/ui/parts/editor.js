import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { html } from "../lib/html.js";
import { useLoad } from "../lib/load.js";
import { whenLoaded } from "./states.js";

/** @typedef {{text: string, format: string, onChange?: (text: string) => void}} Props */

/** @type {Promise<unknown> | undefined} */
let loading;

/** @param {string} tag @param {Record<string, string>} attributes */
function include(tag, attributes) {
  return new Promise((onload, reject) => {
    const onerror = () => {
      loading = undefined;
      reject(new Error("The editor could not be loaded."));
    };
    document.head.append(
      Object.assign(document.createElement(tag), attributes, { onload, onerror }),
    );
  });
}

/** Ace is larger than the rest of the console, so only a view with a value loads it. */
function loadAce() {
  loading ??= Promise.all([
    include("script", { src: "vendor/ace/ace.js" }),
    include("link", { rel: "stylesheet", href: "vendor/ace/ace.css" }),
  ]);
  return loading;
}

/** @param {Props} props without `onChange`, the text is read-only */
export function Editor(props) {
  return whenLoaded(useLoad([], loadAce), () => html`<${Ace} ...${props} />`);
}

/** @param {Props} props */
function Ace({ text, format, onChange }) {
  const [element, setElement] = useState(/** @type {HTMLElement | null} */ (null));
  const [editor, setEditor] = useState(
    /** @type {import("ace-builds").Ace.Editor | null} */ (null),
  );
  const listener = useRef(onChange);
  listener.current = onChange;

  useLayoutEffect(() => {
    if (!element) {
      return;
    }
    const made = create(element, !onChange);
    made.session.setValue(text);
    made.on("change", () => listener.current?.(made.getValue()));
    if (onChange) {
      made.focus();
    }
    setEditor(made);
    return () => made.destroy();
  }, [element]);
  useEffect(() => {
    editor?.session.setMode(`ace/mode/${format === "hex" ? "text" : format}`);
    editor?.renderer.setShowGutter(format !== "hex");
    if (!onChange) {
      editor?.session.setValue(text);
    }
  }, [editor, format, text]);

  return html`<div class="editor">
    <span id="editor-label" hidden>Value</span>
    <div ref=${setElement} />
  </div>`;
}

/** @param {HTMLElement} element @param {boolean} readOnly */
function create(element, readOnly) {
  ace.config.set("useStrictCSP", true);
  ace.config.set("basePath", "vendor/ace");
  const editor = ace.edit(element, {
    readOnly,
    useWorker: false,
    newLineMode: "unix",
    wrap: true,
    minLines: 8,
    maxLines: 24,
    showPrintMargin: false,
    showFoldWidgets: false,
    displayIndentGuides: false,
    highlightActiveLine: false,
    highlightGutterLine: false,
    behavioursEnabled: false,
    enableAutoIndent: false,
  });
  // The console's style sheet is the theme.
  element.classList.remove("ace-tm");
  editor.renderer.setPadding(12);
  // Tab leaves the editor. The other commands need files that the console doesn't have.
  ["indent", "outdent", "showSettingsMenu", "openCommandPalette", "gotoline"].forEach((name) =>
    editor.commands.removeCommand(name),
  );
  element.querySelector("textarea")?.setAttribute("aria-labelledby", "editor-label");
  return editor;
}

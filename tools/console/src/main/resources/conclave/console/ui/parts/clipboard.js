import { useState } from "preact/hooks";
import { html } from "../lib/html.js";

const CONFIRMATION_MS = 1500;

/** @param {string} text a page without HTTPS has no navigator.clipboard, except on loopback */
function copy(text) {
  /** @param {ClipboardEvent} event */
  const fill = (event) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return isCopied ? Promise.resolve() : navigator.clipboard.writeText(text);
}

/** @param {{label: string, text: string}} props */
export function CopyButton({ label, text }) {
  const [result, setResult] = useState("");
  async function onClick() {
    try {
      await copy(text);
      setResult("Copied");
    } catch {
      setResult("The browser refuses to copy");
    }
    setTimeout(() => setResult(""), CONFIRMATION_MS);
  }
  return html`<button class="quiet" aria-live="polite" onClick=${onClick}>
    ${result || label}
  </button>`;
}

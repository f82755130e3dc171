import { useMemo, useState } from "preact/hooks";
import { forEditor, textOf, toHex } from "../lib/bytes.js";
import { diff } from "../lib/diff.js";
import { counted, size } from "../lib/format.js";
import { html } from "../lib/html.js";

const CONTEXT_LINES = 2;
const MOST_LINES = 1000;
const STATES = { "+": "ok", "-": "critical", " ": "" };

/** @param {{before: Uint8Array<ArrayBuffer>, after: Uint8Array<ArrayBuffer>}} props */
export function Difference({ before, after }) {
  const rows = useMemo(() => excerpt(compare([before, after])), [before, after]);
  if (rows.length === 0) {
    return html`<p class="muted">No byte differs.</p>`;
  }
  return html`<div class="diff mono" role="group" aria-label="Difference" tabindex="0">
    ${rows.slice(0, MOST_LINES)}${rows.length > MOST_LINES && html`<div>… ${counted(rows.length - MOST_LINES, "more line")}</div>`}
  </div>`;
}

/** Like {@link Difference}, but binary data appears only on request. @param {{before: Uint8Array<ArrayBuffer>, after: Uint8Array<ArrayBuffer>}} props */
export function FoldedDifference({ before, after }) {
  const [isOpen, setOpen] = useState(false);
  const difference = html`<${Difference} before=${before} after=${after} />`;
  if (textOf(before) !== null && textOf(after) !== null) {
    return difference;
  }
  const sizes = [before.length, after.length].filter(Boolean).map(size);
  return html`<details
    onToggle=${(/** @type {{target: HTMLDetailsElement}} */ event) => setOpen(event.target.open)}
  >
    <summary>Binary data, ${sizes.join(" → ")}</summary>
    ${isOpen && difference}
  </details>`;
}

/** @param {Uint8Array<ArrayBuffer>[]} sides are compared as hex unless their text shows a difference */
function compare(sides) {
  const texts = sides
    .map(textOf)
    .filter((text) => text !== null)
    .map(forEditor);
  const shown =
    texts.length === 2 && texts[0] !== texts[1] ? texts : sides.map((bytes) => toHex(bytes));
  const [before, after] = shown.map((text) => (text ? text.split("\n") : []));
  return diff(before, after);
}

/** @param {import("../lib/diff.js").Line[]} lines */
function excerpt(lines) {
  const isShown = lines.map((_, index) =>
    lines
      .slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1)
      .some((line) => line.sign !== " "),
  );
  return lines.flatMap(({ sign, text }, index) => {
    if (isShown[index]) {
      return html`<div class=${STATES[sign]}>
        ${[`${sign} `, highlighted(text, counterpart(lines, index))]}
      </div>`;
    }
    return isShown[index - 1] ? html`<div>…</div>` : [];
  });
}

/** @param {import("../lib/diff.js").Line[]} lines @param {number} index of a replaced line */
function counterpart(lines, index) {
  const first = lines[index].sign === "-" ? index : index - 1;
  const signs = [-1, 0, 1, 2].map((offset) => lines[first + offset]?.sign ?? " ").join("");
  return signs === " -+ " ? lines[first === index ? index + 1 : first].text : null;
}

/** @param {string} text @param {string | null} other many values are one long line of JSON */
function highlighted(text, other) {
  if (other === null) {
    return text;
  }
  const [own, theirs] = [[...text], [...other]];
  const shorter = Math.min(own.length, theirs.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && own[head] === theirs[head]) {
    head++;
  }
  while (head + tail < shorter && own.at(-1 - tail) === theirs.at(-1 - tail)) {
    tail++;
  }
  const end = own.length - tail;
  return [
    own.slice(0, head).join(""),
    html`<mark>${own.slice(head, end).join("")}</mark>`,
    own.slice(end).join(""),
  ];
}

import { dateTime, NONE } from "../lib/format.js";
import { html } from "../lib/html.js";
import { link } from "../lib/route.js";

/** @param {{title: string, aside?: Content, children: Content}} props */
export function Card({ title, aside, children }) {
  return html`<section class="card">
    <header class="row">
      <h2 class="grow">${title}</h2>
      ${aside}
    </header>
    ${children}
  </section>`;
}

/** @param {Content} text @param {string} state ok, warning, critical or none */
export const badge = (text, state = "") => html`<span class="badge ${state}">${text}</span>`;

/** @param {Content} text */
export const code = (text) => (text ? html`<code>${text}</code>` : NONE);

/** @param {string} path @returns the text with a mark on each space at either end of a name */
export const spaced = (path) =>
  path
    .split(/((?<=^|\/)\s+|\s+(?=\/|$))/)
    .map((part, index) =>
      index % 2
        ? [...part].map((space) => html`<span class="space" title="Space">${space}</span>`)
        : part,
    );

/** @param {string} path of a znode or key */
export const pathCode = (path) => code(path && spaced(path));

/** @param {Content} text */
export const empty = (text) => html`<p class="empty">${text}</p>`;

/** @param {number} ms */
export const time = (ms) =>
  ms ? html`<time title=${new Date(ms).toISOString()}>${dateTime(ms)}</time>` : NONE;

/** @param {string | null | undefined} session */
export const sessionLink = (session) =>
  session ? html`<a class="mono" href=${link("clients", { session })}>${session}</a>` : NONE;

/** @param {string} lease */
export const leaseLink = (lease) =>
  html`<a class="mono" href=${link("coordination", { lease })}>${lease}</a>`;

/** @param {string} path @param {string} [store] */
export const dataLink = (path, store) =>
  html`<a class="mono" href=${link("data", { store, path })}>${spaced(path)}</a>`;

/** @param {number} fraction @param {string} state */
export const meter = (fraction, state = "") =>
  html`<span class="meter ${state}"
    ><span style=${{ width: `${100 * Math.min(1, fraction)}%` }}
  /></span>`;

/** @param {Record<string, Content>} values by their labels @param {string} layout */
export const facts = (values, layout = "facts") =>
  html`<dl class=${layout}>
    ${Object.entries(values).map(
      ([label, value]) =>
        html`<div>
          <dt>${label}</dt>
          <dd>${value}</dd>
        </div>`,
    )}
  </dl>`;

/**
 * @template T
 * @param {string} label
 * @param {T[]} rows
 * @param {[heading: string, cell: (row: T, index: number) => Content, style?: "number" | "wrap"][]} columns
 */
export function table(label, rows, columns) {
  const headings = columns.map(([heading, , style]) => html`<th class=${style}>${heading}</th>`);
  const cells = rows.map((row, index) =>
    columns.map(([, cell, style]) => html`<td class=${style}>${cell(row, index)}</td>`),
  );
  return html`<div class="scroll" role="group" aria-label=${label} tabindex="0">
    <table>
      <thead>
        <tr>
          ${headings}
        </tr>
      </thead>
      <tbody>
        ${cells.map(
          (row) =>
            html`<tr>
              ${row}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

/**
 * Links to alternative views.
 * @param {"tabs" | "segments"} style
 * @param {string} label
 * @param {Record<string, string>} titles by id
 * @param {string} current
 * @param {(id: string) => string} href
 */
export function choices(style, label, titles, current, href) {
  const links = Object.entries(titles).map(
    ([id, title]) =>
      html`<a href=${href(id)} aria-current=${id === current ? "true" : null}>${title}</a>`,
  );
  return html`<nav class=${style} aria-label=${label}>${links}</nav>`;
}

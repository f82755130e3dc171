import { useEffect, useRef, useState } from "preact/hooks";
import { hasCode } from "../../lib/api.js";
import { decodedName, number } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { useLoad } from "../../lib/load.js";
import { linkWith } from "../../lib/route.js";
import { spaced } from "../../parts/basics.js";
import { withValue } from "../../parts/dialog.js";
import { Failure } from "../../parts/states.js";

/**
 * @typedef {object} TreeState
 * @property {Store} store
 * @property {string} selected
 * @property {string[]} open
 * @property {(path: string) => void} toggle
 * @property {(path: string) => number} versionOf
 */

/** @param {TreeState} tree */
export function Tree(tree) {
  return html`<nav class="tree" aria-label="Tree" onKeyDown=${moveFocus}>
    <ul>
      <${Node} tree=${tree} row=${{ path: tree.store.root, isFolder: true, remark: "" }} />
    </ul>
  </nav>`;
}

/** @param {KeyboardEvent & {target: HTMLElement, currentTarget: HTMLElement}} event */
export function moveFocus(event) {
  const links = [...event.currentTarget.querySelectorAll("a")];
  const index = links.findIndex((each) => each === event.target);
  const toggle = event.target.closest(".node")?.querySelector("button");
  const isOpen = toggle?.ariaExpanded === "true";
  const action = {
    ArrowDown: () => links[index + 1]?.focus(),
    ArrowUp: () => links[index - 1]?.focus(),
    Home: () => links[0].focus(),
    End: () => links.at(-1)?.focus(),
    ArrowRight: () => (isOpen ? links[index + 1]?.focus() : toggle?.click()),
    ArrowLeft: () =>
      isOpen
        ? toggle.click()
        : event.target.closest("ul")?.closest("li")?.querySelector("a")?.focus(),
  }[event.key];
  if (action && index >= 0 && !event.altKey && !event.metaKey) {
    event.preventDefault();
    action();
  }
}

/** @param {{tree: TreeState, row: Row}} props */
function Node({ tree, row }) {
  const { store, selected } = tree;
  const { path } = row;
  const isOpen = tree.open.includes(path) && store.mayHaveChildren(path);
  const [filter, setFilter] = useState("");
  const [cursors, setCursors] = useState(/** @type {string[]} */ ([]));
  const { data, error, reload } = useLoad(
    [isOpen, filter, cursors],
    async (signal) => (isOpen ? store.list(path, filter, cursors.at(-1), signal) : null),
    { version: tree.versionOf(path), everyMs: isOpen ? store.pollMs : 0 },
  );
  const isPaged = useRef(false);
  isPaged.current = Boolean(filter || cursors.length || (data ? data.next : isPaged.current));
  const rows = data?.rows ?? [];
  // The way to the selection is shown even if it is on another page, or this list is forbidden.
  const way = [...store.ancestors(selected), selected];
  const next = way.includes(path) && way[way.indexOf(path) + 1];
  const pinned =
    next &&
    (isPaged.current || hasCode(error, "forbidden")) &&
    !rows.some((each) => each.path === next)
      ? [{ path: next, isFolder: next !== selected, remark: "" }]
      : [];
  const shown = data?.total && !filter ? { path, isFolder: true, remark: number(data.total) } : row;
  const isExplained = path === selected || hasCode(error, "forbidden", "no-node");

  const pager = () =>
    html`<li class="pager row">
      <input
        aria-label="Filter ${path}"
        placeholder="Filter names"
        value=${filter}
        onInput=${withValue((text) => {
          setFilter(text);
          setCursors([]);
        })}
      /><small class="grow">${data?.position}</small>
      <button
        aria-label="Previous page"
        disabled=${cursors.length === 0}
        onClick=${() => setCursors(cursors.slice(0, -1))}
      >
        ‹</button
      ><button
        aria-label="Next page"
        disabled=${data && !data.next}
        onClick=${() => data?.next && setCursors([...cursors, data.next])}
      >
        ›
      </button>
    </li>`;
  const children = () =>
    html`<ul>
      ${isPaged.current && pager()}${Boolean(error) && !isExplained && html`<li><${Failure} error=${error} retry=${reload} /></li>`}${!data && !error && row.isFolder && html`<li class="pager muted" aria-busy="true">Loading…</li>`}${[...pinned, ...rows].map((each) => html`<${Node} key=${each.path} tree=${tree} row=${each} />`)}
    </ul>`;
  return html`<li>
    <${Label} tree=${tree} row=${shown} isOpen=${isOpen} />${isOpen && children()}
  </li>`;
}

/** @param {{tree: TreeState, row: Row, isOpen: boolean}} props */
function Label({ tree, row: { path, isFolder, remark }, isOpen }) {
  const name = tree.store.name(path);
  const isSelected = path === tree.selected;
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    if (isSelected) {
      element.current?.scrollIntoView({ block: "nearest" });
    }
  }, [isSelected]);
  return html`<div class="node" ref=${element}>
    ${isFolder && html`<button tabindex="-1" aria-label="Children of ${name}" aria-expanded=${isOpen} onClick=${() => tree.toggle(path)} />`}
    <a
      href=${linkWith({ path, format: "" })}
      title=${decodedName(name) ?? name}
      tabindex=${isSelected || path === tree.store.root ? 0 : -1}
      aria-current=${isSelected ? "true" : null}
      ><bdi>${spaced(name)}</bdi><small class="number">${remark}</small></a
    >
  </div>`;
}

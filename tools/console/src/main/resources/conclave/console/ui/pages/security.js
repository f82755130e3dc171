import { get } from "../lib/api.js";
import { NONE } from "../lib/format.js";
import { html } from "../lib/html.js";
import { useLoad } from "../lib/load.js";
import { badge, Card, code, table } from "../parts/basics.js";
import { whenLoaded } from "../parts/states.js";

const REFRESH = { everyMs: 30_000 };
const HOW =
  "Change settings on all members, and restart them one at a time after each step. The folder docs is part of Conclave's installation.";
const STATES = { ok: "ok", warning: "warning", unknown: "warning", exposed: "critical" };

export function Security() {
  /** @type {Loaded<Api["Security"]>} */
  const loaded = useLoad([], (signal) => get("security", {}, signal), REFRESH);
  return whenLoaded(
    loaded,
    (report) => [
      verdict(report),
      equalMembers(report.findings).map(ports),
      report.level !== "ok" && html`<p class="muted">${HOW}</p>`,
    ],
    "Asking the members…",
  );
}

/** @param {Api["Security"]} report */
function verdict({ level, verdict: sentence, findings }) {
  const general = findings.filter(({ port }) => !port);
  const members = new Set(findings.flatMap(({ server }) => server ?? [])).size;
  const items = groups(general, content).map((equal) => {
    const [{ level, text, cure }] = equal;
    const servers =
      equal.length === members ? [] : equal.map(({ server }) => server && code(server));
    return html`<li class="row">
      ${badge(level, STATES[level])}${servers}
      <div class="finding">${text}${cure && steps(cure)}</div>
    </li>`;
  });
  return html`<section class="card">
    <div class="verdict row ${STATES[level]}" role="status">
      <h1 class="row"><span class="dot" />${sentence}</h1>
    </div>
    <ul class="list">
      ${items}
    </ul>
  </section>`;
}

/** @param {string} cure its steps, and the page of the manual */
function steps(cure) {
  const [all, page] = cure.split(". See ");
  return html`<ol class="cure" aria-label="Cure">
      ${all.split("; then ").map((step) => html`<li>${step}</li>`)}
    </ol>
    ${page && html`<small>See ${code(page)}</small>`}`;
}

/** @param {Api["SecurityFinding"]} finding @returns all but its member and address */
const content = ({ port, level, text, cure }) => [port, level, text, cure];

/** @template T @param {T[]} items @param {(item: T) => unknown} keyOf @returns {T[][]} */
function groups(items, keyOf) {
  const keys = items.map((item) => JSON.stringify(keyOf(item)));
  return [...new Set(keys)].map((key) => items.filter((_, index) => keys[index] === key));
}

/** @param {Api["SecurityFinding"][]} findings @returns each member's ports, grouped if they are equal */
function equalMembers(findings) {
  const members = groups(
    findings.filter(({ port }) => port),
    ({ server }) => server,
  );
  return groups(members, (own) => own.map(content));
}

/** @param {Api["SecurityFinding"][][]} members with equal findings */
function ports(members) {
  const title = `Ports of ${members.map(([{ server }]) => server).join(", ")}`;
  /** @param {number} row */
  const addresses = (row) => [...new Set(members.map((own) => own[row].address))];
  const rows = table(title, members[0], [
    ["Port", ({ port }) => code(port)],
    ["Address", (_, row) => addresses(row).map((address) => html`<div>${code(address)}</div>`)],
    ["Level", ({ level }) => badge(level, STATES[level])],
    ["A client without credentials", ({ text }) => text, "wrap"],
    ["Cure", ({ cure }) => (cure ? steps(cure) : NONE), "wrap"],
  ]);
  return html`<${Card}
    title=${title}
    aside=${members.length > 1 && html`<small>equal on these ${members.length} members</small>`}
    >${rows}<//
  >`;
}

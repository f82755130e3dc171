import { get } from "../lib/api.js";
import { NONE } from "../lib/format.js";
import { html } from "../lib/html.js";
import { useLoad } from "../lib/load.js";
import { badge, Card, code, table } from "../parts/basics.js";
import { whenLoaded } from "../parts/states.js";

const REFRESH = { everyMs: 30_000 };
const STATES = { ok: "ok", warning: "warning", unknown: "warning", exposed: "critical" };

export function Security() {
  /** @type {Loaded<Api["Security"]>} */
  const loaded = useLoad([], (signal) => get("security", {}, signal), REFRESH);
  return whenLoaded(
    loaded,
    (report) => [
      verdict(report),
      [...new Set(report.findings.filter(({ port }) => port).map(({ server }) => server))].map(
        (server) => ports(server, report.findings),
      ),
    ],
    "Asking the members…",
  );
}

/** @param {Api["Security"]} report */
function verdict({ level, summary, findings }) {
  const items = findings
    .filter(({ port }) => !port)
    .map(
      ({ level, server, text, cure }) =>
        html`<li class="row">
          ${badge(level, STATES[level])}${server && code(server)}
          <span>${cure ? `${text}. Cure: ${cure}` : text}</span>
        </li>`,
    );
  return html`<section class="card">
    <div class="verdict row ${STATES[level]}" role="status">
      <h1 class="row"><span class="dot" />${summary}</h1>
    </div>
    <ul class="list">
      ${items}
    </ul>
  </section>`;
}

/** @param {string | null} server @param {Api["SecurityFinding"][]} findings */
function ports(server, findings) {
  const own = findings.filter((finding) => finding.port && finding.server === server);
  const rows = table(`Ports of ${server}`, own, [
    ["Port", ({ port }) => code(port)],
    ["Address", ({ address }) => code(address)],
    ["Level", ({ level }) => badge(level, STATES[level])],
    ["A client without credentials", ({ text }) => text, "wrap"],
    ["Cure", ({ cure }) => cure ?? NONE, "wrap"],
  ]);
  return html`<${Card} title=${server}>${rows}<//>`;
}

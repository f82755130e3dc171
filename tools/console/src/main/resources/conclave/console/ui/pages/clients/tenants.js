import { get } from "../../lib/api.js";
import { NONE } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { TENANT_LIMITS } from "../../lib/limits.js";
import { useLoad } from "../../lib/load.js";
import { badge, Card, code, dataLink, empty, meter, table } from "../../parts/basics.js";
import { notice, whenLoaded } from "../../parts/states.js";

const WARNING_PERCENT = 80;

/** @param {{limit: (tenant: string) => Content, version: number}} props `limit` returns a tenant's button */
export function DefinedTenants({ limit, version }) {
  /** @type {Loaded<Api["DefinedTenants"]>} */
  const loaded = useLoad([], (signal) => get("tenants", {}, signal), { everyMs: 2000, version });
  return whenLoaded(loaded, ({ tenants, gaps }) => [
    gaps.length > 0 && notice("", "The use of the tenants is incomplete", gaps.join(" ")),
    html`<${Card} title="Defined tenants"
      >${tenants.length ? rows(tenants, limit) : empty(["None. ", code("conclave tenant apply"), " defines tenants from a file."])}<//
    >`,
  ]);
}

/** @param {Api["DefinedTenant"][]} tenants @param {(tenant: string) => Content} limit */
function rows(tenants, limit) {
  return table("Defined tenants", tenants, [
    ["Tenant", ({ name }) => code(name)],
    ["Logins", ({ logins }) => lines(logins.map(code)), "wrap"],
    ["Paths and prefixes", places, "wrap"],
    ["Use of limits", ({ limits }) => lines(limits.map(use))],
    ["Actions", ({ name }) => limit(name) || NONE, "number"],
  ]);
}

/** @param {Content[]} items */
const lines = (items) => (items.length ? items.map((item) => html`<div>${item}</div>`) : NONE);

/** @param {Api["DefinedTenant"]} tenant */
function places({ paths, openPaths, prefixes }) {
  return lines([
    ...paths.map((path) => [
      dataLink(path),
      openPaths.includes(path) && [" ", badge("open to all", "warning")],
    ]),
    ...prefixes.map((prefix) => [badge("etcd"), " ", code(prefix)]),
  ]);
}

/** @param {Api["TenantLimit"]} limit */
function use({ name, percent, usedText, limitText }) {
  const share = percent ?? 0;
  const state = share >= 100 ? "critical" : share >= WARNING_PERCENT ? "warning" : "";
  return [
    meter(share / 100, state),
    html`<span class="percent number">${percent === null ? NONE : `${percent} %`}</span>`,
    html`<span class="muted use">${TENANT_LIMITS[name]}</span>`,
    ` ${usedText ?? NONE}${limitText ? ` of ${limitText}` : ", no limit"}`,
  ];
}

import { at, get, request } from "../../lib/api.js";
import { number, size } from "../../lib/format.js";
import { html } from "../../lib/html.js";
import { useLoad, useMayWrite } from "../../lib/load.js";
import { linkWith } from "../../lib/route.js";
import { dataLink, meter, table } from "../../parts/basics.js";
import { Dialog, field } from "../../parts/dialog.js";
import { whenLoaded } from "../../parts/states.js";

const LIMITS = /** @type {const} */ ([
  { name: "count", label: "Znodes, soft", use: "usedCount", format: number },
  { name: "countHardLimit", label: "Znodes, hard", use: "usedCount", format: number },
  { name: "bytes", label: "Bytes, soft", use: "usedBytes", format: size },
  { name: "byteHardLimit", label: "Bytes, hard", use: "usedBytes", format: size },
]);

/** @param {Selected & {isEditing: boolean}} props */
export function QuotaTab({ path, isEditing }) {
  /** @type {Loaded<{quota: Api["Quota"] | null}>} */
  const loaded = useLoad([], (signal) => get(at("quotas", path), {}, signal), { everyMs: 3000 });

  const mayWrite = useMayWrite();
  const close = () => {
    location.replace(linkWith({ edit: "" }));
    loaded.reload();
  };
  return whenLoaded(
    loaded,
    ({ quota }) =>
      html`<div class="row">
          <span class="grow muted"
            >${quota ? ["The quota of ", dataLink(quota.path), " applies."] : "No quota limits this subtree."}</span
          >${mayWrite && html`<button onClick=${() => location.replace(linkWith({ edit: true }))}>Change…</button>`}
        </div>
        ${quota && html`<div class="card">${usage(quota)}</div>`}${isEditing && mayWrite && html`<${QuotaDialog} path=${quota?.path ?? path} limits=${quota?.limits} close=${close} />`}`,
  );
}

/** @param {Api["Quota"]} quota */
function usage(quota) {
  const rows = LIMITS.map((each) => ({
    ...each,
    used: quota[each.use],
    limit: quota.limits[each.name] ?? -1,
  })).filter(({ limit }) => limit >= 0);
  return table("Quota", rows, [
    ["Limit", ({ label }) => label],
    ["Share", ({ used, limit }) => meter(used / limit, used >= limit ? "critical" : "")],
    ["Used", ({ used, format }) => format(used), "number"],
    ["Allowed", ({ limit, format }) => format(limit), "number"],
  ]);
}

/** @param {{path: string, limits?: Api["QuotaLimits"], close: () => void}} props */
function QuotaDialog({ path, limits, close }) {
  /** @param {Record<string, string>} fields */
  async function submit(fields) {
    const given = Object.entries(fields)
      .filter(([, text]) => text)
      .map(([name, text]) => [name, Number(text)]);
    if (given.length > 0) {
      await request("PUT", at("quotas", path), { body: JSON.stringify(Object.fromEntries(given)) });
    } else if (limits) {
      await request("DELETE", at("quotas", path));
    }
  }
  const inputs = LIMITS.map(({ name, label }) =>
    field(
      label,
      html`<input
        name=${name}
        type="number"
        min="0"
        placeholder="no limit"
        defaultValue=${limits?.[name] === -1 ? "" : limits?.[name]}
      />`,
    ),
  );
  return html`<${Dialog} title="Quota of ${path}" action="Save" ...${{ submit, close }}
    ><p class="muted">
      A soft limit logs a warning. A hard limit that you save here refuses writes. ZooKeeper and
      Conclave 0.7 need enforceQuota for that.
    </p>
    <div class="halves">${inputs}</div><//
  >`;
}

import { useState } from "preact/hooks";
import { at, hasCode, request } from "../lib/api.js";
import { html } from "../lib/html.js";
import {
  isDefined,
  isQuotaName,
  limitIn,
  limitsPath,
  quotaName,
  TENANT_LIMITS,
  withLimits,
} from "../lib/limits.js";
import { useLoad } from "../lib/load.js";
import { Dialog, field, withValue } from "./dialog.js";
import { OwnLimitWarning } from "./own-limit.js";
import { notice, whenLoaded } from "./states.js";
import { TenantDialog } from "./tenant.js";

const LIMITS = /** @type {const} */ (["operationsPerSecond", "bytesPerSecond"]);

/** @param {string} target @param {AbortSignal} signal @returns null if there is no such quota */
async function read(target, signal) {
  try {
    const response = await request("GET", target, { query: { raw: true }, signal });
    return { text: await response.text(), etag: response.headers.get("ETag")?.replaceAll('"', "") };
  } catch (error) {
    if (hasCode(error, "no-node")) {
      return null;
    }
    throw error;
  }
}

/** Edits a defined tenant, or else a client quota. @param {{tenant: string, close: () => void}} props */
export function LimitDialog(props) {
  return html`<${isDefined(props.tenant) ? TenantDialog : ClientQuotaDialog} ...${props} />`;
}

/** @param {{tenant: string, close: () => void}} props */
function ClientQuotaDialog({ tenant, close }) {
  const [name, setName] = useState(quotaName(tenant));
  const loaded = useLoad([name], (signal) => read(at("znodes", limitsPath(name)), signal));

  /** @param {Record<string, string>} fields */
  async function submit(fields) {
    const target = at("znodes", limitsPath(name));
    const before = loaded.data;
    const body = withLimits(before?.text ?? "", fields);
    if (before) {
      await request(body ? "PUT" : "DELETE", target, {
        body: body || undefined,
        etag: before.etag,
      });
    } else if (body) {
      await request("POST", target, { query: { parents: true }, body });
    }
  }

  /** @param {{text: string} | null} quota */
  const inputs = (quota) =>
    html`<div class="halves" key=${quota?.text}>
      ${LIMITS.map((limit) =>
        field(
          TENANT_LIMITS[limit],
          html`<input
            name=${limit}
            inputmode="numeric"
            pattern="[1-9][0-9]{0,14}"
            title="A whole number, in digits"
            placeholder="no limit"
            defaultValue=${limitIn(quota?.text ?? "", limit)}
          />`,
        ),
      )}
    </div>`;
  // The lists hide the hash in the name of a digest user's quota.
  const disabled = loaded.data === undefined || !isQuotaName(name) || name.endsWith(":***");
  return html`<${Dialog} title="Limit a client" action="Save" ...${{ submit, close, disabled }}
    ><p class="muted">
      Requests beyond the limits wait, and the sessions stay. Each member applies the limits to its
      own clients.
    </p>
    ${field("Clients", html`<input class="mono" value=${name} onInput=${withValue(setName)} />`, "All of them share the client quota: ip:ADDRESS, sasl:NAME, x509:NAME, digest:USER:HASH, etcd:NAME, or a path that they use first.")}
    <${OwnLimitWarning} logins=${[name]} />
    ${isQuotaName(name) ? whenLoaded(loaded, inputs) : notice("warning", "No client has such a name", "Use one of the forms above.")}<//
  >`;
}

import { at, get, request } from "../lib/api.js";
import { html } from "../lib/html.js";
import { TENANT_LIMITS } from "../lib/limits.js";
import { useLoad } from "../lib/load.js";
import { Dialog, field } from "./dialog.js";
import { OwnLimitWarning } from "./own-limit.js";
import { whenLoaded } from "./states.js";

/** Changes the limits of a defined tenant. @param {{tenant: string, close: () => void}} props */
export function TenantDialog({ tenant, close }) {
  const target = at("tenants", `/${tenant}`);
  // The first answer stays, so that saving notices every change since the form was filled.
  /** @type {Loaded<Api["DefinedTenant"]>} */
  const loaded = useLoad([tenant], async (signal, first) => first ?? get(target, {}, signal));
  /** @param {string} limit */
  const present = (limit) => loaded.data?.limits.find(({ name }) => name === limit);

  /** @param {Record<string, string>} fields */
  async function submit(fields) {
    const limits = Object.entries(fields).map(([name, text]) => [name, text.trim() || null]);
    const body = JSON.stringify(Object.fromEntries(limits));
    await request("POST", target, { body, etag: loaded.data?.etag });
  }

  const inputs = Object.entries(TENANT_LIMITS).map(([name, label]) =>
    field(
      [label, present(name)?.usedText && html`<small> (uses ${present(name)?.usedText})</small>`],
      html`<input name=${name} placeholder="no limit" defaultValue=${present(name)?.limitText} />`,
    ),
  );
  const disabled = !loaded.data;
  return html`<${Dialog} title="Limits of ${tenant}" action="Save" ...${{ submit, close, disabled }}
    ><p class="muted">
      Write sizes like 200MiB, and empty a field to remove its limit. A limit below the present use
      stops the growth. The next "conclave tenant apply" sets the file's limits again.
    </p>
    <${OwnLimitWarning} logins=${loaded.data?.logins ?? []} />
    ${whenLoaded(loaded, () => html`<div class="halves">${inputs}</div>`)}<//
  >`;
}

import { useState } from "preact/hooks";
import { request, setLogin } from "../lib/api.js";
import { html } from "../lib/html.js";
import { Dialog, field, options, withValue } from "./dialog.js";

/** @type {Record<string, string>} */
const HINTS = {
  digest: "Servers accept any password; a wrong one permits nothing.",
  sasl: "A user of the servers' JAAS file.",
  etcd: "A user from etcdctl user add.",
};

/** @param {{hasKeys: boolean, users?: string[], close: () => void}} props */
export function LoginDialog({ hasKeys, users = [], close }) {
  const [scheme, setScheme] = useState("digest");
  const schemes = {
    digest: "Znodes (digest)",
    sasl: "Znodes (SASL)",
    ...(hasKeys && { etcd: "Keys of etcd" }),
  };

  /** @param {Record<string, string>} account */
  async function submit(account) {
    const response = await request("POST", "login", {
      body: JSON.stringify({ ...account, scheme }),
    });
    const replaced = users.find((user) => user.startsWith(`${scheme}:`));
    const isOtherUser = replaced !== undefined && replaced !== `${scheme}:${account.user}`;
    setLogin((await response.json()).token, isOtherUser);
  }

  return html`<${Dialog} title="Log in" action="Log in" submit=${submit} close=${close}>
    <p class="muted">Use an account of the ensemble. The console has none.</p>
    ${field(
      "Account for",
      html`<select onChange=${withValue(setScheme)}>
        ${options(schemes)}
      </select>`,
      HINTS[scheme],
    )}
    ${field("User", html`<input name="user" autocomplete="username" required autofocus />`)}
    ${field("Password", html`<input name="password" type="password" autocomplete="current-password" />`)}<//
  >`;
}

export async function logOut() {
  try {
    await request("DELETE", "login");
  } finally {
    setLogin(null);
  }
}

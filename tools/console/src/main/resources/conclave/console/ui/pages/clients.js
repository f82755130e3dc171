import { useState } from "preact/hooks";
import { dataTimeMs } from "../lib/age.js";
import { get } from "../lib/api.js";
import { counted, duration, NONE, number, size } from "../lib/format.js";
import { html } from "../lib/html.js";
import { useLoad, useMayWrite } from "../lib/load.js";
import { operationName } from "../lib/operations.js";
import { link, navigateOnSubmit } from "../lib/route.js";
import { tenantRates } from "../lib/tenants.js";
import {
  badge,
  Card,
  code,
  dataLink,
  empty,
  facts,
  meter,
  sessionLink,
  table,
  time,
} from "../parts/basics.js";
import { LimitDialog } from "../parts/limit.js";
import { notice, whenLoaded } from "../parts/states.js";
import { DefinedTenants } from "./clients/tenants.js";

/** @typedef {ReturnType<typeof tenantRates>} Rates */
/** @typedef {Api["Clients"] & {rates?: Rates}} Census */

const REFRESH = { everyMs: 2000 };
const LISTING_CURE =
  "If the server is up, enable its AdminServer. With protect.commands, start the console with an administrator's credentials.";
const SHOWN_TENANTS = 50;
const NOTABLE_WAIT_MS_PER_S = 100;

/** @param {{view: View}} props */
export function Clients({ view }) {
  return view.session
    ? html`<${Session} session=${view.session} />`
    : html`<${AllClients} contains=${view.contains} />`;
}

/** @param {{contains?: string}} props */
function AllClients({ contains }) {
  const mayWrite = useMayWrite();
  const [limited, setLimited] = useState("");
  const [edits, setEdits] = useState(0);
  /** The super user has no limits. @param {string} tenant */
  const limit = (tenant) =>
    mayWrite &&
    tenant !== "super" &&
    html`<button onClick=${() => setLimited(tenant)}>Limit…</button>`;
  function close() {
    setLimited("");
    setEdits(edits + 1);
  }

  /** @param {AbortSignal} signal @param {Census | undefined} previous */
  async function load(signal, previous) {
    /** @type {Census} */
    const now = await get("clients", { contains }, signal);
    now.rates =
      previous && now.timeMs > previous.timeMs
        ? tenantRates(previous.tenants, now.tenants, (now.timeMs - previous.timeMs) / 1000)
        : previous?.rates;
    return now;
  }
  return html`<div class="row">
      <h1 class="grow">Clients</h1>
      <form class="row" role="search" onSubmit=${navigateOnSubmit()}>
        <input
          key=${contains}
          name="contains"
          aria-label="Name, address or session"
          placeholder="Name, address or id"
          defaultValue=${contains}
        /><button>Filter</button>
      </form>
    </div>
    <${DefinedTenants} limit=${limit} version=${edits} />
    ${whenLoaded(useLoad([contains], load, REFRESH), (census) => [gaps(census.silentServers), html`<${Card} title="Tenants by load">${tenants(census, limit)}<//>`, sessions(census)])}
    ${limited && html`<${LimitDialog} tenant=${limited} close=${close} />`}`;
}

/** @param {string[]} servers */
function gaps(servers) {
  return (
    servers.length > 0 &&
    notice("warning", `No complete answer from ${servers.join(", ")}`, LISTING_CURE)
  );
}

/** @param {Census} census @param {(tenant: string) => Content} limit returns its button */
function tenants({ tenants, rates }, limit) {
  if (tenants.length === 0) {
    return empty("Only Conclave's AdminServers report the load by tenant. Name them with --admin.");
  }
  if (!rates) {
    return empty("Measuring…");
  }
  const all = rates.reduce((sum, rate) => sum + rate.operations, 0) || 1;
  return table("Tenants", rates.slice(0, SHOWN_TENANTS), [
    [
      "Tenant",
      ({ name }) =>
        /^[\d.]+$/.test(name)
          ? html`<a class="mono" href=${link("clients", { contains: `${name}:` })}>${name}</a>`
          : code(name),
    ],
    [
      "Share",
      ({ operations }) => [
        meter(operations / all),
        html`<span class="percent number">${Math.round((100 * operations) / all) + " %"}</span>`,
      ],
    ],
    ["Slowed", slowed],
    ["Requests/s", ({ operations }) => number(Math.round(operations)), "number"],
    ["In/s", ({ receivedBytes }) => size(receivedBytes), "number"],
    ["Out/s", ({ sentBytes }) => size(sentBytes), "number"],
    ["Sessions", ({ sessions }) => number(sessions), "number"],
    ["Actions", ({ name }) => limit(name) || NONE, "number"],
  ]);
}

/** @param {Rates[number]} rate */
function slowed({ quotaMs, waitedMs }) {
  if (quotaMs > 0) {
    return badge(`by its limits: ${number(Math.ceil(quotaMs))} ms/s`, "warning");
  }
  return waitedMs < NOTABLE_WAIT_MS_PER_S
    ? "no"
    : badge(`takes turns on a busy server: ${number(waitedMs)} ms/s`, "warning");
}

/** @template T @param {T | null} value @param {(value: T) => Content} show */
const known = (value, show) =>
  value === null ? html`<span class="muted">unknown</span>` : show(value);

/** @param {string} user */
const nameOf = (user) => (user ? html`<bdi>${user}</bdi>` : NONE);

/** @param {Census} census */
function sessions({ sessions, total, silentServers }) {
  const rows = table("Sessions", sessions, [
    ["Session", ({ id }) => sessionLink(id)],
    ["Login", ({ user }) => known(user, nameOf), "wrap"],
    ["Tenant", ({ tenant }) => known(tenant, code)],
    [
      "Address",
      ({ connection }) =>
        connection
          ? code(connection.address)
          : badge(silentServers.length ? "unknown" : "disconnected", "warning"),
    ],
    ["Server", ({ connection }) => code(connection?.server)],
    [
      "Connected for",
      ({ connection }) => (connection ? duration(dataTimeMs() - connection.sinceMs) : NONE),
      "number",
    ],
    ["Requests", ({ connection }) => number(connection?.requests), "number"],
    ["Ephemerals", ({ ephemeralCount }) => known(ephemeralCount, number), "number"],
    ["Watches", ({ watchCount }) => known(watchCount, number), "number"],
  ]);
  if (total === 0 && silentServers.length > 0) {
    return html`<${Card} title="Sessions" aside=${known(null, number)}
      >${empty("Not all members list their sessions.")}<//
    >`;
  }
  const count = html`<small
    >${sessions.length < total && `busiest ${sessions.length} of `}${counted(total, "session")}</small
  >`;
  return html`<${Card} title="Sessions" aside=${count}
    >${total ? rows : empty("No session found. Try another filter.")}<//
  >`;
}

/** @param {{session: string}} props */
function Session({ session }) {
  /** @type {Loaded<Api["ClientDetails"]>} */
  const loaded = useLoad([session], (signal) => get("client", { session }, signal), REFRESH);
  return html`<h1>Session ${session}</h1>
    ${whenLoaded(loaded, ({ session, ephemerals, watches }) => [session.connection || session.ephemeralCount ? connectionOf(session) : html`<${Departed} session=${session.id} isListed=${session.watchCount !== null} />`, html`<div class="halves">${paths("Ephemeral znodes", ephemerals, session.ephemeralCount)}${paths("Watched znodes", watches, session.watchCount)}</div>`])}`;
}

/**
 * What the members remember of a session without a connection.
 * @param {{session: string, isListed: boolean}} props isListed: all members list their sessions
 */
function Departed({ session, isListed }) {
  /** @type {Loaded<[Api["Authors"], Api["Activity"]]>} */
  const loaded = useLoad([session], (signal) =>
    Promise.all([get("authors", { session }, signal), get("activity", {}, signal)]),
  );
  return whenLoaded(loaded, ([authors, activity]) => {
    const ended = activity.ended.find(({ id, api }) => id === session && api === "znodes");
    const client = authors.sessions[0]?.client ?? ended?.client;
    if (!ended && !isListed) {
      return notice("warning", "It is unknown whether this session lives", LISTING_CURE);
    }
    if (!ended && !client) {
      return notice(
        "",
        "No server reports a connection",
        "The session has probably ended. Search the audit logs for its id to find its user and address.",
      );
    }
    const values = {
      "Last address": code(client?.address),
      User: client?.user || NONE,
      Ended: time(ended?.timeMs ?? 0),
    };
    return [
      notice("", ended ? "The session has ended" : "No server reports a connection", ended?.reason),
      html`<div class="card padded">${facts(values)}</div>`,
    ];
  });
}

/** @param {Api["Client"]} session */
function connectionOf({ connection, user, tenant }) {
  if (!connection) {
    return notice(
      "",
      "No server reports a connection",
      "The session keeps its ephemeral znodes until it expires.",
    );
  }
  const values = {
    Login: known(user, nameOf),
    Tenant: known(tenant, code),
    Address: code(connection.address),
    Server: code(connection.server),
    "Connected since": time(connection.sinceMs),
    Timeout: duration(connection.timeoutMs),
    Requests: number(connection.requests),
    "Last operation": operationName(connection.lastOperation),
  };
  return html`<div class="card padded">${facts(values)}</div>`;
}

/** @param {string} title @param {string[]} shown @param {number | null} total */
function paths(title, shown, total) {
  if (total === null) {
    return html`<${Card} title=${title} aside=${known(total, number)}>${empty(LISTING_CURE)}<//>`;
  }
  const count = html`<small
    >${shown.length < total && `${number(shown.length)} of `}${number(total)}</small
  >`;
  return html`<${Card} title=${title} aside=${count}
    ><ul class="list">
      ${shown.map((path) => html`<li>${dataLink(path)}</li>`)}
    </ul>
    ${total === 0 && empty("None.")}<//
  >`;
}

import { render } from "preact";
import { useEffect, useErrorBoundary, useLayoutEffect, useState } from "preact/hooks";
import { get, takeTokenFromUrl } from "./lib/api.js";
import { setConsoleTime } from "./lib/clock.js";
import { html } from "./lib/html.js";
import { App, useLoad } from "./lib/load.js";
import { rangeParameters } from "./lib/range.js";
import { currentRoute, link } from "./lib/route.js";
import { Overview } from "./pages/overview.js";
import { badge, choices, empty } from "./parts/basics.js";
import { lazy } from "./parts/lazy.js";
import { LoginDialog, logOut } from "./parts/login.js";
import { Outage } from "./parts/outage.js";
import { Failure, whenLoaded } from "./parts/states.js";

const Traffic = lazy(async () => (await import("./pages/traffic.js")).Traffic);
const Data = lazy(async () => (await import("./pages/data/page.js")).Data);
const Coordination = lazy(async () => (await import("./pages/coordination.js")).Coordination);
const Clients = lazy(async () => (await import("./pages/clients.js")).Clients);
const History = lazy(async () => (await import("./pages/history.js")).History);
const Security = lazy(async () => (await import("./pages/security.js")).Security);
const PAGES = Object.entries({ Overview, Traffic, Data, Coordination, Clients, History, Security });
const TITLES = Object.fromEntries(PAGES.map(([title]) => [title.toLowerCase(), title]));
const WITH_RANGE = ["overview", "traffic"];
const THEME = "conclave-theme";

/** @param {string} type @returns the number of such events so far; each renders again */
function useEvent(type) {
  const [count, setCount] = useState(0);
  useLayoutEffect(() => addEventListener(type, () => setCount((old) => old + 1)), []);
  return count;
}

/** @returns {[string, () => void]} the name of the other theme, and a switch to it */
function useTheme() {
  const [chosen, choose] = useState(localStorage.getItem(THEME));
  const isDark = chosen ? chosen === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  useLayoutEffect(() => {
    if (chosen) {
      document.documentElement.dataset.theme = chosen;
      localStorage.setItem(THEME, chosen);
    }
  }, [chosen]);
  return [isDark ? "Light" : "Dark", () => choose(isDark ? "light" : "dark")];
}

function Console() {
  useEvent("hashchange");
  useEvent("visibilitychange");
  useEvent("age");
  // As a key, this discards the state of all components.
  const logouts = useEvent("logout");
  /** @type {Loaded<Api["Info"]>} */
  const loaded = useLoad([], loadInfo, { version: useEvent("login") });
  const info = loaded.data;
  const [isPaused, setPaused] = useState(false);
  const [isLoggingIn, setLoggingIn] = useState(false);
  const [otherTheme, switchTheme] = useTheme();
  const { page, view } = currentRoute();
  const logIn = () => setLoggingIn(true);
  const users = info?.users.join(", ");
  useEffect(() => {
    document.title = [view.path, TITLES[page], "Conclave"].filter(Boolean).join(" · ");
  });

  return html`<header class="top">
      <strong class="row" title=${info?.servers}
        ><img src="icon.svg" alt="" width="24" height="24" />Conclave</strong
      >
      ${choices("tabs", "Pages", TITLES, page, (id) => link(id, WITH_RANGE.includes(id) ? rangeParameters(view) : {}))}
      <div class="row">
        ${info?.readOnly && badge("Read-only")}
        <button
          class="quiet"
          title="Pause or resume live updates"
          onClick=${() => setPaused(!isPaused)}
        >
          <span class="dot ${isPaused ? "warning" : ""}" />${isPaused ? "Resume" : "Pause"}
        </button>
        <button class="quiet" title="Change the theme" onClick=${switchTheme}>${otherTheme}</button>
        <button onClick=${logIn}>${users || "Log in"}</button
        >${users && html`<button class="quiet" onClick=${logOut}>Log out</button>`}
      </div>
    </header>
    <${App.Provider} value=${{ info, logIn, isLive: !isPaused && !document.hidden }}
      ><main class="stack" key=${logouts}>
        <${Outage} page=${page}
          >${whenLoaded(loaded, () => html`<${Page} key=${page} page=${page} view=${view} />`)}<//
        >
      </main><//
    >
    ${isLoggingIn && html`<${LoginDialog} hasKeys=${info?.hasKeys ?? true} users=${info?.users} close=${() => setLoggingIn(false)} />`}`;
}

/** @param {{page: string, view: View}} props */
function Page({ page, view }) {
  const [error, retry] = useErrorBoundary(reportError);
  const [, Shown] = PAGES.find(([title]) => title === TITLES[page]) ?? [];
  if (error) {
    return html`<${Failure} error=${error} retry=${retry} />`;
  }
  return Shown
    ? html`<${Shown} view=${view} />`
    : empty("There is no such page. Choose one above.");
}

addEventListener("keydown", (event) => {
  const search = document.querySelector("[role=search] input");
  if (
    event.key === "/" &&
    search instanceof HTMLElement &&
    !document.activeElement?.matches("input, textarea, select")
  ) {
    event.preventDefault();
    search.focus();
  }
});
takeTokenFromUrl();
document.body.replaceChildren();
render(html`<${Console} />`, document.body);

async function loadInfo() {
  /** @type {Api["Info"]} */
  const info = await get("info");
  setConsoleTime(info.timeMs);
  return info;
}

import { queryString } from "./route.js";

/** @typedef {{query?: Query, body?: BodyInit, etag?: string | null, signal?: AbortSignal}} Options */

// Unlike a cookie, the token isn't sent to other ports of this host, or by other sites.
const LOGIN = `conclave-login:${location.pathname}`;
const TOKEN = `conclave-token:${location.pathname}`;

/** Moves the console's token out of the URL, so that a copied link doesn't reveal it. */
export function takeTokenFromUrl() {
  const token = new URLSearchParams(location.search).get("token");
  if (token) {
    sessionStorage.setItem(TOKEN, token);
    history.replaceState(null, "", location.pathname + location.hash);
  }
}

/** A failed request. */
export class Problem extends Error {
  /** @param {Partial<Api["Problem"]>} json */
  constructor(json) {
    super(json.detail);
    this.json = json;
  }
}

/** @param {unknown} error @param {...Api["Problem"]["code"]} codes */
export function hasCode(error, ...codes) {
  return error instanceof Problem && codes.some((code) => code === error.json.code);
}

/**
 * @param {string | null} token
 * @param {boolean} endsAccount whether the page must drop what it has loaded
 */
export function setLogin(token, endsAccount = !token) {
  if (token) {
    sessionStorage.setItem(LOGIN, token);
  } else {
    sessionStorage.removeItem(LOGIN);
  }
  if (endsAccount) {
    dispatchEvent(new Event("logout"));
  }
  dispatchEvent(new Event("login"));
}

/** @param {string} resource @param {string} path of a znode */
export function at(resource, path) {
  const names = path.split("/");
  // The browser would resolve these, and request another znode or resource.
  if (names[0] !== "" || names.some((name) => name === "." || name === "..")) {
    throw new Problem({
      title: "Invalid path",
      detail: "A path begins with / and has no name . or ..",
    });
  }
  return resource + names.map(encodeURIComponent).join("/");
}

/** @param {string} method @param {string} target @param {Options} options */
export async function request(method, target, { query = {}, body, etag, signal } = {}) {
  const headers = {
    "Conclave-Login": sessionStorage.getItem(LOGIN) ?? "anonymous",
    "Conclave-Token": sessionStorage.getItem(TOKEN) ?? "",
    ...(etag && { "If-Match": `"${etag}"` }),
  };
  const response = await fetch(`api/v1/${target}${queryString(query)}`, {
    method,
    headers,
    body,
    signal,
  }).catch(() => null);
  if (response?.ok) {
    return response;
  }
  if (response?.headers.get("Content-Type") !== "application/problem+json") {
    throw new Problem({
      code: "unavailable",
      title: "The console does not answer",
      detail: response
        ? `A proxy answered with the status ${response.status}.`
        : "Check that it is running, and your network.",
      outcome: method === "GET" ? "not-applied" : "unknown",
    });
  }
  const problem = new Problem(await response.json());
  if (problem.json.loginEnded && headers["Conclave-Login"] === sessionStorage.getItem(LOGIN)) {
    setLogin(null);
  }
  throw problem;
}

/**
 * @template T
 * @param {string} target
 * @param {Query} [query]
 * @param {AbortSignal} [signal]
 * @returns {Promise<T>}
 */
export async function get(target, query, signal) {
  return (await request("GET", target, { query, signal })).json();
}

/** @param {Blob} content @param {string} name */
export function download(content, name) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), {
    href,
    download: name.replace(/[^\p{L}\p{N}.-]+/gu, "_"),
  }).click();
  URL.revokeObjectURL(href);
}

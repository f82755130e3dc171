import { at, get, hasCode, request } from "../../lib/api.js";
import { bytesOf } from "../../lib/bytes.js";
import { number, size } from "../../lib/format.js";
import { code, leaseLink, sessionLink, time } from "../../parts/basics.js";

export const STORE_TITLES = { "": "Znodes", keys: "Keys of etcd" };
export const PAGE_ROWS = 100;

/** @param {View} view */
export function storeOf(view) {
  return view.store === "keys" ? keys : znodes;
}

/** @type {Store} */
export const znodes = {
  id: "",
  noun: "znode",
  root: "/",
  pollMs: 0,
  name: (path) => path.slice(path.lastIndexOf("/") + 1) || "/",
  child: (parent, name) => (parent === "/" ? "" : parent) + "/" + name,
  ancestors: (path) =>
    [...path.matchAll(/\/(?!$)/g)].map(({ index }) => path.slice(0, index) || "/"),
  mayHaveChildren: () => true,
  locate: (resource, path) => [
    at(
      {
        value: "znodes",
        all: "subtrees",
        export: "exports",
        import: "imports",
        search: "search",
        history: "history",
        undo: "undo",
        locks: "coordination",
      }[resource],
      path,
    ),
    {},
  ],

  async list(path, contains, after, signal) {
    /** @type {Api["Children"]} */
    const { children, offset, total, next } = await get(
      at("children", path),
      { contains, after, limit: PAGE_ROWS, order: "natural" },
      signal,
    );
    const rows = children.map(({ name, stat }) => ({
      path: znodes.child(path, name),
      isFolder: Boolean(stat?.numChildren),
      remark: remark(stat),
    }));
    return {
      rows,
      next,
      total,
      position: total
        ? `${number(offset + 1)}–${number(offset + rows.length)} of ${number(total)}`
        : "No match",
    };
  },

  async read(path, signal) {
    /** @type {Api["Znode"]} */
    const znode = await get(at("znodes", path), {}, signal);
    const { stat } = znode;
    const facts = {
      Modified: time(stat.mtimeMs),
      "Modified in zxid": code(stat.mzxid),
      Version: number(stat.version),
      Size: size(stat.dataLength),
      Created: time(stat.ctimeMs),
      "Created in zxid": code(stat.czxid),
      ...(stat.ephemeralOwner
        ? { "Ephemeral, of session": sessionLink(stat.ephemeralOwner) }
        : { Children: number(stat.numChildren) }),
    };
    return { value: { bytes: bytesOf(znode), etag: stat.mzxid }, facts };
  },
};

/** @param {Api["Stat"] | null} stat */
function remark(stat) {
  if (!stat) {
    return "no access";
  }
  if (stat.ephemeralOwner) {
    return "ephemeral";
  }
  return stat.numChildren ? number(stat.numChildren) : "";
}

/** @type {Store} keys have no tree; a prefix that ends with a slash is shown as a folder */
const keys = {
  id: "keys",
  noun: "key",
  root: "",
  pollMs: 2000,
  name: (path) => path.slice(keys.ancestors(path).at(-1)?.length) || "All keys",
  child: (parent, name) => parent + name,
  ancestors: (path) =>
    path
      ? ["", ...[...path.matchAll(/\/(?!$)/g)].map(({ index }) => path.slice(0, index + 1))]
      : [],
  mayHaveChildren: (path) => path === "" || path.endsWith("/"),

  locate(resource, path) {
    switch (resource) {
      case "value":
        return ["key", { key: path }];
      case "all":
        return ["keys", { prefix: path }];
      case "history":
      case "undo":
      case "locks":
        return [`keys/${resource}`, { key: path, recursive: keys.mayHaveChildren(path) }];
      default:
        return [`keys/${resource}`, { prefix: path }];
    }
  },

  async list(path, start, after, signal) {
    /** @type {Api["KeyNames"]} */
    const { names, count, next } = await get(
      "keys",
      { prefix: path + start, after, limit: PAGE_ROWS, order: "natural" },
      signal,
    );
    const rows = names
      .filter((name) => start + name)
      .map((name) => ({ path: path + start + name, isFolder: name.endsWith("/"), remark: "" }));
    return { rows, next, total: count, position: `${number(count)} in all` };
  },

  async read(path, signal) {
    if (!keys.mayHaveChildren(path)) {
      return readKey(path, signal);
    }
    const facts = { "Keys with this prefix": number(await countAll(keys, path)) };
    // A folder's name may be a key, too.
    const own = path
      ? await readKey(path, signal).catch((error) =>
          hasCode(error, "not-found", "forbidden") ? null : Promise.reject(error),
        )
      : null;
    return { value: own?.value, facts: { ...facts, ...own?.facts } };
  },
};

/** @param {string} key @param {AbortSignal} signal */
async function readKey(key, signal) {
  /** @type {Api["Key"]} */
  const found = await get("key", { key }, signal);
  const bytes = bytesOf(found);
  const facts = {
    "Modified in revision": found.modRevision,
    "Created in revision": found.createRevision,
    Version: number(found.version),
    Size: size(bytes.length),
    ...(found.lease && { Lease: leaseLink(found.lease) }),
  };
  return { value: { bytes, etag: found.modRevision }, facts };
}

/** @param {Store} store @param {string} path @returns {Promise<number>} */
export async function countAll(store, path) {
  return store.mayHaveChildren(path)
    ? /** @type {Api["Count"]} */ (await get(...store.locate("all", path))).count
    : 1;
}

/**
 * @param {string} method
 * @param {[string, Query]} location from {@link Store.locate}
 * @param {import("../../lib/api.js").Options} options
 */
export function send(method, [target, query], options = {}) {
  return request(method, target, { ...options, query: { ...query, ...options.query } });
}

import { at, get } from "../../lib/api.js";

/** @typedef {Api["Coordination"] & {isSearching?: boolean}} Found */

export const MOST_RECIPES = 100;

/**
 * Follows the pages of a search until it has found enough.
 * @param {[string, Query]} location
 * @param {AbortSignal} signal
 * @param {(partial: Found) => void} [show]
 * @returns {Promise<Found>}
 */
export async function search([target, query], signal, show) {
  /** @type {Map<string, Api["Recipe"]>} */
  const byPath = new Map();
  let after = query.after;
  /** @type {Found} */
  let page;
  do {
    page = await get(target, { ...query, after }, signal);
    for (const recipe of page.recipes) {
      const known = byPath.get(recipe.path);
      // Unlike a search of the tree, a search of keys repeats a whole recipe.
      byPath.set(
        recipe.path,
        known && query.search ? { ...known, total: known.total + recipe.total } : recipe,
      );
    }
    after = page.next;
    show?.({ recipes: [...byPath.values()], next: page.next, isSearching: true });
  } while (after && byPath.size < MOST_RECIPES);
  return { recipes: [...byPath.values()], next: page.next };
}

/**
 * Returns the locks, elections and members that lose a znode or key if a subtree is deleted.
 * @param {Store} store
 * @param {string} path
 * @param {AbortSignal} signal
 */
export async function inUse(store, path, signal) {
  const location = store.locate("locks", path);
  /** @type {Found} */
  let found = store.id ? await search(location, signal) : await get(...location, signal);
  if (found.isListed === false) {
    found = await search([at("coordination", path), { search: true }], signal);
  }
  return found.recipes.filter(({ kind }) => kind !== "queue");
}

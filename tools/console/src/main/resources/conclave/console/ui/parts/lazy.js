import { html } from "../lib/html.js";
import { useLoad } from "../lib/load.js";
import { whenLoaded } from "./states.js";

/**
 * Returns a component whose modules are loaded when it is first shown, not with the first page.
 * @param {() => Promise<unknown>} load resolves to the real component
 */
export function lazy(load) {
  /** @type {unknown} */
  let known;
  return (/** @type {object} */ props) => {
    const loaded = useLoad([], async () => (known ??= await load()));
    return whenLoaded({ ...loaded, data: known }, (Shown) => html`<${Shown} ...${props} />`);
  };
}

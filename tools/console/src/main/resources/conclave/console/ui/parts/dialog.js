import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { html } from "../lib/html.js";
import { submitted } from "../lib/route.js";
import { Failure } from "./states.js";

/**
 * A modal form. It closes when `submit` succeeds, and shows the failure otherwise.
 * @param {object} props
 * @param {string} props.title
 * @param {string} props.action the label of its button
 * @param {(fields: Record<string, string>) => Promise<unknown>} props.submit
 * @param {() => void} props.close
 * @param {boolean} [props.isDestructive]
 * @param {boolean} [props.disabled]
 * @param {boolean} [props.staysOpen] whether it stays open after `submit`, to show the result
 * @param {string} [props.cancel] the label of the button that closes it
 * @param {Content} props.children
 */
export function Dialog({ title, action, submit, close, isDestructive, disabled, ...rest }) {
  const { staysOpen, cancel = "Cancel", children } = rest;
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const [state, setState] = useState(/** @type {{isBusy?: boolean, error?: unknown}} */ ({}));
  useLayoutEffect(() => dialog.current?.showModal(), []);

  /** @param {SubmitEvent} event */
  async function onSubmit(event) {
    setState({ isBusy: true });
    try {
      await submit(submitted(event));
      if (staysOpen) {
        setState({});
      } else {
        dialog.current?.close();
      }
    } catch (error) {
      setState({ error });
    }
  }

  /** A request that was sent can't be stopped. @param {Event} event */
  const stayIfBusy = (event) => state.isBusy && event.preventDefault();

  return html`<dialog
    ref=${dialog}
    aria-label=${title}
    closedby=${state.isBusy ? "none" : "closerequest"}
    oncancel=${stayIfBusy}
    onclose=${close}
  >
    <form class="stack" onSubmit=${onSubmit}>
      <h2>${title}</h2>
      ${children}<${Failure} error=${state.error} />
      <footer class="row">
        ${!state.isBusy && html`<button type="button" onClick=${() => dialog.current?.close()}>${cancel}</button>`}<button
          class="primary ${isDestructive ? "critical" : ""}"
          disabled=${disabled || state.isBusy}
        >
          ${state.isBusy ? "Working…" : action}
        </button>
      </footer>
    </form>
  </dialog>`;
}

/** @param {Content} label @param {Content} control @param {string} [hint] */
export const field = (label, control, hint) =>
  html`<label class="field"
    ><span>${label}</span>${control}${hint && html`<small>${hint}</small>`}</label
  >`;

/** @param {Record<string, string>} titles by value */
export const options = (titles) =>
  Object.entries(titles).map(([value, title]) => html`<option value=${value}>${title}</option>`);

/** @param {(value: string) => void} use */
export const withValue = (use) => (/** @type {{target: HTMLInputElement}} */ event) =>
  use(event.target.value);

import { get } from "../lib/api.js";
import { useLoad } from "../lib/load.js";
import { notice } from "./states.js";

/** Warns if a limit for these logins applies to the console. @param {{logins: string[]}} props */
export function OwnLimitWarning({ logins }) {
  /** @type {Loaded<Api["ConsoleMatch"]>} */
  const match = useLoad(logins, (signal) => get("console-match", { login: logins }, signal));
  return (
    (match.data?.isConsole || logins.includes("default")) &&
    notice(
      "warning",
      "The console is among these clients",
      "A low limit slows its pages and its HTTP API, too. You can still remove the limit here.",
    )
  );
}

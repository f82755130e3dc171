export const NONE = "–";

/** @param {number | null | undefined} value */
export function number(value) {
  return (
    value?.toLocaleString("en-US", {
      maximumFractionDigits: value < 10 ? 2 : value < 100 ? 1 : 0,
    }) ?? NONE
  );
}

/** @param {number} count @param {string} noun */
export function counted(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
}

/** @param {number} bytes */
export function size(bytes) {
  const power = Math.min(3, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${number(power ? bytes / 1000 ** power : Math.round(bytes))} ${["B", "kB", "MB", "GB"][power]}`;
}

/** @param {number} ms */
export function duration(ms) {
  /** @type {[string, number][]} */
  const units = [
    ["d", 86_400_000],
    ["h", 3_600_000],
    ["min", 60_000],
  ];
  const [name, unitMs] = units.find(([, length]) => ms >= 2 * length) ?? ["s", 1000];
  return `${Math.max(0, Math.floor(ms / unitMs))} ${name}`;
}

/** @param {number} ms @returns the local time, in Sweden's format because that is ISO 8601 */
export function dateTime(ms) {
  return new Date(ms).toLocaleString("sv-SE");
}

/** @param {number} ms */
export function clock(ms) {
  return dateTime(ms).split(" ")[1];
}

/** @param {number} sinceMs @param {number} untilMs @returns both times, with dates unless they are today's */
export function period(sinceMs, untilMs) {
  const today = dateTime(Date.now()).split(" ")[0];
  const ends = [sinceMs, untilMs].map((ms) => dateTime(ms).replace(`${today} `, ""));
  return [...new Set(ends)].join(" – ");
}

/** @param {string} name @returns a name that is percent-encoded, as Dubbo's are, decoded; or null */
export function decodedName(name) {
  try {
    return name.includes("%") ? decodeURIComponent(name) : null;
  } catch {
    return null;
  }
}

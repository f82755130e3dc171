import { diff } from "./diff.js";

export const LINE_END = /\r\n|\r|\n/g;
const BYTES_PER_LINE = 16;
const BYTE_ORDER_MARK = "\ufeff";
const DEEPEST_INDENT = 32;

/** @param {{data?: string | null, dataBase64?: string} | null} json @returns {Uint8Array<ArrayBuffer>} */
export function bytesOf(json) {
  return json?.dataBase64
    ? Uint8Array.from(atob(json.dataBase64), (char) => char.charCodeAt(0))
    : new TextEncoder().encode(json?.data ?? "");
}

/** @param {Uint8Array<ArrayBuffer>} bytes @returns null unless the bytes are text in UTF-8 */
export function textOf(bytes) {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
    return /[^\P{Cc}\t\r\n]/u.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** @param {string} text @returns the text without what an editor would show wrongly or change */
export function forEditor(text) {
  return text.slice(Number(text.startsWith(BYTE_ORDER_MARK))).replace(LINE_END, "\n");
}

/**
 * The reverse of {@link forEditor}: restores the byte-order mark, and the end of each line.
 * @param {string} edited
 * @param {string} original
 */
export function fromEditor(edited, original) {
  const ends = original.match(LINE_END) ?? [];
  const parts = [original.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : ""];
  let next = 0;
  let replaced = 0;
  for (const { sign, text } of diff(forEditor(original).split("\n"), edited.split(LINE_END))) {
    if (sign === "-") {
      next++;
    } else {
      replaced = sign === " " ? next++ : Math.min(replaced, next - 1);
      parts.push(text, ends[replaced++] ?? ends[0] ?? "\n");
    }
  }
  return parts.slice(0, -1).join("");
}

/** @param {Uint8Array<ArrayBuffer>} bytes @param {boolean} annotated with offsets and characters */
export function toHex(bytes, annotated = false) {
  const lines = [];
  for (let offset = 0; offset < bytes.length; offset += BYTES_PER_LINE) {
    const line = [...bytes.subarray(offset, offset + BYTES_PER_LINE)];
    const hex = line.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const chars = String.fromCharCode(...line).replace(/[^ -~]/g, ".");
    lines.push(
      annotated
        ? `${offset.toString(16).padStart(6, "0")}  ${hex.padEnd(3 * BYTES_PER_LINE)} ${chars}`
        : hex,
    );
  }
  return lines.join("\n");
}

/** @param {string} text @returns null unless the text consists of pairs of hexadecimal digits */
export function fromHex(text) {
  const pairs = /[\da-f]{2}/gi;
  return text.replace(pairs, "").trim()
    ? null
    : Uint8Array.from(text.match(pairs) ?? [], (pair) => parseInt(pair, 16));
}

/** @param {string} text */
export function isJson(text) {
  try {
    return typeof JSON.parse(text) === "object";
  } catch {
    return false;
  }
}

/** @param {string} json is indented by its tokens, since parsing would round its numbers */
export function indentJson(json) {
  let depth = 0;
  const newLine = () => "\n" + "  ".repeat(Math.min(depth, DEEPEST_INDENT));
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case "{":
      case "[":
        depth++;
        return token + newLine();
      case "}":
      case "]":
        depth--;
        return newLine() + token;
      case ",":
        return token + newLine();
      case ":":
        return ": ";
      default:
        return token.trim();
    }
  });
}

/** @param {string} name @param {string} text */
export function guessFormat(name, text) {
  if (isJson(text)) {
    return "json";
  }
  return /\.ya?ml$/.test(name) || /^(---|[\w.-]+:(\s|$))/m.test(text) ? "yaml" : "text";
}

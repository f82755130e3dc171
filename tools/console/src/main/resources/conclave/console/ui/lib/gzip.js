/** A small value can unpack to gigabytes. */
export const MOST_UNPACKED_BYTES = 16_000_000;

/** @param {Uint8Array<ArrayBuffer>} bytes */
export function isGzip(bytes) {
  return bytes[0] === 0x1f && bytes[1] === 0x8b && bytes[2] === 8;
}

/** @param {Uint8Array<ArrayBuffer>} bytes @returns null if they are damaged, or unpack to too many */
export async function unpack(bytes) {
  const reader = new Blob([bytes])
    .stream()
    .pipeThrough(new DecompressionStream("gzip"))
    .getReader();
  const parts = [];
  let length = 0;
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      length += part.value.length;
      if (length > MOST_UNPACKED_BYTES) {
        await reader.cancel();
        return null;
      }
      parts.push(part.value);
    }
  } catch {
    return null;
  }
  return new Uint8Array(await new Blob(parts).arrayBuffer());
}

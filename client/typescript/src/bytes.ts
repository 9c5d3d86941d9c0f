// Byte arrays, and their text encodings in the API's JSON.

/** An integer from the API. Values that a double would round are strings of digits. */
export type Integer = number | string;

/** Thrown for a malformed string or value. */
export class FormError extends Error {}

/** Parses JSON without rounding. Integers of 16 or more digits become strings, which BigInt accepts like numbers. */
export function parseJSON<T>(text: string): T {
  const exact = text.replace(/"(?:[^"\\]|\\.)*"|-?\d{16,}(?![\d.eE])/g, (token) =>
    token[0] === '"' ? token : `"${token}"`,
  );
  return JSON.parse(exact) as T;
}

export function concat(...parts: Uint8Array[]): Uint8Array {
  const out = new Uint8Array(parts.reduce((n, p) => n + p.length, 0));
  let at = 0;
  for (const p of parts) {
    out.set(p, at);
    at += p.length;
  }
  return out;
}

export function equal(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((x, i) => x === b[i]);
}

export function toHex(b: Uint8Array): string {
  return "0x" + Array.from(b, (x) => x.toString(16).padStart(2, "0")).join("");
}

/** Decodes 0x-prefixed hex. If `size` is given, the result must have that many bytes. */
export function fromHex(text: string, size?: number): Uint8Array {
  if (
    typeof text !== "string" ||
    !/^0x([0-9a-fA-F]{2})*$/.test(text) ||
    (size !== undefined && text.length !== 2 + 2 * size)
  ) {
    throw new FormError(`want 0x and ${size === undefined ? "" : 2 * size + " "}hex digits`);
  }
  return Uint8Array.from({ length: text.length / 2 - 1 }, (_, i) => parseInt(text.slice(2 + 2 * i, 4 + 2 * i), 16));
}

export function toBase64(b: Uint8Array): string {
  let s = "";
  for (let i = 0; i < b.length; i += 0x8000) s += String.fromCharCode(...b.subarray(i, i + 0x8000));
  return btoa(s);
}

export function fromBase64(text: string): Uint8Array {
  let s: string;
  try {
    s = atob(text);
  } catch {
    throw new FormError("want base64");
  }
  return Uint8Array.from({ length: s.length }, (_, i) => s.charCodeAt(i));
}

/** Encodes a big-endian unsigned integer in `size` bytes. */
export function uint(value: Integer | bigint, size: number): Uint8Array {
  let v = BigInt(value);
  if (v < 0n || v >> BigInt(8 * size) !== 0n) throw new FormError(`${value} does not fit ${size} bytes`);
  const out = new Uint8Array(size);
  for (let i = size - 1; i >= 0; i--, v >>= 8n) out[i] = Number(v & 0xffn);
  return out;
}

export function toBigInt(b: Uint8Array): bigint {
  return b.length === 0 ? 0n : BigInt(toHex(b));
}

/** Writes TAG~base64url(value ‖ checksum), as Espresso's tagged-base64 does. */
export function tagged(tag: string, value: Uint8Array): string {
  const text = toBase64(concat(value, Uint8Array.of(checksum(tag, value))));
  return `${tag}~${text.replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "")}`;
}

/** Decodes a 32-byte hash from TAG~… or 0x-prefixed hex. */
export function fromTagged(tag: string, text: string): Uint8Array {
  if (typeof text === "string" && text.startsWith("0x")) return fromHex(text, 32);
  const [found, body] = String(text).split("~");
  const b = fromBase64((body ?? "").replaceAll("-", "+").replaceAll("_", "/"));
  const value = b.subarray(0, -1);
  if (found !== tag || value.length !== 32 || checksum(tag, value) !== b[32])
    throw new FormError(`want ${tag}~… of 32 bytes, got ${text}`);
  return value;
}

// The checksum is the CRC-8 (polynomial 7) of the tag and the value, XORed with the value's length.
function checksum(tag: string, value: Uint8Array): number {
  let crc = 0;
  for (const b of concat(new TextEncoder().encode(tag), value)) {
    crc ^= b;
    for (let i = 0; i < 8; i++) crc = (crc & 0x80 ? (crc << 1) ^ 7 : crc << 1) & 0xff;
  }
  return crc ^ (value.length & 0xff);
}

/** Parses the canonical binary encoding (core/types/codec.go). */
export class Reader {
  private at = 0;
  constructor(private readonly b: Uint8Array) {}

  take(n: number): Uint8Array {
    if (n > this.b.length - this.at) throw new FormError(`want ${n} bytes, have ${this.b.length - this.at}`);
    this.at += n;
    return this.b.subarray(this.at - n, this.at);
  }

  u8(): number {
    return this.take(1)[0]!;
  }

  u32(): number {
    return Number(toBigInt(this.take(4)));
  }

  var(): Uint8Array {
    return this.take(this.u32());
  }

  rest(): Uint8Array {
    return this.take(this.b.length - this.at);
  }

  finish(): void {
    if (this.at !== this.b.length) throw new FormError(`${this.b.length - this.at} bytes too many`);
  }
}

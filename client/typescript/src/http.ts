// Sends requests to URLs that may have credentials in their user info, path or query, and keeps those out of errors.
import { FormError, toBase64 } from "./bytes.js";

function parse(url: string): URL | undefined {
  try {
    const u = new URL(url);
    return ["http:", "https:"].includes(u.protocol) ? u : undefined;
  } catch {
    return undefined; // the error would quote the URL
  }
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

// If a password has an unescaped /, ? or #, the parser takes the text before that character for the host and the port.
const isAmbiguous = (u: URL) => (u.pathname + u.search + u.hash).includes("@");

const login = (u: URL) => toBase64(new TextEncoder().encode(`${decode(u.username)}:${decode(u.password)}`));

/** Returns a node's base URL, which may be written with or without /v0. */
export function nodeBase(url: string): string {
  const u = parse(url);
  if (!u) throw new TypeError("invalid node URL: want http://host:port or https://host");
  u.pathname = u.pathname.replace(/\/(v0\/?)?$/, "");
  return u.href;
}

/** Returns the parts of a URL that are safe to print, which are the scheme and the host. */
export function redact(url: string): string {
  const u = parse(url);
  if (!u) return "(unreadable URL)";
  if (isAmbiguous(u)) return "(URL that needs percent-encoding)";
  return u.origin + (u.href === `${u.origin}/` ? "" : "/…");
}

/** Removes a URL's credentials from text that a library or a server wrote. Very short parts occur in ordinary text. */
export function scrub(text: string, url: string): string {
  const u = parse(url);
  const values = u?.search.slice(1).split("&").map((p) => p.slice(p.indexOf("=") + 1)) ?? [];
  const parts = u ? [u.username, u.password, login(u), ...u.pathname.split("/"), ...values] : [url];
  return parts
    .flatMap((part) => [part, decode(part)])
    .filter((part) => part.length >= 4)
    .concat(u && isAmbiguous(u) ? [u.hostname, u.port].filter(Boolean) : [])
    .sort((a, b) => b.length - a.length)
    .reduce((out, part) => out.replaceAll(part, "…"), text);
}

/** Requests a path below a URL. It sends the user info as a header, because fetch rejects URLs that have one. */
export async function send(fetcher: typeof fetch, url: string, path: string, init: RequestInit): Promise<Response> {
  const u = parse(url);
  let target = url + path;
  if (u) {
    const [route, query] = path.split(/\?(.*)/);
    const search = [u.search.slice(1), query].filter(Boolean).join("&");
    target = u.origin + (route ? u.pathname.replace(/\/$/, "") + route : u.pathname) + (search && `?${search}`);
    if (u.username || u.password) init = { ...init, headers: { ...init.headers, authorization: `Basic ${login(u)}` } };
  }
  try {
    return await fetcher(target, init);
  } catch (err) {
    const text = err instanceof Error && err.cause ? `${err}: ${err.cause}` : String(err);
    const safe = scrub(text, url);
    throw safe === text ? err : new TypeError(safe);
  }
}

/** How much of a large body must be transferred within each timeout. */
export const progressBytes = 512 << 10;

/** Reads a body of at most `limit` bytes, and calls `progress` after each `progressBytes`. */
export async function readBody(response: Response, limit: number, progress: () => void): Promise<Uint8Array> {
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  const reader = response.body?.getReader();
  for (let size = 0, chunk; (chunk = (await reader?.read())?.value); size += chunk.length) {
    if (size + chunk.length > limit) throw new FormError(`the response is longer than ${limit} bytes`);
    if ((size % progressBytes) + chunk.length >= progressBytes) progress();
    chunks.push(chunk);
  }
  return new Uint8Array(await new Blob(chunks).arrayBuffer());
}

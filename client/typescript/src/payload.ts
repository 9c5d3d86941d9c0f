// Namespace tables, the assignment of shards to operators, and namespace proofs (docs/internals/tiramisu.md). The
// erasure code is systematic, so verifying a namespace proof does not require decoding.
import { sha256 } from "@noble/hashes/sha2";
import { concat, equal, FormError, fromTagged, Reader, uint, type Integer } from "./bytes.js";
import type { Code } from "./code.js";
import { chunkSize, hash, join, leavesOf } from "./tree.js";
import type { Header, Namespace } from "./types.js";

const maxPayload = 128 << 20;
const empty = sha256(new TextEncoder().encode("espresso/tiramisu/empty/v1"));

/** An epoch's erasure code. Operator i holds the shards from first[i] up to, but not including, first[i + 1]. */
export interface Shares extends Code {
  first: number[];
}

/** Derives the erasure code and the shard assignment from a committee's weights. */
export function sharesOf(weights: bigint[]): Shares {
  const count = weights.length;
  const total = weights.reduce((a, b) => a + b, 0n);
  const m =
    count <= 28 ? 8 * count : count <= 48 ? 257 - count : Math.min(8 * count, Math.floor(((32768 - count) * 3) / 2));
  const first = [0];
  for (const w of weights) first.push(first.at(-1)! + Number((BigInt(m) * w + total - 1n) / total));
  return { k: Math.floor(m / 3) + 1, n: first.at(-1)!, first };
}

interface Row {
  id: bigint;
  start: number;
  end: number;
  count: number;
}

function rowsOf(table: Namespace[], size: number): Row[] {
  let end = 0;
  const rows = table.map((row, i) => {
    const out = { id: BigInt(row.id), start: end, end: Number(row.end), count: Number(row.num_transactions) };
    if (
      (i > 0 && out.id <= BigInt(table[i - 1]!.id)) ||
      out.end <= end ||
      out.count < 1 ||
      4 * out.count > out.end - end
    ) {
      throw new FormError(`row ${i} of the namespace table is invalid`);
    }
    end = out.end;
    return out;
  });
  if (end !== size) throw new FormError("the namespace table does not end with the payload");
  return rows;
}

/** A header's payload commitment and size, together with the namespace table that the commitment covers. */
export class Claim {
  readonly size: number;
  readonly shard: number; // size of each shard in bytes
  private readonly rows: Row[];
  private readonly commitment: Uint8Array;

  constructor(
    header: { fields: Pick<Header["fields"], "payload_size" | "payload_commitment"> },
    table: Namespace[],
    readonly shares: Shares,
  ) {
    this.size = Number(header.fields.payload_size);
    this.shard = Math.ceil(Math.ceil(this.size / shares.k) / 64) * 64;
    this.commitment = fromTagged("HASH", header.fields.payload_commitment);
    if (!(this.size <= maxPayload) || (this.size === 0) !== equal(this.commitment, empty))
      throw new FormError("payload size and commitment are inconsistent");
    this.rows = rowsOf(table, this.size);
  }

  /** Reports whether this Merkle root over all shards matches the commitment. */
  has(root: Uint8Array): boolean {
    const { k, n } = this.shares;
    const table = hash(3, ...this.rows.map((r) => concat(uint(r.id, 8), uint(r.end, 4), uint(r.count, 4))));
    return equal(
      this.commitment,
      hash(2, Uint8Array.of(1, n <= 256 ? 1 : 2), uint(k, 4), uint(n, 4), uint(this.size, 8), table, root),
    );
  }

  /** Returns the namespace's transactions. Throws unless the proof shows that they are correct and complete. */
  open(namespace: Integer | bigint, proof: Uint8Array): { present: boolean; transactions: Uint8Array[] } {
    const row = this.rows.find((r) => r.id === BigInt(namespace));
    const p = decode(proof);
    if (p.present !== (row !== undefined))
      throw new FormError("the proof and the table disagree on whether the namespace is present");
    if (this.size === 0) return { present: false, transactions: [] };
    if (!this.has(p.present ? rootOver(this, row!, p) : p.root))
      throw new FormError("the proof does not lead to the payload commitment");
    return { present: p.present, transactions: p.present ? split(p.data, row!.count) : [] };
  }
}

type Proof =
  | { present: false; root: Uint8Array }
  | { present: true; data: Uint8Array; head: Uint8Array; tail: Uint8Array; path: Uint8Array[] };

function decode(b: Uint8Array): Proof {
  const r = new Reader(b);
  if (r.u8() !== 1) throw new FormError("unknown version of a namespace proof");
  const present = r.u8();
  if (present > 1) throw new FormError("bad namespace proof");
  const out: Proof = present
    ? { present: true, data: r.var(), head: r.var(), tail: r.var(), path: [] }
    : { present: false, root: r.take(32) };
  if (out.present) for (let n = r.u32(); n > 0; n--) out.path.push(r.take(32));
  r.finish();
  return out;
}

// Each transaction is prefixed with its length. Parsing stops at the first invalid length.
export function split(data: Uint8Array, count: number): Uint8Array[] {
  const out: Uint8Array[] = [];
  for (let at = 0; out.length < count && at + 4 <= data.length;) {
    const size = new DataView(data.buffer, data.byteOffset + at).getUint32(0);
    if (size > data.length - at - 4) break;
    out.push(data.slice(at + 4, at + 4 + size));
    at += 4 + size;
  }
  return out;
}

// Computes the root over all shards from the namespace's bytes, the rest of their first and last chunk, and the Merkle
// path.
function rootOver({ size, shard, shares }: Claim, row: Row, p: Extract<Proof, { present: true }>): Uint8Array {
  const first = Math.floor(row.start / shard);
  const last = Math.floor((row.end - 1) / shard);
  const lo = Math.floor((row.start % shard) / chunkSize);
  const hi = Math.floor(((row.end - 1) % shard) / chunkSize) + 1;
  const from = first * shard + lo * chunkSize;
  const covers = last * shard + Math.min(hi * chunkSize, shard);
  const to = Math.min(covers, size);
  if (p.data.length !== row.end - row.start || p.head.length !== row.start - from || p.tail.length !== to - row.end) {
    throw new FormError("the proof's parts do not have the lengths that the table requires");
  }
  const covered = concat(p.head, p.data, p.tail, new Uint8Array(covers - to)); // the last shard is padded with zeros
  const path = p.path[Symbol.iterator]();
  const next = () => {
    const { value, done } = path.next();
    if (done) throw new FormError("the proof's path is too short");
    return value;
  };
  const roots: Uint8Array[] = [];
  for (let i = first; i <= last; i++) {
    const begin = i === first ? 0 : i * shard - from;
    const leaves = leavesOf(covered.subarray(begin, (i + 1) * shard - from));
    roots.push(join(Math.ceil(shard / chunkSize), i === first ? lo : 0, leaves, next));
  }
  const root = join(shares.n, first, roots, next);
  if (!path.next().done) throw new FormError("the proof's path is too long");
  return root;
}

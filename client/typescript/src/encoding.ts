// Verification of complete payloads and of bad-encoding proofs (docs/internals/tiramisu.md, "Recover").
import { equal, FormError, Reader } from "./bytes.js";
import { complete } from "./code.js";
import type { Claim } from "./payload.js";
import { chunkSize, join, leavesOf, rootOf } from "./tree.js";

/**
 * The largest payload in bytes that this client encodes. That takes several seconds, and four times the size in memory.
 */
export const maxEncoded = 16 << 20;

/** Thrown if a payload is too large for this client to encode. Use `espresso client verify` for it. */
export class TooLargeError extends Error {
  constructor(size: number) {
    super(`a payload of ${size} bytes exceeds this client's limit of ${maxEncoded}: use espresso client verify`);
  }
}

/** Throws unless the payload encodes to the claim's commitment. */
export function checkPayload(claim: Claim, payload: Uint8Array): void {
  if (payload.length !== claim.size)
    throw new FormError(`payload has ${payload.length} bytes, but the header declares ${claim.size}`);
  const { shard, shares } = claim;
  const padded = new Uint8Array(shares.k * shard);
  padded.set(payload);
  if (
    !encodes(
      claim,
      Array.from({ length: shares.k }, (_, s) => padded.subarray(s * shard, (s + 1) * shard)),
    )
  ) {
    throw new FormError("the payload does not encode to its commitment");
  }
}

/**
 * Throws unless the proof shows that the payload was encoded incorrectly. The proof contains either k + 1 chunks of one
 * column that do not belong to one codeword, or k shards whose codeword has a different commitment.
 */
export function checkBadEncoding(claim: Claim, proof: Uint8Array): void {
  const r = new Reader(proof);
  if (claim.size === 0 || r.u8() !== 1) throw new FormError("unknown version of a bad-encoding proof");
  const form = r.u8();
  if (form !== 1 && form !== 2) throw new FormError(`bad-encoding proof of form ${form}`);
  const bad = form === 1 ? contradicts(claim, readColumn(claim, r)) : !encodes(claim, readShards(claim, r));
  if (!bad) throw new FormError("the proof does not show an incorrect encoding");
}

type Shards = (Uint8Array | undefined)[];

// Reports whether the codeword of these shards matches the commitment, and has only zeros after the payload.
function encodes(claim: Claim, some: Shards): boolean {
  if (claim.size > maxEncoded) throw new TooLargeError(claim.size);
  const shards = complete(claim.shares, some);
  const padding = shards
    .slice(0, claim.shares.k)
    .some((data, s) => data.subarray(Math.max(claim.size - s * claim.shard, 0)).some((b) => b !== 0));
  return !padding && claim.has(rootOf(shards.map((s) => rootOf(leavesOf(s)))));
}

function contradicts({ shares }: Claim, column: Shards): boolean {
  const there = [...column.keys()].filter((s) => column[s]);
  if (there.length !== shares.k + 1) throw new FormError(`${there.length} chunks, want ${shares.k + 1}`);
  const last = there.at(-1)!;
  return !equal(complete(shares, column)[last]!, column[last]!); // complete uses the first k chunks
}

// For each operator, the proof has its shards' chunks in this column, or the roots of shards that are not used.
function readColumn(claim: Claim, r: Reader): Shards {
  const at = r.u32();
  const chunks = Math.ceil(claim.shard / chunkSize);
  if (at >= chunks) throw new FormError(`column ${at} of ${chunks}`);
  const size = Math.min(chunkSize, claim.shard - at * chunkSize);
  const column: Shards = [];
  readOperators(
    claim,
    r,
    () => r.u32(),
    (s) => {
      if (r.u8() === 0) return r.take(32);
      const chunk = (column[s] = r.take(size));
      return join(chunks, at, leavesOf(chunk), () => r.take(32));
    },
  );
  return column;
}

// Reads complete shares, in the format in which operators store them.
function readShards(claim: Claim, r: Reader): Shards {
  const shards: Shards = [];
  const operator = () => {
    if (r.u8() !== 1) throw new FormError("unknown version of a share");
    return r.u32();
  };
  readOperators(claim, r, operator, (s) => rootOf(leavesOf((shards[s] = r.take(claim.shard)))));
  return shards;
}

// Reads the operators' parts in index order. Each has a Merkle path from the operator's shard roots to the commitment.
function readOperators(claim: Claim, r: Reader, operator: () => number, root: (shard: number) => Uint8Array): void {
  const { first, n } = claim.shares;
  for (let left = r.u32(), least = 0; left > 0; left--) {
    const i = operator();
    const [from, to] = [first[i], first[i + 1]];
    if (i < least || from === undefined || to === undefined)
      throw new FormError(`operator ${i} in a bad-encoding proof`);
    least = i + 1;
    const roots = Array.from({ length: to - from }, (_, j) => root(from + j));
    if (!claim.has(join(n, from, roots, () => r.take(32))))
      throw new FormError(`the part of operator ${i} does not match the commitment`);
  }
  r.finish();
}

// The formats of blobs and of their references (docs/internals/blobs.md).
import { sha256 } from "@noble/hashes/sha2";
import { digest, keccak, type Domain } from "./block.js";
import { concat, equal, FormError, Reader, toBigInt, toHex, uint, type Integer } from "./bytes.js";
import type { Committee } from "./committee.js";
import { checkBadEncoding, checkPayload } from "./encoding.js";
import { isCiphertext } from "./encrypted.js";
import { Claim, sharesOf, split } from "./payload.js";
import { chunkSize } from "./tree.js";
import { membersOf } from "./verifier.js";

/** The size of the largest blob in bytes. A node can have a lower limit. */
export const maxBlob = 16 << 20;

/** The maximum number of consecutive heights at which a reference is valid. */
export const referenceWindow = 512;

const maxTransactions = 1 << 18;
const maxOperators = 16_384;
const text = (s: string) => new TextEncoder().encode(s);
const magic = concat(Uint8Array.of(0xff), text("espresso/blob\x00\x01"));
const receiptType =
  "BlobReceipt(uint64 epoch,uint64 from,uint64 namespace,bytes32 commitment,uint32 size,uint32 count)";
const referenceSize = (operators: number) => 8192 + 8 * operators;
const startsWith = (b: Uint8Array, prefix: Uint8Array) => equal(b.subarray(0, prefix.length), prefix);

export const combinationError = () => new TypeError("blobs cannot be combined with encryption or fair ordering");

/** A decoded reference. An epoch or a height that a number cannot hold is rounded, and is never valid. */
export interface Reference {
  epoch: number;
  from: number;
  namespace: bigint;
  commitment: Uint8Array;
  size: number;
  count: number;
  signature: Uint8Array;
  signers: number[];
  length: number; // of the encoded reference
}

/** Reports whether a transaction starts like a reference. Readers of blobs never deliver such a transaction. */
export const isReference = (tx: Uint8Array) => startsWith(tx, magic);

/** Parses a reference without verifying it. Returns undefined if it is malformed. */
export function decodeReference(tx: Uint8Array): Reference | undefined {
  if (!isReference(tx) || tx.length < referenceSize(1) || tx.length > referenceSize(maxOperators)) return undefined;
  const r = new Reader(tx.subarray(magic.length));
  const u64 = () => toBigInt(r.take(8));
  const ref = {
    epoch: Number(u64()),
    from: Number(u64()),
    namespace: u64(),
    commitment: r.take(32),
    size: r.u32(),
    count: r.u32(),
    signature: r.take(64),
    signers: membersOf(r.take(maxOperators / 8)),
    length: tx.length,
  };
  const fits = ref.size <= maxBlob && ref.count > 0 && ref.count <= maxTransactions && 4 * ref.count <= ref.size;
  return fits && r.rest().every((b) => b === 0) ? ref : undefined;
}

/** Reports whether a reference has the length and the quorum's signature that its epoch's table requires. */
export function isCertified(ref: Reference, domain: Domain, table: Committee): boolean {
  const words = [ref.epoch, ref.from, ref.namespace, toBigInt(ref.commitment), ref.size, ref.count];
  const statement = keccak(keccak(text(receiptType)), ...words.map((w) => uint(w, 32)));
  return (
    ref.length === referenceSize(table.weights.length) &&
    table.signed(ref.signers, table.quorum, digest(domain, statement), toHex(ref.signature))
  );
}

/** Returns the values against which a blob is verified. */
export function claimOf(ref: Reference, table: Committee): Claim {
  const fields = { payload_size: ref.size, payload_commitment: toHex(ref.commitment) };
  const row = { id: String(ref.namespace), end: ref.size, num_transactions: ref.count };
  return new Claim({ fields }, [row], sharesOf(table.weights));
}

/** Returns an upper bound on the length of a node's response for a blob. */
export const maxOpening = (claim: Claim) => claim.shares.n * (claim.shard + 2 * chunkSize);

/** Verifies a node's response, and returns the blob's transactions. A provably badly encoded blob has none. */
export function openBlob(claim: Claim, count: number, opening: Uint8Array): Uint8Array[] {
  const rest = opening.subarray(1);
  if (opening[0] === 1) {
    checkBadEncoding(claim, rest);
    return [];
  }
  if (opening[0] !== 0) throw new FormError("the response is neither a blob nor a bad-encoding proof");
  checkPayload(claim, rest);
  return split(rest, count);
}

/** Returns the blob that contains the transactions. Throws if they cannot be sent as a blob. */
export function packBlob(transactions: Uint8Array[]): Uint8Array<ArrayBuffer> {
  const size = transactions.reduce((sum, tx) => sum + 4 + tx.length, 0);
  if (size === 0 || size > maxBlob || transactions.length > maxTransactions)
    throw new RangeError(`a blob must have 1 to ${maxTransactions} transactions in at most ${maxBlob} bytes`);
  const fair = text("espresso/fairtx\x01");
  if (transactions.some((tx) => isCiphertext(tx) || startsWith(tx, fair))) throw combinationError();
  const out = new Uint8Array(size);
  let at = 0;
  for (const tx of transactions) {
    out.set(uint(tx.length, 4), at);
    out.set(tx, at + 4);
    at += 4 + tx.length;
  }
  return out;
}

/** Returns the hash that the holder of a reservation signs for a blob. */
export const submissionHash = (namespace: Integer | bigint, blob: Uint8Array) =>
  keccak(magic, uint(namespace, 32), sha256(blob));

// Tied transactions execute on partner rollups together or not at all (docs/markets/preconfer.md).

import { keccak_256 } from "@noble/hashes/sha3";
import { concat, FormError, fromHex, toHex, uint } from "./bytes.js";

type Hex = `0x${string}`;

/** The fields of a transaction that the other transactions of its tie rely on. The fees are not among them. */
export interface Leg {
  chainId: number | bigint;
  from: string;
  nonce: number | bigint;
  /** The gas limit. It must include 4,300 gas for the access list. */
  gas: number | bigint;
  /** Omit it to create a contract. */
  to?: string | null;
  value?: number | bigint;
  data?: string;
}

const tieAddress = "0x4500000000000000000000000000000000000002";

/**
 * Returns the access list that ties transactions together. Sign each one as an EIP-1559 transaction with this list,
 * and pass them to espresso_sendTiedTransactions in the same order. Only rollups that sell sequencing rights enforce a
 * tie.
 */
export function tieAccessList(legs: Leg[]): { address: Hex; storageKeys: Hex[] }[] {
  if (legs.length < 2 || new Set(legs.map((leg) => BigInt(leg.chainId))).size !== legs.length) {
    throw new FormError("a tie needs at least two transactions, each on a different chain");
  }
  const encoded = legs.map((leg) => {
    const to = leg.to == null ? new Uint8Array() : fromHex(leg.to, 20);
    const fields = [trimmed(leg.chainId), fromHex(leg.from, 20), trimmed(leg.nonce), trimmed(leg.gas), to];
    return rlpList([...fields, trimmed(leg.value ?? 0), fromHex(leg.data ?? "0x")].map(rlpBytes));
  });
  return [{ address: tieAddress, storageKeys: [toHex(keccak_256(rlpList(encoded))) as Hex] }];
}

/** Encodes a big-endian integer without leading zeros. */
function trimmed(value: number | bigint): Uint8Array {
  if (typeof value === "number" && !Number.isSafeInteger(value)) throw new FormError(`write ${value} as a bigint`);
  const b = uint(value, 32);
  const first = b.findIndex((x) => x !== 0);
  return b.subarray(first < 0 ? b.length : first);
}

function rlpBytes(b: Uint8Array): Uint8Array {
  return b.length === 1 && b[0]! < 0x80 ? b : withLength(0x80, b);
}

function rlpList(items: Uint8Array[]): Uint8Array {
  return withLength(0xc0, concat(...items));
}

function withLength(offset: number, b: Uint8Array): Uint8Array {
  if (b.length < 56) return concat(Uint8Array.of(offset + b.length), b);
  const length = trimmed(b.length);
  return concat(Uint8Array.of(offset + 55 + length.length), length, b);
}

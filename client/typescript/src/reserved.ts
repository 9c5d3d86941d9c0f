// The signed messages of reservations, as in the Go packages client/reserved and client/vouchers.
import { secp256k1 } from "@noble/curves/secp256k1";
import { keccak, separatorOf } from "./block.js";
import { concat, FormError, fromHex, toHex, uint } from "./bytes.js";
import type { Reservation, Voucher } from "./types.js";

/** A rate in kB per second that is held until a Unix second. */
export interface Term {
  rate: number;
  until: number;
}

/** An account's state at a seller, with checked numbers and lowercase addresses. */
export type Holding = ReturnType<typeof parseHolding>;

function natural(value: unknown): number {
  const n = Number(value);
  if (!Number.isSafeInteger(n) || n < 0) throw new FormError("invalid response: want a whole number");
  return n;
}

export const address = (text: string) => toHex(fromHex(text, 20));

export function parseHolding(r: Reservation) {
  return {
    chainID: natural(r.offer.chain_id),
    avs: address(r.offer.avs),
    operator: address(r.offer.operator),
    contract: address(r.offer.vouchers),
    millis: natural(r.offer.now_millis),
    price: natural(r.offer.price_per_mb_gwei),
    unsold: natural(r.offer.unsold_kb_per_second),
    rate: natural(r.kb_per_second),
    granted: natural(r.granted_kb_per_second),
    terms: (r.terms ?? []).map((t): Term => ({ rate: natural(t.kb_per_second), until: natural(t.until) })),
    received: natural(r.received_gwei),
    voucher: r.voucher,
    secret: r.secret ? fromHex(r.secret, 32) : undefined,
  };
}

/** Returns the rate that is granted or bought for a time in milliseconds. */
export const heldAt = (h: Holding, millis: number) =>
  h.terms.reduce((rate, t) => (t.until * 1000 > millis ? Math.max(rate, t.rate) : rate), h.granted);

/** Returns the price in gwei of the part of a term that the account does not hold yet. */
export function cost(h: Holding, want: Term): number {
  let from = Math.floor(h.millis / 1000);
  let kB = 0;
  for (const held of [...h.terms, { rate: 0, until: want.until }]) {
    const until = Math.max(from, Math.min(held.until, want.until));
    kB += Math.max(0, want.rate - Math.max(held.rate, h.granted)) * (until - from);
    from = until;
  }
  return Number((BigInt(kB) * BigInt(h.price) + 999n) / 1000n);
}

// Returns the EIP-712 digest of a message whose first field is the operator.
function digest(h: Holding, contract: string, type: string, ...fields: (number | bigint | string)[]): Uint8Array {
  const body = keccak(keccak(new TextEncoder().encode(type)), ...[h.operator, ...fields].map((f) => uint(f, 32)));
  return keccak(Uint8Array.of(0x19, 1), separatorOf({ chainID: h.chainID, avs: contract }), body);
}

const voucherDigest = (h: Holding, gwei: number) =>
  digest(h, h.contract, "Voucher(address payee,uint128 total)", BigInt(gwei) * 1_000_000_000n);

/** The account that pays for a reservation, and signs its submissions. */
export class Account {
  readonly address: string;
  readonly #key: Uint8Array; // Logging the object does not show it.

  constructor(key: string) {
    this.#key = fromHex(key, 32);
    this.address = toHex(keccak(secp256k1.getPublicKey(this.#key, false).subarray(1)).subarray(12));
  }

  private sign(hash: Uint8Array): Uint8Array {
    const signature = secp256k1.sign(hash, this.#key);
    return concat(signature.toCompactRawBytes(), Uint8Array.of(27 + signature.recovery));
  }

  voucher(h: Holding, gwei: number): Voucher {
    return { payee: h.operator, total_gwei: gwei, signature: toHex(this.sign(voucherDigest(h, gwei))) };
  }

  /** Reports whether the seller has a voucher of this account for the total that it reports. */
  hasSigned(h: Holding): boolean {
    if (!h.voucher) return false;
    const signature = fromHex(h.voucher.signature, 65).subarray(0, 64);
    return secp256k1.verify(signature, voucherDigest(h, h.received), secp256k1.getPublicKey(this.#key));
  }

  /** Returns the body of a purchase. */
  purchase(h: Holding, { rate, until }: Term, voucher?: Voucher): object {
    const type =
      "ReservationPurchase(address operator,uint64 kbPerSecond,uint64 until,uint64 totalGwei,uint64 signedMillis)";
    const signature = toHex(this.sign(digest(h, h.avs, type, rate, until, voucher?.total_gwei ?? 0, h.millis)));
    return { account: this.address, kb_per_second: rate, until, signed_millis: h.millis, voucher, signature };
  }

  /** Returns the HTTP header that charges one request to the reservation. */
  header(h: Holding, secret: Uint8Array, hash: Uint8Array, millis: number): Record<string, string> {
    const type = "ReservedSubmission(address operator,bytes32 hash,uint64 signedMillis)";
    const signature = this.sign(digest(h, h.avs, type, toHex(hash), millis));
    const tagged = concat(fromHex(this.address), hash, uint(millis, 8), signature);
    return { "espresso-reservation": `v1.${toHex(concat(tagged, keccak(secret, tagged))).slice(2)}` };
  }
}

// Tracks whether a seller orders the data that it is paid for, like client/reservation/delivery.go.
import { equal } from "./bytes.js";
import { isCiphertext } from "./encrypted.js";
import type { Header, TransactionState } from "./types.js";

/** A transaction must be final within this time, plus the time that it takes at the reserved rate. */
export const deliveryMs = 10_000;
const [lookupDelayMs, lookupWindowMs] = [3000, 120_000];
const [firstBackoffMs, maxBackoffMs] = [15_000, 4 * 3_600_000];
const maxFailures = 3;
const maxWitnesses = 5;

const fairTag = new TextEncoder().encode("espresso/fairtx\x01");
const [fairListBytes, decryptionBytes] = [2048, 2048];

/** Whether data is a submission for fair ordering, which cannot be looked up by its hash. */
export const isFair = (data: Uint8Array) => equal(data.subarray(0, fairTag.length), fairTag);

/** Estimates the bytes that a seller charges for a transaction, with the surcharges. */
export function chargedSize(data: Uint8Array): number {
  const inner = isFair(data) ? data.subarray(fairTag.length) : data;
  const size = isFair(data) ? 2 * (inner.length + fairListBytes) : data.length;
  return size + (isCiphertext(inner) ? decryptionBytes : 0);
}

/** Fetches a route of a node. */
export type Get = <T>(url: string, path: string) => Promise<T>;

/** A transaction that can be looked up by its name at these nodes. `dropped` is called with a seller that lost it. */
export interface Lookup {
  name: string;
  nodes: string[];
  dropped(seller: string): void;
}

/** Returns the time of a node's newest block, in Unix milliseconds. */
export async function newestBlockTime(get: Get, url: string): Promise<number> {
  const height = Number(await get<number>(url, "/v0/status/block-height"));
  return Number((await get<Header>(url, `/v0/availability/header/${height}`)).fields.timestamp_millis);
}

export class Delivery {
  private failures = 0; // At most one is counted per backoff, so a short outage counts once.
  private cause: unknown;
  private dropped = false; // whether accepted data was lost; only a final transaction then ends the failures
  private retryAt = 0;
  sample?: Lookup & { due: number };

  get standing() {
    const [failing, broken, waiting] = [this.failures > 0, this.failures >= maxFailures, Date.now() < this.retryAt];
    const message = "it does not deliver data within the rate, so payments are paused";
    return {
      failing,
      trialDue: failing && !waiting && !this.sample,
      unusable: broken && this.dropped,
      unpaid: broken && waiting,
      error: broken ? new Error(message, { cause: this.cause }) : undefined,
    };
  }

  failed(cause: unknown): void {
    this.cause = cause;
    if (Date.now() < this.retryAt) return;
    this.retryAt = Date.now() + Math.min(firstBackoffMs * 2 ** this.failures++, maxBackoffMs);
  }

  /** Records that the seller has accepted data, or that its data is final. */
  succeeded(final: boolean): void {
    if (final || !this.dropped) [this.failures, this.dropped, this.retryAt] = [0, false, 0];
  }

  /** Checks the sample if it is due. The majority decides, and a tie counts for the seller. */
  async lookUp(get: Get, seller: string, sellers: string[]): Promise<void> {
    const s = this.sample;
    if (!s || Date.now() < s.due + lookupDelayMs) return;
    const vote = async (url: string) => {
      const newest = await newestBlockTime(get, url);
      const { state } = await get<TransactionState>(url, `/v0/explorer/transaction/${s.name}`);
      return state === "decided" ? -1 : Number(newest >= s.due);
    };
    const witnesses = [...new Set([seller, ...sellers, ...s.nodes])].slice(0, maxWitnesses);
    const votes = await Promise.all(witnesses.map((url) => vote(url).catch(() => 0)));
    if (votes.reduce((a, b) => a + b) > 0) {
      this.dropped = true;
      this.failed(new Error("a transaction that it accepted did not become final in time"));
      s.dropped(seller);
    } else if (votes.includes(-1)) this.succeeded(true);
    else if (Date.now() < s.due + lookupWindowMs) return;
    this.sample = undefined;
  }
}

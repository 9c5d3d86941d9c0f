// The stored record of what was paid for reservations. It enforces the spending limit.
import { keccak } from "./block.js";
import { toHex } from "./bytes.js";
import { cost, type Account, type Holding, type Term } from "./reserved.js";
import type { PaymentStore } from "./store.js";
import type { Voucher } from "./types.js";

/** How far a seller's clock may differ from this machine's. It could otherwise end each term early. */
export const maxClockSkewMs = 60_000;

interface Payment extends Term {
  seller: string; // the hash of the URL, which may contain credentials
  operator: string;
  base: number; // A seller that reports a higher total has received the voucher.
}

interface Ledger {
  version: 1;
  scope: string; // the account and the contract
  totals: Record<string, number>; // the highest total that may have been signed for each operator
  terms: Payment[];
}

const idOf = (url: string) => toHex(keccak(new TextEncoder().encode(url)).subarray(0, 8));
const sum = (totals: Ledger["totals"]) => Object.values(totals).reduce((a, b) => a + b, 0);

// Returns the stored ledger, or `known` if the store is empty.
function parse(text: string | null | undefined, known: Ledger): Ledger {
  const ledger: Ledger = typeof text === "string" ? JSON.parse(text) : known;
  if (ledger.version !== 1 || ledger.scope !== known.scope || !Number.isSafeInteger(sum(ledger.totals)))
    throw new Error("the payment store is damaged, or belongs to another account, network or version");
  return ledger;
}

export class Payments {
  private queue: Promise<unknown> = Promise.resolve(); // Payments run one at a time, because they share the limit.

  private constructor(
    private readonly store: PaymentStore,
    private readonly limit: number,
    private ledger: Ledger,
  ) {}

  static async open(store: PaymentStore, limit: number, scope: string): Promise<Payments> {
    return new Payments(store, limit, parse(await store.load(), { version: 1, scope, totals: {}, terms: [] }));
  }

  get spent(): number {
    return sum(this.ledger.totals);
  }

  lastUntil(url: string): number {
    return this.ledger.terms.findLast((p) => p.seller === idOf(url))?.until ?? 0;
  }

  /** Stores a payment for the term, and then signs its voucher. */
  pay(account: Account, url: string, h: Holding, term: Term): Promise<Voucher> {
    const result = this.queue.then(async () => {
      const total = h.received + cost(h, term);
      let next: Ledger | undefined;
      await this.store.update((text) => {
        this.ledger = parse(text, this.ledger); // Another process may have paid.
        next = { ...this.ledger, totals: this.withTotal(account, h, total), terms: this.withTerm(idOf(url), h, term) };
        return JSON.stringify(next);
      });
      if (!next) throw new Error("the payment store did not apply the update");
      this.ledger = next;
      return account.voucher(h, total);
    });
    this.queue = result.catch(() => {});
    return result;
  }

  private withTotal(account: Account, h: Holding, total: number): Ledger["totals"] {
    const signed = this.ledger.totals[h.operator] ?? 0;
    if (h.received > signed && !account.hasSigned(h))
      throw new Error(`it reports a total of ${h.received} gwei without a voucher for it`);
    const totals = { ...this.ledger.totals, [h.operator]: Math.max(signed, total) };
    if (total > signed && sum(totals) > this.limit)
      throw new Error(`the spending limit is reached: the payments would total ${sum(totals)} gwei; raise limitGwei`);
    return totals;
  }

  // The new voucher replaces those that have not arrived, because vouchers are running totals.
  private withTerm(seller: string, h: Holding, term: Term): Payment[] {
    const replaced = (p: Payment) => p.seller === seller && p.operator === h.operator && p.base >= h.received;
    const kept = this.ledger.terms.filter((p) => p.until * 1000 >= Date.now() - maxClockSkewMs && !replaced(p));
    if (kept.some((p) => p.seller === seller && cost(h, term) > cost({ ...h, granted: 0, terms: [p] }, term)))
      throw new Error("it charges again for time that is already paid");
    return [...kept, { ...term, seller, operator: h.operator, base: h.received }];
  }
}

// Buys and renews a rate at operators, like the Go package client/reservation (docs/rollups/reservations.md).
import { randomBytes } from "@noble/hashes/utils";
import { toHex } from "./bytes.js";
import { NodeError, pause, requestJSON } from "./client.js";
import { Delivery, deliveryMs, newestBlockTime, type Get, type Lookup } from "./delivery.js";
import type { Deployment } from "./ethereum.js";
import { nodeBase, redact } from "./http.js";
import { maxClockSkewMs, Payments } from "./payments.js";
import { Account, address, cost, heldAt, parseHolding, type Holding, type Term } from "./reserved.js";
import type { PaymentStore } from "./store.js";
import type { Voucher } from "./types.js";

export interface ReservationSettings {
  operators: string[]; // the APIs of the sellers
  kbPerSecond: number; // the rate to hold at each seller
  termSeconds?: number; // how far ahead the rate is bought, from 10 to 3600; the default is 600
  key: string; // the account's private key, in 0x-prefixed hex
  maxPricePerMBGwei?: number; // required with limitGwei
  limitGwei?: number; // the most that is ever paid to all sellers together; without it, only free rates are used
  deployment: Deployment & { vouchers?: string };
  store?: PaymentStore; // required with limitGwei
  fetch?: typeof fetch;
}

export interface ReservationStatus {
  url: string; // without credentials
  kbPerSecond: number; // the rate that can be used now
  active: boolean; // whether that is at least the configured rate, and the seller delivers data
  error?: unknown; // why the reservation is not active, or could not be renewed
}

/** Sends data to one operator, with additional HTTP headers. */
export type ReservedRequest<T> = (url: string, headers: Record<string, string>) => Promise<T>;

const route = "/v0/reservations";
const pollMs = 5000;
const retryMs = 250;
const staleMs = 30_000; // A seller that has lost its peers still accepts data.
const burstMs = 1000; // A seller allows two seconds of the rate at once, so the estimate has a margin.
const overheadBytes = 128;
const rememberedHashes = 1024;

type Checked = Required<Omit<ReservationSettings, "key" | "store">>;

class Seller {
  private holding?: Holding; // the last response, unless the seller cannot be used
  private skew = 0; // the seller's clock minus this machine's
  private secret?: Uint8Array;
  private refreshing?: Promise<void>;
  error: unknown = new Error("it has not responded yet"); // the result of the last refresh
  readonly delivery = new Delivery();
  private readonly unconfirmed = new Delivery(); // counts each payment as a failure until the rate is provided
  private paidOn = ""; // the payee of the last voucher, and the total to which it added
  private drained = 0; // when the data that was sent so far will have passed at the reserved rate
  suspect = false; // whether a submission has failed since the last poll

  constructor(
    private readonly url: string,
    private readonly settings: Checked,
    private readonly account: Account,
    private readonly payments?: Payments,
  ) {}

  get rate(): number {
    const h = this.holding;
    return h && this.secret ? Math.min(h.rate, heldAt(h, Date.now() + this.skew)) : 0;
  }

  get exhausted(): boolean {
    return this.drained - Date.now() >= burstMs;
  }

  private takesMs(size: number): number {
    return (size + overheadBytes) / Math.max(this.rate, 1);
  }

  /** Whether a submission is safely within the rate, and within the rest of a term that is being renewed. */
  owes(size: number): boolean {
    return !this.error && !this.exhausted && this.takesMs(size) <= (this.settings.termSeconds * 1000) / 4;
  }

  status(): ReservationStatus {
    const undelivered = this.delivery.standing.error;
    if (undelivered) return { url: redact(this.url), kbPerSecond: 0, active: false, error: this.error ?? undelivered };
    const active = this.rate >= this.settings.kbPerSecond;
    const error = this.error ?? (active ? undefined : new Error(`it only provides ${this.rate} kB/s`));
    return { url: redact(this.url), kbPerSecond: this.rate, active, error };
  }

  refresh(): Promise<void> {
    this.suspect = false;
    return (this.refreshing ??= this.poll()
      .then((h) => this.renew(h).finally(() => this.lookUp()))
      .catch((err: unknown) => err)
      .then((err) => void ([this.error, this.refreshing] = [err, undefined])));
  }

  private lookUp(): Promise<void> {
    const { fetch, operators, termSeconds } = this.settings;
    const timeoutMs = Math.min(pollMs, termSeconds * 100); // The lookup must not delay the next renewal.
    return this.delivery.lookUp((url, path) => requestJSON({ fetch, timeoutMs }, url, path), this.url, operators);
  }

  private async poll(): Promise<Holding> {
    try {
      const get: Get = (_, path) => this.call(path);
      // A proxy may serve nothing but reservations and submissions.
      const newest = await newestBlockTime(get, this.url).catch(() => Infinity);
      const h = await this.request(`${route}/${this.account.address}`);
      if (h.millis - newest > staleMs) throw new Error("it has no block of the last 30 seconds");
      return h;
    } catch (err) {
      // An overloaded seller may still accept submissions.
      if (!(err instanceof NodeError && [429, 503].includes(err.status))) this.holding = undefined;
      if (err instanceof NodeError && err.status === 404)
        throw new Error("it sells no reservations; use the URL of an operator that does, not of a full node");
      throw err;
    }
  }

  private call<T>(path: string, init?: RequestInit): Promise<T> {
    return requestJSON<T>({ fetch: this.settings.fetch, timeoutMs: 10_000 }, this.url, path, init);
  }

  // Sends a poll or a purchase, and records the response if the seller's network and clock are right.
  private async request(path: string, purchase?: object): Promise<Holding> {
    const headers = this.header(randomBytes(32), 0); // It exempts the request from the limit for this IP address.
    const post = { method: "POST", headers: { ...headers, "content-type": "application/json" } };
    const h = parseHolding(await this.call(path, purchase ? { ...post, body: JSON.stringify(purchase) } : { headers }));
    const { chain_id, espresso_avs } = this.settings.deployment;
    if (h.chainID !== Number(chain_id) || h.avs !== address(espresso_avs))
      throw new Error("it belongs to another network");
    const skew = h.millis - Date.now();
    if (Math.abs(skew) > maxClockSkewMs) throw new Error("its clock differs from this machine's by more than a minute");
    [this.holding, this.skew, this.secret] = [h, skew, h.secret ?? this.secret];
    if (this.rate >= this.settings.kbPerSecond) this.unconfirmed.succeeded(true);
    return h;
  }

  private async renew(h: Holding): Promise<void> {
    const { kbPerSecond: rate, termSeconds } = this.settings;
    const due = h.millis + (termSeconds * 1000) / 2;
    try {
      if (heldAt(h, due) >= rate || this.delivery.standing.unpaid) return;
      // A retry keeps the end of the last attempt, because that request may still arrive.
      const last = this.payments?.lastUntil(this.url) ?? 0;
      const term = { rate, until: last * 1000 > due ? last : Math.floor(h.millis / 1000) + termSeconds };
      await this.request(route, this.account.purchase(h, term, await this.pay(h, term)));
    } finally {
      // An empty purchase fetches the secret for what the account already holds.
      if (!this.secret && h.rate > 0) await this.request(route, this.account.purchase(h, { rate: 0, until: 0 }));
    }
  }

  private async pay(h: Holding, term: Term): Promise<Voucher | undefined> {
    if (heldAt(h, h.millis) + h.unsold < term.rate) throw new Error("it does not have enough capacity for sale");
    if (cost(h, term) === 0) return undefined;
    if (!this.payments) throw new Error(`the rate is not free for ${this.account.address}, and limitGwei is not set`);
    if (h.price > this.settings.maxPricePerMBGwei)
      throw new Error(`its price of ${h.price} gwei per MB is above maxPricePerMBGwei`);
    if (h.contract !== address(this.settings.deployment.vouchers!))
      throw new Error("it does not accept vouchers of the deployment's contract");
    const base = `${h.operator} ${h.received}`; // A voucher with the same base only replaces the last one.
    if (base !== this.paidOn && this.unconfirmed.standing.unpaid) throw this.unconfirmed.standing.error;
    const voucher = await this.payments.pay(this.account, this.url, h, term);
    if (base !== this.paidOn) this.unconfirmed.failed(new Error("it did not provide the rate that it was paid for"));
    this.paidOn = base;
    return voucher;
  }

  // The number of the attempt makes a header differ from one that was signed in the same millisecond.
  private header(hash: Uint8Array, attempt: number): Record<string, string> {
    if (!this.holding || !this.secret) return {};
    return this.account.header(this.holding, this.secret, hash, Date.now() + this.skew + attempt);
  }

  /** Sends data, and records the outcome in `delivery`. */
  async submit<T>(hash: Uint8Array, size: number, request: ReservedRequest<T>, lookup?: Lookup): Promise<T> {
    const [owed, takes, backlog] = [this.owes(size), this.takesMs(size), Math.max(this.drained - Date.now(), 0)];
    if (backlog < 2 * burstMs) this.drained = Date.now() + backlog + takes;
    try {
      const out = await this.send(hash, request);
      this.delivery.succeeded(false);
      if (owed && lookup) this.delivery.sample ??= { ...lookup, due: Date.now() + deliveryMs + takes };
      return out;
    } catch (err) {
      if (owed && !(err instanceof NodeError && err.status === 413)) this.delivery.failed(err);
      throw err;
    }
  }

  private async send<T>(hash: Uint8Array, request: ReservedRequest<T>): Promise<T> {
    for (let attempt = 0; ; attempt++) {
      try {
        return await request(this.url, this.header(hash, attempt));
      } catch (err) {
        const reason = err instanceof NodeError ? err.reason : "";
        if (attempt < 2 && ["reservation_replayed", "reservation_expired"].includes(reason)) continue;
        if (["reservation_invalid", "reservation_unknown"].includes(reason)) this.secret = undefined;
        this.suspect = true;
        throw err;
      }
    }
  }
}

function inRange(name: string, value: number, least: number, most = Number.MAX_SAFE_INTEGER): number {
  if (!Number.isInteger(value) || value < least || value > most)
    throw new TypeError(`${name} must be a whole number from ${least} to ${most}`);
  return value;
}

/** The reservations of one account. Pass it to a Client as the option `reservation`. */
export class Reservation {
  private order: Seller[]; // A seller that has failed is last.
  private readonly sentTo = new Map<string, Seller>();

  private constructor(
    private readonly sellers: Seller[],
    private readonly intervalMs: number,
    private readonly payments?: Payments,
  ) {
    this.order = sellers;
  }

  /** Checks the settings and loads the store. It makes no request, so call `refresh` or `run` next. */
  static async open(s: ReservationSettings): Promise<Reservation> {
    const settings: Checked = {
      operators: [...new Set(s.operators.map(nodeBase))],
      kbPerSecond: inRange("kbPerSecond", s.kbPerSecond, 1, 1_000_000),
      termSeconds: inRange("termSeconds", s.termSeconds ?? 600, 10, 3600),
      limitGwei: inRange("limitGwei", s.limitGwei ?? 0, 0),
      maxPricePerMBGwei: inRange("maxPricePerMBGwei", s.maxPricePerMBGwei ?? 0, s.limitGwei ? 1 : 0),
      deployment: s.deployment,
      fetch: s.fetch ?? globalThis.fetch,
    };
    if (settings.operators.length === 0) throw new TypeError("operators must have at least one URL");
    const account = new Account(s.key);
    let payments: Payments | undefined;
    if (s.limitGwei) {
      const { chain_id, vouchers } = s.deployment;
      if (!s.store || !vouchers) throw new TypeError("limitGwei needs a store, and a deployment with vouchers");
      payments = await Payments.open(s.store, s.limitGwei, `${account.address} ${chain_id} ${address(vouchers)}`);
    }
    const sellers = settings.operators.map((url) => new Seller(url, settings, account, payments));
    return new Reservation(sellers, Math.min(pollMs, (settings.termSeconds * 1000) / 8), payments);
  }

  /** The amount that counts toward the limit. It includes vouchers that may not have arrived. */
  get spentGwei(): number {
    return this.payments?.spent ?? 0;
  }

  /** Returns the state at each seller, in the configured order. */
  status(): ReservationStatus[] {
    return this.sellers.map((s) => s.status());
  }

  /** Polls every seller once, buys the terms that are due, and returns the status. */
  async refresh(): Promise<ReservationStatus[]> {
    await Promise.all(this.sellers.map((s) => s.refresh()));
    return this.status();
  }

  /** Buys and renews the reservations, and retries after every failure. Returns once the signal is aborted. */
  async run(signal?: AbortSignal): Promise<void> {
    const renew = async (s: Seller) => {
      for (let failures = 0; !signal?.aborted; ) {
        await s.refresh();
        failures = s.error ? failures + 1 : 0;
        let wait = Math.min(this.intervalMs, failures ? retryMs * 2 ** failures : Infinity);
        do await pause(retryMs);
        while ((wait -= retryMs) > 0 && !s.suspect && !signal?.aborted);
      }
    };
    await Promise.all(this.sellers.map(renew));
  }

  /**
   * Calls `request` for one seller after another until it succeeds. It stays with one seller, unless that one fails,
   * its rate is used up, or the same data is submitted again.
   */
  async send<T>(hash: Uint8Array, size: number, request: ReservedRequest<T>, lookup?: Lookup): Promise<T> {
    const name = toHex(hash);
    let failure: unknown = new Error("no operator provides the reservation", { cause: this.status()[0]?.error });
    for (const seller of this.candidates(name, size)) {
      try {
        const out = await seller.submit(hash, size, request, lookup);
        if (this.sentTo.set(name, seller).size > rememberedHashes) this.sentTo.delete(this.sentTo.keys().next().value!);
        return out;
      } catch (err) {
        failure = err;
        this.order = [...this.order.filter((s) => s !== seller), seller];
      }
    }
    throw failure;
  }

  // A seller that has failed goes first once after each backoff, because it would otherwise never be tested again.
  private candidates(name: string, size: number): Seller[] {
    const failing = (s: Seller) => Number(s.delivery.standing.failing);
    const onTrial = (s: Seller) => s.delivery.standing.trialDue && s.owes(size);
    const rank = (s: Seller) => (onTrial(s) ? -1 : 2 * failing(s) + Number(s === this.sentTo.get(name) || s.exhausted));
    this.order = [...this.order].sort((a, b) => failing(a) - failing(b));
    const usable = this.order.filter((s) => s.rate > 0 && (onTrial(s) || !s.delivery.standing.unusable));
    return usable.sort((a, b) => rank(a) - rank(b));
  }
}

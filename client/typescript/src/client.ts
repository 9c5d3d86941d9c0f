// An HTTP client that fails over between nodes and verifies their data.
import { combinationError, decodeReference, maxOpening, openBlob, packBlob, submissionHash } from "./blob.js";
import { BlobReader, verifyReference, type BlobSource, type BlockPart, type ValidReference } from "./blobreader.js";
import { separatorOf } from "./block.js";
import { fromTagged, parseJSON, tagged, toBase64, type Integer } from "./bytes.js";
import { Decrypter, type DecryptedNamespace } from "./decrypter.js";
import { chargedSize, isFair, type Lookup } from "./delivery.js";
import { checkPayload, maxEncoded, TooLargeError } from "./encoding.js";
import { encrypt, isCiphertext, type EncryptionKey, type Scope } from "./encrypted.js";
import { fetchEncryptionKey, finalHeader, firstKeyEpoch, NoEncryptionKeyError } from "./encryptionkey.js";
import { nodeBase, progressBytes, readBody, redact, scrub, send } from "./http.js";
import { Racer } from "./race.js";
import type { Reservation, ReservedRequest } from "./reservation.js";
import { checked, must, NotYetKnownError, ProofError, transactionName } from "./verifier.js";
import type { Verifier, VerifiedNamespace } from "./verifier.js";
import type {
  Error as Refusal, NamespaceData, NamespaceProof, OrderedBlob, PayloadData, TransactionData,
} from "./types.js";

/** An error response from a node. `reason` is a machine-readable code, and `hint` suggests a remedy. */
export class NodeError extends Error {
  constructor(
    readonly url: string,
    readonly status: number,
    readonly reason: string,
    readonly hint: string,
    message: string,
  ) {
    super(`${url}: ${message} (${reason}): ${hint}`);
  }
}

export interface Options {
  timeoutMs?: number; // timeout for one request to one node
  pauseMs?: number; // retry interval
  whole?: boolean; // re-encode every payload, even if it has an availability certificate
  notice?: (trouble: unknown) => void; // called with the error before each retry
  fetch?: typeof fetch;
  maxAgeMs?: number; // `encrypt` rejects a node whose latest block is older than this; 0 turns the check off
  // `follow` yields plaintexts, like `followDecrypted`. All readers of a namespace must use the same value.
  decrypt?: boolean;
  // `follow` yields the transactions of blobs, like `followBlobs`. All readers of a namespace must use the same value.
  blobs?: boolean;
  // Submissions go to its operators. If none of them accepts one, it goes to this client's nodes as free data.
  reservation?: Reservation | null;
}

// How long a node may take to order a blob that it has received.
const blobOrderMs = 25_000;

function requireEpochs(v: Verifier): void {
  if (!(v.epochBlocks > 0)) throw new TypeError("blobs need a stake table that has epoch_blocks");
}

// The verified encryption keys of each verifier. An undefined value means that the epoch has no key.
const encryptionKeys = new WeakMap<Verifier, Map<number, EncryptionKey | undefined>>();

const scopeOf = (v: Verifier, namespace: Integer | bigint): Scope => ({
  separator: separatorOf(v.domain),
  namespace: BigInt(namespace),
  fair: false,
});

export const pause = (ms: number, signal?: AbortSignal) =>
  new Promise<void>((done, fail) => {
    signal?.throwIfAborted();
    const end = () => (clearTimeout(timer), fail(signal!.reason));
    const timer = setTimeout(() => (signal?.removeEventListener("abort", end), done()), ms);
    signal?.addEventListener("abort", end, { once: true });
  });

export class Client {
  private readonly urls: string[];
  private readonly options: Required<Options>;
  private readonly racer: Racer;
  private prefer = 0; // index of the last node that responded successfully

  /** Creates a client for the nodes at these base URLs. Errors only show their scheme and host. */
  constructor(urls: string[], options: Options = {}) {
    if (urls.length === 0) throw new TypeError("no node URL was given");
    this.urls = urls.map(nodeBase);
    this.options = {
      timeoutMs: 10_000,
      pauseMs: 250,
      whole: false,
      notice: () => {},
      fetch: globalThis.fetch,
      maxAgeMs: 3_600_000,
      decrypt: false,
      blobs: false,
      reservation: null,
      ...options,
    };
    this.racer = new Racer(urls.length, this.options.timeoutMs);
  }

  /** Submits a transaction and returns its hash (TX~…). It is safe to submit again. */
  async submit(namespace: Integer | bigint, data: Uint8Array): Promise<string> {
    const name = transactionName(namespace, data);
    const body = `{"namespace": ${BigInt(namespace)}, "payload": "${toBase64(data)}"}`;
    const request: ReservedRequest<void> = async (url, headers) => {
      try {
        await this.do(url, "/v0/submit/submit", {
          method: "POST",
          body,
          headers: { ...headers, "content-type": "application/json" },
        });
      } catch (err) {
        if (!(err instanceof NodeError) || !["tx_duplicate", "tx_decided"].includes(err.reason)) throw err;
      }
    };
    const dropped = (seller: string) => {
      if (this.urls[this.prefer] === seller) this.prefer = (this.prefer + 1) % this.urls.length; // also for free data
    };
    const lookup = isFair(data) ? undefined : { name, nodes: this.urls, dropped };
    await this.askReserved(fromTagged("TX", name), chargedSize(data), request, lookup);
    return name;
  }

  /** Fetches any route's JSON response without verifying it. */
  get<T>(path: string): Promise<T> {
    return this.ask((url) => this.do<T>(url, path));
  }

  /** Returns the latest height, as reported by a node. */
  height(): Promise<number> {
    return this.get<number>("/v0/status/block-height");
  }

  /** Looks up a finalized transaction without verifying it. Returns undefined if the nodes do not have it yet. */
  async find(name: string): Promise<TransactionData | undefined> {
    try {
      return await this.get<TransactionData>(`/v0/availability/transaction/hash/${name}/noproof`);
    } catch (err) {
      if (err instanceof NodeError && err.status === 404) return undefined;
      throw err;
    }
  }

  /** Fetches and verifies a namespace's transactions at a height. */
  verified(v: Verifier, height: number, namespace: Integer | bigint): Promise<VerifiedNamespace> {
    return this.askFastest(async (url) => {
      // The node waits briefly for the soundness certificate, and omits the transactions, which the proof contains.
      const path = `/v0/availability/block/${height}/namespace/${namespace}?wait=true&transactions=false`;
      const { proof } = await this.do<NamespaceData>(url, path);
      if (!proof || Number(proof.height) !== height || BigInt(proof.namespace) !== BigInt(namespace))
        throw new ProofError(
          `${redact(url)}: not proven: the proof is missing, or is for a different block or namespace`,
        );
      await v.prepare(proof.finality, <T>(path: string) => this.do<T>(url, path));
      return this.open(v, url, proof);
    });
  }

  // If there is no availability certificate, the proof is completed by downloading and re-encoding the payload.
  private async open(v: Verifier, url: string, proof: NamespaceProof): Promise<VerifiedNamespace> {
    if (this.options.whole) delete proof.soundness;
    try {
      return v.namespace(proof);
    } catch (err) {
      const size = Number(proof.finality.header.fields.payload_size);
      if (!(err instanceof NotYetKnownError) || (size > maxEncoded && !this.options.whole)) throw err;
    }
    const { data } = await this.do<PayloadData>(url, `/v0/availability/payload/${proof.height}`);
    return v.namespace({ ...proof, raw_payload: data.raw_payload });
  }

  /**
   * Yields the verified namespace for every height starting at `from`, once and in order. Throws the signal's reason if
   * it is aborted, and a TooLargeError if a payload is too large to verify. It only decrypts with the `decrypt` option.
   */
  async *follow(
    v: Verifier,
    from: number,
    namespace: Integer | bigint,
    signal?: AbortSignal,
  ): AsyncGenerator<VerifiedNamespace> {
    if (this.options.blobs) return yield* this.followBlobs(v, from, namespace, signal);
    yield* (this.options.decrypt ? this.followDecrypted : this.followRaw).call(this, v, from, namespace, signal);
  }

  /** Like `follow`, but always yields the transactions as they were ordered, including ciphertexts and keys. */
  async *followRaw(
    v: Verifier,
    from: number,
    namespace: Integer | bigint,
    signal?: AbortSignal,
  ): AsyncGenerator<VerifiedNamespace> {
    for (let height = from; ; height++) yield await this.wait(() => this.verified(v, height, namespace), signal);
  }

  /** Returns the verified key for encrypted transactions in an epoch, or undefined if there provably is none. */
  encryptionKey(v: Verifier, epoch: number): Promise<EncryptionKey | undefined> {
    return this.ask((url) => this.encryptionKeyFrom(url, v, epoch));
  }

  private async encryptionKeyFrom(url: string, v: Verifier, epoch: number): Promise<EncryptionKey | undefined> {
    const known = encryptionKeys.get(v) ?? new Map<number, EncryptionKey | undefined>();
    encryptionKeys.set(v, known);
    if (!known.has(epoch)) {
      known.set(epoch, await fetchEncryptionKey(v, epoch, <T>(path: string) => this.do<T>(url, path)));
    }
    return known.get(epoch);
  }

  /**
   * Returns a ciphertext to pass to `submit`. It can only be read once its position is final, and is valid for the
   * current epoch and usually the next one. Throws a NoEncryptionKeyError if the current epoch has no key. This feature
   * is experimental (docs/rollups/encryption.md).
   */
  async encrypt(v: Verifier, namespace: Integer | bigint, plaintext: Uint8Array): Promise<Uint8Array> {
    const { epoch, hubs } = await this.ask(async (url) => {
      const { fields } = await finalHeader(v, "latest", <T>(path: string) => this.do<T>(url, path));
      const { maxAgeMs } = this.options;
      if (maxAgeMs > 0 && Date.now() - Number(fields.timestamp_millis) > maxAgeMs) {
        throw new Error(
          `${redact(url)}: the node's latest block is too old; use a node that is in sync, and check the clock`,
        );
      }
      return { epoch: v.epochOf(Number(fields.height) + 1), hubs: (BigInt(fields.flags) & 4n) === 4n };
    });
    if (hubs) throw new NoEncryptionKeyError("a network with hubs does not support encrypted transactions");
    const current = await this.encryptionKey(v, epoch);
    if (!current) {
      const why = epoch < firstKeyEpoch ? `the first key is for epoch ${firstKeyEpoch}` : "it was generated too late";
      throw new NoEncryptionKeyError(`epoch ${epoch} has no encryption key: ${why}`);
    }
    // The next key may not be final yet. Asking every node would then wait for the timeout of each offline one.
    const next = await this.encryptionKeyFrom(this.urls[this.prefer]!, v, epoch + 1).catch(() => undefined);
    return encrypt(scopeOf(v, namespace), plaintext, next ? [current, next] : [current]);
  }

  /** Encrypts and submits a transaction, and returns the ciphertext's hash. Each call submits a new ciphertext. */
  async submitEncrypted(v: Verifier, namespace: Integer | bigint, plaintext: Uint8Array): Promise<string> {
    return this.submit(namespace, await this.encrypt(v, namespace, plaintext));
  }

  /**
   * Like `follow`, but yields plaintexts in place of encrypted transactions. A block is yielded once the keys for it
   * and for all earlier blocks are final, or after `keyDeadline` further blocks.
   */
  async *followDecrypted(
    v: Verifier,
    from: number,
    namespace: Integer | bigint,
    signal?: AbortSignal,
  ): AsyncGenerator<DecryptedNamespace> {
    if (this.options.blobs) throw combinationError();
    const decrypter = new Decrypter(scopeOf(v, namespace));
    for await (const block of this.followRaw(v, from, namespace, signal)) {
      const needsKey = block.transactions.some(isCiphertext);
      const key = needsKey ? await this.wait(() => this.encryptionKey(v, v.epochOf(block.height)), signal) : undefined;
      yield* decrypter.next(block, key);
    }
  }

  /**
   * Sends transactions as one blob (docs/rollups/blobs.md), and waits for a proof that it is final. A blob can become
   * final although its submission failed, so readers may get its transactions twice.
   */
  async submitBlob(v: Verifier, namespace: Integer | bigint, transactions: Uint8Array[]): Promise<OrderedBlob> {
    requireEpochs(v);
    const body = packBlob(transactions);
    const timeoutMs = blobOrderMs + this.options.timeoutMs * Math.ceil(body.length / progressBytes);
    return this.askReserved(submissionHash(namespace, body), body.length, async (url, headers) => {
      const at = await requestJSON<OrderedBlob>({ ...this.options, timeoutMs }, url, `/v0/submit/blob/${namespace}`, {
        method: "POST",
        body,
        headers: { ...headers, "content-type": "application/octet-stream" },
      });
      const [height, index] = [Number(at.height), Number(at.index)];
      const source = () => this.blobSource(v, namespace, AbortSignal.timeout(this.options.timeoutMs));
      const block = await source().block(height);
      const tx = block.transactions[index] ?? new Uint8Array();
      const ref = await verifyReference(v, block, decodeReference(tx), source().table);
      must(ref?.count === transactions.length, `height ${height} has no valid reference to the blob`);
      await checked(async () => checkPayload(ref.claim, body));
      return { height, index, hash: transactionName(namespace, tx), commitment: tagged("HASH", ref.commitment) };
    });
  }

  /**
   * Like `follow`, but replaces each reference by the transactions of its blob. It omits references that are invalid or
   * repeated, and blobs that are provably badly encoded. If no node provides a blob, it keeps retrying.
   */
  async *followBlobs(
    v: Verifier,
    from: number,
    namespace: Integer | bigint,
    signal?: AbortSignal,
  ): AsyncGenerator<VerifiedNamespace> {
    const parts: Uint8Array[][] = [];
    for await (const { block, transactions, last } of this.streamBlobs(v, from, namespace, signal)) {
      parts.push(transactions);
      if (last) yield { ...block, transactions: parts.splice(0).flat() };
    }
  }

  /** Like `followBlobs`, but yields each block in parts, so that it holds at most four blobs in memory. */
  async *streamBlobs(
    v: Verifier,
    from: number,
    namespace: Integer | bigint,
    signal?: AbortSignal,
  ): AsyncGenerator<BlockPart> {
    if (this.options.decrypt) throw combinationError();
    requireEpochs(v);
    const downloads = new AbortController();
    const stop = () => downloads.abort(signal?.reason);
    signal?.addEventListener("abort", stop);
    try {
      const reader = new BlobReader(v, this.blobSource(v, namespace, downloads.signal), from);
      for await (const block of this.followRaw(v, from, namespace, signal)) yield* reader.next(block);
    } finally {
      signal?.removeEventListener("abort", stop);
      stop();
    }
  }

  private blobSource(v: Verifier, namespace: Integer | bigint, signal: AbortSignal): BlobSource {
    const retry = <T>(request: (url: string) => Promise<T>) => this.wait(() => this.ask(request), signal);
    let earlier = Promise.resolve(); // resolves when all earlier downloads have ended
    return {
      table: (epoch) => {
        const request = (url: string) => v.committee(epoch, <T>(path: string) => this.do<T>(url, path));
        return this.wait(() => this.askFastest(request), signal);
      },
      block: (height) => this.wait(() => this.verified(v, height, namespace), signal),
      blob: (height, index, ref) => {
        const path = `/v0/availability/blob/${height}/${namespace}/${index}`;
        const download = (url: string) => this.download(url, path, ref, signal);
        // Retry one blob at a time, because parallel downloads can all time out on a slow link.
        const turn = earlier;
        const blob = this.ask(download).catch(async (err) => {
          signal.throwIfAborted();
          this.options.notice(err);
          await turn;
          return retry(download);
        });
        earlier = Promise.allSettled([turn, blob]).then(() => {});
        return blob;
      },
    };
  }

  // Fetches and verifies a blob. The timeout starts again while the response makes progress.
  private async download(url: string, path: string, ref: ValidReference, signal: AbortSignal): Promise<Uint8Array[]> {
    signal.throwIfAborted();
    const request = new AbortController();
    const stop = () => request.abort();
    let timer = setTimeout(stop, this.options.timeoutMs);
    const extend = () => (clearTimeout(timer), (timer = setTimeout(stop, this.options.timeoutMs)));
    signal.addEventListener("abort", stop);
    try {
      const response = await send(this.options.fetch, url, path, { signal: request.signal });
      const body = await readBody(response, maxOpening(ref.claim), extend);
      if (response.ok) return await checked(async () => openBlob(ref.claim, ref.count, body));
      // The request is valid, so no response may end the retries.
      throw new Error(`fetch a blob: ${nodeError(url, response, new TextDecoder().decode(body)).message}`);
    } finally {
      signal.removeEventListener("abort", stop);
      clearTimeout(timer);
      stop();
    }
  }

  /** Waits for a proof that the transaction with hash `name` is final, and returns its verified namespace. */
  final(v: Verifier, name: string, signal?: AbortSignal): Promise<VerifiedNamespace> {
    return this.wait(async () => {
      const at = await this.get<TransactionData>(`/v0/availability/transaction/hash/${name}/noproof`);
      const out = await this.verified(v, Number(at.block_height), at.transaction.namespace);
      if (!out.transactions.some((tx) => transactionName(out.namespace, tx) === name))
        throw new ProofError(`not proven: ${name} is not in the block that the node reported`);
      return out;
    }, signal);
  }

  // Retries after every error, except for invalid requests and payloads that are too large.
  private async wait<T>(try_: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    for (;;) {
      signal?.throwIfAborted();
      try {
        return await try_();
      } catch (err) {
        if (err instanceof TooLargeError || isRejection(err)) throw err;
        this.options.notice(err);
        await pause(this.options.pauseMs, signal);
      }
    }
  }

  // Tries one node after another, starting with the last one that succeeded.
  private async ask<T>(request: (url: string) => Promise<T>): Promise<T> {
    const first = this.prefer;
    let worst: unknown;
    for (let i = 0; i < this.urls.length; i++) {
      const at = (first + i) % this.urls.length;
      try {
        const out = await request(this.urls[at]!);
        this.prefer = at;
        return out;
      } catch (err) {
        if (isRejection(err)) throw err;
        if (!(worst instanceof TooLargeError) && !(worst instanceof ProofError)) worst = err;
      }
    }
    throw worst;
  }

  // Like `ask`, for a request that verifies its response. One node can neither delay it much nor reject it.
  private async askFastest<T>(request: (url: string) => Promise<T>): Promise<T> {
    const result = await this.racer.first(this.prefer, (node) => request(this.urls[node]!));
    if ("value" in result) {
      this.prefer = result.node;
      return result.value;
    }
    const errors = result.errors.filter((err) => !isRejection(err));
    throw (
      errors.find((err) => err instanceof TooLargeError || err instanceof ProofError) ??
      errors.at(-1) ??
      result.errors[0]
    );
  }

  // Like `ask`, but first tries the operators of the reservation. The request carries `size` bytes with this hash.
  private async askReserved<T>(hash: Uint8Array, size: number, request: ReservedRequest<T>, lookup?: Lookup) {
    try {
      if (this.options.reservation) return await this.options.reservation.send(hash, size, request, lookup);
    } catch (err) {
      this.options.notice(err);
    }
    return this.ask((url) => request(url, {}));
  }

  private do<T>(url: string, path: string, init: RequestInit = {}): Promise<T> {
    return requestJSON<T>(this.options, url, path, init);
  }
}

/** Returns a node's JSON response. Throws a NodeError if the node rejects the request. */
export async function requestJSON<T>(
  options: { fetch: typeof fetch; timeoutMs: number },
  url: string,
  path: string,
  init: RequestInit = {},
): Promise<T> {
  const response = await send(options.fetch, url, path, {
    ...init,
    signal: AbortSignal.timeout(options.timeoutMs),
  });
  const text = await response.text();
  if (response.ok) return parseJSON<T>(text);
  throw nodeError(url, response, text);
}

function nodeError(url: string, response: Response, text: string): NodeError {
  let failure: Partial<Refusal> = {};
  try {
    failure = parseJSON<Partial<Refusal>>(text);
  } catch {
    // the body is not a node's error object
  }
  return new NodeError(
    redact(url),
    response.status,
    failure.reason ?? "unknown",
    scrub(String(failure.hint ?? "Is this the URL of a node?"), url),
    scrub(String(failure.error ?? response.statusText), url),
  );
}

// Reports whether a node rejected the request itself. A response without a reason may be from a proxy, so another node
// could still accept the request.
function isRejection(err: unknown): boolean {
  return err instanceof NodeError && err.status === 400 && err.reason !== "unknown";
}

// Turns a namespace's final blocks into plaintexts, by the same rules as the Reader in core/encrypted.
import * as format from "./encrypted.js";
import type { Ciphertext, DropReason, EncryptionKey, Scope } from "./encrypted.js";
import { transactionName, type VerifiedNamespace } from "./verifier.js";

/** The number of blocks after a ciphertext's block in which its key can be ordered. */
export const keyDeadline = 1024;

/** The outcome for one encrypted transaction. Exactly one of `plaintext` and `dropped` is set. */
export interface CiphertextOutcome {
  name: string; // the hash that `submit` returned
  plaintext?: Uint8Array;
  dropped?: DropReason;
  keyHeight?: number; // the height of the block that contains its key
}

/** A block in whose `transactions` plaintexts replace ciphertexts. Keys and dropped ciphertexts are left out. */
export interface DecryptedNamespace extends VerifiedNamespace {
  ciphertexts: CiphertextOutcome[];
}

interface PendingBlock {
  block: VerifiedNamespace;
  publicKey?: EncryptionKey;
  entries: (Uint8Array | CiphertextOutcome)[];
  waiting: Map<string, [Ciphertext, CiphertextOutcome][]>;
}

/** Decrypts one namespace. It has no state to store: after a restart, begin at the first undelivered height. */
export class Decrypter {
  private readonly pending: PendingBlock[] = [];

  constructor(private readonly scope: Scope) {}

  /**
   * Takes the block at the next height, and returns the blocks that no longer wait for a key. `publicKey` is the key of
   * the block's epoch. It may only be omitted if the block has no ciphertext, or the epoch provably has no key.
   */
  next(block: VerifiedNamespace, publicKey?: EncryptionKey): DecryptedNamespace[] {
    const added: PendingBlock = { block, publicKey, entries: [], waiting: new Map() };
    for (const tx of block.transactions) {
      if (format.isKeys(tx)) this.applyKeys(block, tx);
      else added.entries.push(format.isCiphertext(tx) ? this.await(added, tx) : tx);
    }
    this.pending.push(added);
    const waits = (p: PendingBlock) => p.waiting.size > 0 && p.block.height + keyDeadline > block.height;
    const first = this.pending.findIndex(waits);
    return this.pending.splice(0, first < 0 ? this.pending.length : first).map(({ block, entries }) => ({
      ...block,
      transactions: entries.flatMap((e) => (e instanceof Uint8Array ? [e] : e.plaintext ? [e.plaintext] : [])),
      ciphertexts: entries.filter((e): e is CiphertextOutcome => !(e instanceof Uint8Array)),
    }));
  }

  private await(p: PendingBlock, tx: Uint8Array): CiphertextOutcome {
    const name = transactionName(this.scope.namespace, tx);
    const parsed = p.publicKey ? format.parseCiphertext(this.scope, p.publicKey.epoch, tx) : "epoch";
    if (typeof parsed === "string") return { name, dropped: parsed };
    const outcome: CiphertextOutcome = { name, dropped: "no_key" };
    p.waiting.set(parsed.id, [...(p.waiting.get(parsed.id) ?? []), [parsed, outcome]]);
    return outcome;
  }

  // Keys that no ciphertext waits for are ignored. If any other key is invalid, the whole transaction is ignored.
  private applyKeys({ height, padded }: VerifiedNamespace, tx: Uint8Array): void {
    const parsed = format.parseKeys(tx, padded);
    const p = this.pending.find((p) => BigInt(p.block.height) === parsed?.height);
    if (!parsed || !p) return;
    const keys = parsed.keys.filter((k) => p.waiting.has(k.id));
    if (!keys.every((k) => format.verifyKey(p.publicKey!, k))) return;
    for (const key of keys) {
      for (const [ciphertext, outcome] of p.waiting.get(key.id) ?? []) {
        const plaintext = format.decrypt(ciphertext, key);
        delete outcome.dropped;
        Object.assign(outcome, { keyHeight: height }, plaintext ? { plaintext } : { dropped: "malformed" });
      }
      p.waiting.delete(key.id);
    }
  }
}

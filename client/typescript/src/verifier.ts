// Verifies data from untrusted nodes against trusted stake tables.
import { availabilityDigest, hashHeader, hashTransaction, voteDigest, type Domain } from "./block.js";
import { equal, FormError, fromBase64, fromHex, fromTagged, tagged, type Integer } from "./bytes.js";
import { Committee } from "./committee.js";
import { checkBadEncoding, checkPayload } from "./encoding.js";
import type { TrustedCheckpoint } from "./ethereum.js";
import { History, inTree, type Get } from "./history.js";
import { Claim, sharesOf } from "./payload.js";
import { Tables } from "./tables.js";
import type { Finality, Header, NamespaceProof, Slot, Soundness, StakeTable } from "./types.js";

/** Thrown for invalid data. The node that sent it is faulty, so try another one. */
export class ProofError extends Error {}

/** Thrown if a proof is valid, but does not show that the payload was encoded correctly. Retry later. */
export class NotYetKnownError extends Error {}

/** One namespace's transactions in a finalized block. */
export interface VerifiedNamespace {
  height: number;
  block: string;
  timestampMs: number;
  l1: { number: number; hash: string }; // an Ethereum block that was finalized before this block was built
  namespace: bigint;
  transactions: Uint8Array[]; // in order
  padded?: boolean; // true in the blocks of protocol 5 and later, in which only padded decryption keys count
}

const sameSlot = (a: Slot, b: Slot) =>
  [a.epoch, a.era, a.view, a.lane].join() === [b.epoch, b.era, b.view, b.lane].join();

export function must(ok: boolean, what: string): asserts ok {
  if (!ok) throw new ProofError(`not proven: ${what}`);
}

/**
 * Verifies proofs, starting from a checkpoint on Ethereum (see latestCheckpoint), or from a trusted genesis stake table
 * as printed by `espresso client table`. Later tables are verified against the chain.
 */
export class Verifier {
  readonly domain: Domain;
  readonly epochBlocks: number;
  private readonly tables = new Tables();
  private readonly history?: History; // undefined if the verifier starts from a stake table
  private next: number; // the first epoch whose table has to be derived from an epoch root

  constructor(trusted: StakeTable | TrustedCheckpoint) {
    if ("tableOf" in trusted) {
      this.domain = { chainID: trusted.chainID, avs: trusted.avs };
      this.epochBlocks = trusted.epochBlocks;
      this.history = new History(trusted);
      this.next = this.history.firstUnknown;
      return;
    }
    this.domain = { chainID: trusted.chain_id, avs: trusted.avs };
    this.epochBlocks = Number(trusted.epoch_blocks);
    const table = Committee.from(trusted);
    const first = Number(trusted.epoch);
    this.tables.set(first, table);
    if (first === 0) this.tables.set(1, table);
    this.next = Math.max(first + 1, 2);
  }

  /**
   * Fetches and verifies what `finality` and `namespace` need for a proof: the stake tables, and for a block before the
   * trusted checkpoint, the proof that it is an ancestor of that checkpoint.
   */
  prepare(proof: Finality, get: Get): Promise<void> {
    return checked(async () => {
      const [block, certified] = [proof.header, proof.checkpoint.parent];
      const epochs = [block, proof.checkpoint.child].map((h) => Number(h.fields.slot.epoch));
      // The bound keeps a forged proof from causing any number of requests.
      must(Math.max(...epochs) <= this.epochOf(Number(block.fields.height)) + 1, "the proof refers to a later epoch");
      if (proof.tree_path?.length) await this.history?.prove(block, get);
      await this.history?.prove(certified, get);
      for (const epoch of epochs) await this.reach(epoch, get);
    });
  }

  /** Returns an epoch's verified stake table, and fetches it if necessary. */
  committee(epoch: number, get: Get): Promise<Committee> {
    return checked(async () => {
      await this.reach(epoch, get);
      return this.table(epoch);
    });
  }

  private async reach(epoch: number, get: Get): Promise<void> {
    const rows = (e: number) => get<StakeTable>(`/v0/node/stake-table/${e}`);
    for (let next; (next = this.missing(epoch));) {
      const { epoch: e, root: height } = next;
      const root = await get<Finality>(`/v0/checkpoint/${height}`);
      must(Number(root.header.fields.height) === height, `this is not the root of epoch ${e - 2}`);
      await this.prepare(root, get);
      if (!/[1-9a-f]/i.test(root.header.fields.next_stake_table_hash)) await this.reach(e - 1, get);
      await this.learn(e, root, () => rows(e));
    }
    if (this.tables.get(epoch)) return;
    const commitment = this.tables.commitment(epoch) ?? (await this.history?.commitment(epoch, get));
    if (!commitment) return;
    const table = Committee.from(await rows(epoch));
    must(equal(table.commitment(), commitment), `the chain commits to a different table for epoch ${epoch}`);
    this.tables.set(epoch, table);
  }

  /**
   * Returns the first epoch up to `epoch` whose table is missing, and the height of the root that commits to it. Pass
   * both to `learn`.
   */
  missing(epoch: number): { epoch: number; root: number } | undefined {
    while (this.tables.commitment(this.next)) this.next++;
    return this.next > epoch ? undefined : { epoch: this.next, root: (this.next - 1) * this.epochBlocks - 5 };
  }

  /** Returns the epoch that contains a height. */
  epochOf(height: number): number {
    return height === 0 || this.epochBlocks === 0 ? 0 : Math.floor((height - 1) / this.epochBlocks);
  }

  /**
   * Verifies and stores an epoch's table, using the root block two epochs earlier. Does not call `rows` if the table is
   * unchanged.
   */
  learn(epoch: number, root: Finality, rows: () => Promise<StakeTable>): Promise<void> {
    return checked(async () => {
      const header = this.finality(root);
      const at = header.fields;
      must(
        Number(at.height) === (epoch - 1) * this.epochBlocks - 5 && Number(at.slot.epoch) === epoch - 2,
        `this is not the root of epoch ${epoch - 2}`,
      );
      const named = fromHex(at.next_stake_table_hash, 32);
      const kept = named.every((b) => b === 0); // the previous table stays in use if L1 had too little stake
      const table = kept ? this.table(epoch - 1) : Committee.from(await rows());
      must(kept || equal(table.commitment(), named), `the root commits to a different table for epoch ${epoch}`);
      this.tables.set(epoch, table);
    });
  }

  /** Verifies a finality proof and returns the block's header. Throws a ProofError if it is invalid. */
  finality(proof: Finality): Header {
    return unchecked(() => {
      const { checkpoint: c, path } = proof;
      must(path.length <= 512, "too many headers");
      let top = proof.header;
      let hash = hashHeader(top);
      must(
        equal(hash, fromTagged("BLOCK", proof.hash)) && BigInt(top.fields.height) === BigInt(proof.height),
        "the header does not match the block hash or height",
      );
      if (proof.tree_path?.length) {
        must(path.length === 0, "the proof has both headers and a Merkle path");
        must(!closing(top) && inTree(c.parent, top, proof.tree_path), "the block is not in the checkpoint's tree");
        this.anchored(top); // Unlike headers, a Merkle path does not pass through the trusted checkpoint.
        [top, hash] = [c.parent, hashHeader(c.parent)];
      }
      for (const next of [...path]) {
        const trusted = this.history?.checkpoint;
        const conflicts = trusted && Number(top.fields.height) === trusted.height && !equal(hash, trusted.block);
        must(!conflicts, "Ethereum has a different block at this height");
        must(
          equal(fromTagged("BLOCK", next.fields.parent), hash) &&
            BigInt(next.fields.height) === BigInt(top.fields.height) + 1n,
          "a header does not follow",
        );
        must(!closing(top) && !closing(next), "a closing block is not part of the chain");
        [top, hash] = [next, hashHeader(next)];
      }
      must(equal(hashHeader(c.parent), hash), "the checkpoint is for a different block");
      this.certified(c.parent, hash, c);
      return proof.header;
    });
  }

  // The keys of an old epoch may have no stake left, so their certificate is not enough.
  private anchored(block: Header): void {
    if (!this.history) return;
    const { slot, height } = block.fields;
    must(Number(slot.epoch) === this.epochOf(Number(height)), "the height is not in the block's epoch");
    must(this.history.vouchesFor(block), "the block is not known to be an ancestor of the checkpoint on Ethereum");
  }

  // Checks rule R15: a quorum voted for the child, which is from the next view of the same steady era, or is a first
  // block of the next epoch.
  private certified(parent: Header, hash: Uint8Array, { child, certificate }: Finality["checkpoint"]): void {
    const [at, next] = [parent.fields.slot, child.fields.slot];
    const opening = BigInt(next.epoch) === BigInt(at.epoch) + 1n;
    must(
      (opening || (BigInt(at.era) % 2n === 0n && BigInt(at.lane) === 0n)) && !closing(parent),
      "a single certificate cannot prove this block final",
    );
    if (opening) must(BigInt(child.fields.height) === BigInt(parent.fields.height) + 1n, "the child does not follow");
    else must(sameSlot(next, { ...at, view: String(BigInt(at.view) + 1n) }), "the child is not from the next view");
    const justify = opening ? { epoch: next.epoch, era: 0, view: 0, lane: 0 } : at;
    must(
      equal(fromTagged("BLOCK", child.fields.parent), hash) && sameSlot(child.fields.justify, justify),
      "the child does not carry the parent's certificate",
    );
    this.anchored(parent);
    const table = this.table(Number(next.epoch));
    const digest = voteDigest(this.domain, next, hashHeader(child), justify);
    must(
      table.signed(certificate.signers.map(Number), table.quorum, digest, certificate.signature),
      "the quorum certificate is invalid",
    );
  }

  /** Verifies a namespace proof and returns the transactions. Throws a ProofError or a NotYetKnownError. */
  namespace(proof: NamespaceProof): VerifiedNamespace {
    return unchecked(() => {
      const header = this.finality(proof.finality);
      const f = header.fields;
      must(BigInt(proof.height) === BigInt(f.height), "the block is at another height");
      const table = this.table(Number(f.slot.epoch));
      const claim = new Claim(header, proof.ns_table, sharesOf(table.weights));
      return {
        height: Number(f.height),
        block: proof.finality.hash,
        timestampMs: Number(f.timestamp_millis),
        l1: { number: Number(f.l1_finalized.number), hash: f.l1_finalized.hash },
        namespace: BigInt(proof.namespace),
        transactions: this.transactions(proof, claim, table),
        ...((BigInt(f.flags) & 2n) === 2n && { padded: true }),
      };
    });
  }

  // A payload that was encoded incorrectly counts as empty.
  private transactions(proof: NamespaceProof, claim: Claim, table: Committee): Uint8Array[] {
    if (proof.bad_encoding) {
      checkBadEncoding(claim, fromBase64(proof.bad_encoding));
      return [];
    }
    const { present, transactions } = claim.open(proof.namespace, fromBase64(proof.namespace_proof));
    if (present && proof.soundness) this.sound(proof.finality.header, proof.soundness, table);
    else if (present && proof.raw_payload) checkPayload(claim, fromBase64(proof.raw_payload));
    else if (present) throw new NotYetKnownError("no availability certificate yet");
    return transactions;
  }

  // The certificate shows that at least one honest operator re-encoded the payload. Without it, the leader may have
  // committed to an invalid encoding, which counts as an empty payload.
  private sound(header: Header, cert: Soundness, table: Committee): void {
    const payload = fromTagged("HASH", header.fields.payload_commitment);
    must(
      BigInt(cert.epoch) === BigInt(header.fields.slot.epoch) &&
        equal(fromTagged("HASH", cert.payload_commitment), payload),
      "the availability certificate is for a different payload",
    );
    const digest = availabilityDigest(this.domain, cert.epoch, payload);
    must(
      table.signed(membersOf(fromHex(cert.signers)), table.blocking, digest, cert.signature),
      "the availability certificate is invalid or has too little weight",
    );
  }

  private table(epoch: number): Committee {
    const table = this.tables.get(epoch);
    must(table !== undefined, `no stake table for epoch ${epoch}`);
    return table;
  }
}

/** Returns a transaction's hash in the form TX~…. */
export function transactionName(namespace: Integer | bigint, data: Uint8Array): string {
  return tagged("TX", hashTransaction(namespace, data));
}

const closing = (h: Header) => (BigInt(h.fields.flags) & 1n) === 1n;

export const membersOf = (bitmap: Uint8Array) =>
  [...bitmap].flatMap((b, at) => [0, 1, 2, 3, 4, 5, 6, 7].filter((i) => b & (1 << i)).map((i) => 8 * at + i));

// A malformed proof is reported as an invalid proof.
function asProofError(err: unknown): unknown {
  return err instanceof FormError || err instanceof TypeError || err instanceof SyntaxError || err instanceof RangeError
    ? new ProofError(`not proven: ${err.message}`)
    : err;
}

function unchecked<T>(f: () => T): T {
  try {
    return f();
  } catch (err) {
    throw asProofError(err);
  }
}

export async function checked<T>(f: () => Promise<T>): Promise<T> {
  try {
    return await f();
  } catch (err) {
    throw asProofError(err);
  }
}

// Decides which references of a namespace count, and replaces them by their blobs.
import { claimOf, decodeReference, isCertified, isReference, referenceWindow, type Reference } from "./blob.js";
import { toHex } from "./bytes.js";
import type { Committee } from "./committee.js";
import type { Claim } from "./payload.js";
import type { VerifiedNamespace, Verifier } from "./verifier.js";

// The number of blobs that are downloaded or held at a time. They have at most 64 MiB.
const parallelBlobs = 4;

/** One blob of a block, or the ordinary transactions between two blobs. */
export interface BlockPart {
  block: VerifiedNamespace; // as it was ordered
  transactions: Uint8Array[];
  last: boolean; // Every block ends with such a part, which may be empty.
}

export type ValidReference = Reference & { claim: Claim };

/** Provides verified data. Its functions retry until they succeed, because a failure says nothing about a blob. */
export interface BlobSource {
  table: (epoch: number) => Promise<Committee>;
  block: (height: number) => Promise<VerifiedNamespace>;
  blob: (height: number, index: number, ref: ValidReference) => Promise<Uint8Array[]>;
}

/** Returns the reference if it is valid in the block. It only throws if `tableOf` does. */
export async function verifyReference(
  v: Verifier,
  { height, namespace }: VerifiedNamespace,
  ref: Reference | undefined,
  tableOf: BlobSource["table"],
): Promise<ValidReference | undefined> {
  if (ref?.namespace !== namespace || height < ref.from || height >= ref.from + referenceWindow) return undefined;
  if (v.epochOf(ref.from) !== ref.epoch || v.epochOf(height) > ref.epoch + 1) return undefined;
  const table = await tableOf(ref.epoch);
  return isCertified(ref, v.domain, table) ? { ...ref, claim: claimOf(ref, table) } : undefined;
}

const idOf = (ref: Reference) => `${ref.epoch}/${toHex(ref.commitment)}`;

/** Reads consecutive blocks. Its result for a block does not depend on the height at which it started. */
export class BlobReader {
  private readonly seen = new Map<string, number>(); // the last height with a valid reference to each blob

  constructor(
    private readonly v: Verifier,
    private readonly source: BlobSource,
    private first: number, // the lowest height that `seen` covers
  ) {}

  /** Yields the parts of the next block. */
  async *next(block: VerifiedNamespace): AsyncGenerator<BlockPart> {
    const started: { before: Uint8Array[]; blob: Promise<Uint8Array[]> }[] = [];
    async function* drain(left: number): AsyncGenerator<BlockPart> {
      while (started.length > left) {
        const { before, blob } = started.shift()!;
        if (before.length > 0) yield { block, transactions: before, last: false };
        yield { block, transactions: await blob, last: false };
      }
    }
    const ordinary: Uint8Array[] = [];
    for (const [index, tx] of block.transactions.entries()) {
      if (!isReference(tx)) ordinary.push(tx);
      const ref = await verifyReference(this.v, block, decodeReference(tx), this.source.table);
      if (!ref || (await this.isRepeated(block.height, ref))) continue;
      const blob = this.source.blob(block.height, index, ref);
      blob.catch(() => {}); // The caller may stop before this blob is awaited.
      started.push({ before: ordinary.splice(0), blob });
      yield* drain(parallelBlobs - 1);
    }
    yield* drain(0);
    for (const [id, last] of this.seen) if (last + referenceWindow <= block.height) this.seen.delete(id);
    yield { block, transactions: ordinary, last: true };
  }

  // Records a valid reference, and reports whether another one to the same blob precedes it at `from` or later.
  private async isRepeated(height: number, ref: Reference): Promise<boolean> {
    for (; this.first > Math.max(ref.from, 1); this.first--) {
      const earlier = await this.source.block(this.first - 1);
      for (const other of earlier.transactions.map(decodeReference)) {
        const canRecur = other && other.epoch + 1 >= this.v.epochOf(height);
        if (canRecur && (await verifyReference(this.v, earlier, other, this.source.table)))
          this.seen.set(idOf(other), Math.max(this.seen.get(idOf(other)) ?? 0, earlier.height));
      }
    }
    const last = this.seen.get(idOf(ref));
    this.seen.set(idOf(ref), height);
    return last !== undefined && last >= ref.from;
  }
}

// Verifies blocks and stake tables from before a trusted checkpoint, against that checkpoint's block tree.
import { hashHeader, keccak } from "./block.js";
import { equal, FormError, fromHex, toHex } from "./bytes.js";
import type { TrustedCheckpoint } from "./ethereum.js";
import type { Ancestry, Header } from "./types.js";

/** Fetches the JSON response of a route from one node. */
export type Get = <T>(path: string) => Promise<T>;

const cachedAncestors = 4096;

export class History {
  private readonly ancestors = new Set<string>();

  constructor(readonly checkpoint: TrustedCheckpoint) {}

  /** The first epoch whose stake table is fixed by a block after the checkpoint. */
  get firstUnknown(): number {
    return Math.floor((this.checkpoint.height + 5) / this.checkpoint.epochBlocks) + 2;
  }

  /** Reports whether a block is after the checkpoint, or is known to be the checkpoint or one of its ancestors. */
  vouchesFor(header: Header): boolean {
    if (Number(header.fields.height) > this.checkpoint.height) return true;
    const hash = hashHeader(header);
    const known = this.ancestors.delete(toHex(hash));
    if (known) this.ancestors.add(toHex(hash)); // One checkpoint can prove a whole epoch, so it must stay cached.
    return known || equal(hash, this.checkpoint.block);
  }

  /** Verifies that a block is the checkpoint or one of its ancestors, unless it is after the checkpoint. */
  async prove(header: Header, get: Get): Promise<void> {
    if (this.vouchesFor(header)) return;
    const [height, top, hash] = [Number(header.fields.height), this.checkpoint.height, hashHeader(header)];
    const proof = height < top ? await get<Ancestry>(`/v0/checkpoint/${height}/below/${top}`) : undefined;
    if (!proof || !equal(hashHeader(proof.anchor), this.checkpoint.block) ||
      !inTree(proof.anchor, header, proof.path)) {
      throw new FormError(`block ${height} is not an ancestor of the checkpoint on Ethereum`);
    }
    if (this.ancestors.size >= cachedAncestors) this.ancestors.delete(this.ancestors.values().next().value!);
    this.ancestors.add(toHex(hash));
  }

  /**
   * Returns the commitment to the stake table of an epoch before firstUnknown. If the light client does not provide it,
   * the block that fixed the table does.
   */
  async commitment(epoch: number, get: Get): Promise<Uint8Array> {
    const onEthereum = await this.checkpoint.tableOf(epoch).catch(() => undefined);
    if (onEthereum?.some((b) => b !== 0)) return onEthereum;
    for (let e = epoch; ; e--) { // A root without a table keeps the table of the previous epoch.
      const at = e < 2 ? 0 : (e - 1) * this.checkpoint.epochBlocks - 5;
      const header = await get<Header>(`/v0/availability/header/${at}`);
      if (Number(header.fields.height) !== at) throw new FormError(`this is not the header at height ${at}`);
      await this.prove(header, get);
      const named = fromHex(header.fields.next_stake_table_hash, 32);
      if (at === 0 || named.some((b) => b !== 0)) return named;
    }
  }
}

/** Reports whether a Merkle path shows that a block is in the block tree of `top`. */
export function inTree(top: Header, block: Header, path: string[]): boolean {
  const [size, index] = [Number(top.fields.height), Number(block.fields.height)];
  if (!Number.isSafeInteger(size) || !(index < size) || path.length > 64) return false;
  const root = treeRoot(size, index, hashHeader(block), path.map((node) => fromHex(node, 32)));
  return root !== undefined && equal(root, fromHex(top.fields.block_merkle_tree_root, 32));
}

// Returns the root that a Merkle path of the block tree leads to (RFC 9162), or undefined if its length is wrong.
function treeRoot(size: number, index: number, block: Uint8Array, path: Uint8Array[]): Uint8Array | undefined {
  if (size === 1) return path.length === 0 ? keccak(Uint8Array.of(0), block) : undefined;
  let left = 1;
  while (2 * left < size) left *= 2;
  const [sibling, rest] = [path[path.length - 1], path.slice(0, -1)];
  const below = index < left ? treeRoot(left, index, block, rest) : treeRoot(size - left, index - left, block, rest);
  if (!sibling || !below) return undefined;
  return index < left ? keccak(Uint8Array.of(1), below, sibling) : keccak(Uint8Array.of(1), sibling, below);
}

import {
  DataAvailabilityStatus,
  ExecutionPayloadStatus,
  G2_POINT_AT_INFINITY,
  computeStartSlotAtEpoch,
  computeTimeAtSlot,
  createCachedBeaconState,
  createEmptyEpochCacheImmutableData,
  processSlots,
  stateTransition,
} from "@lodestar/state-transition";
import { type SignedBeaconBlock, type gloas, type phase0, ssz } from "@lodestar/types";
import { toHex } from "@lodestar/utils";

import type { Engine } from "./engine.js";
import { genesisConfig } from "./genesis.js";
import { type State, isGloas, propose } from "./propose.js";

/** Every slot that is a multiple of this number has no block, so that slots and block numbers differ. */
const MISSED_SLOT_INTERVAL = 29;

const UNSIGNED = {
  verifyProposer: false,
  verifySignatures: false,
  verifyStateRoot: false,
  executionPayloadStatus: ExecutionPayloadStatus.valid,
  dataAvailabilityStatus: DataAvailabilityStatus.Available,
};

export interface Block {
  root: string;
  header: phase0.BeaconBlockHeader;
  /** The newest payload that is final if this block is. Under Gloas, that is the parent's payload. */
  settledHash: Uint8Array;
  /** The state after the block. As in Lodestar by default, it is pruned once a later block is finalized. */
  state?: State;
}

/** A beacon chain without competing branches. */
export class Chain {
  readonly blocks: Block[] = [];
  head: Block;
  justified: Block;
  finalized: Block;
  slot = 0;
  private deferred?: gloas.ExecutionRequests;

  constructor(
    private readonly engine: Engine,
    public state: State,
  ) {
    this.head = this.justified = this.finalized = this.append(state);
  }

  /** Processes the next slot, and returns its number. Without attestations, the chain stops finalizing. */
  async nextSlot(attest: boolean): Promise<number> {
    if (++this.slot % MISSED_SLOT_INTERVAL === 0) return this.slot;
    const before = processSlots(this.state, this.slot) as State;
    const { block, hash, deferred } = await propose(this.engine, before, attest, this.deferred);
    const signed = { message: block, signature: G2_POINT_AT_INFINITY } as SignedBeaconBlock;
    this.state = stateTransition(before, signed, UNSIGNED) as State;
    this.deferred = deferred;
    this.head = this.append(this.state);
    // The checkpoints of the first epochs have no root.
    this.justified = this.byRoot(toHex(this.state.currentJustifiedCheckpoint.root)) ?? this.justified;
    this.finalized = this.byRoot(toHex(this.state.finalizedCheckpoint.root)) ?? this.finalized;
    for (const old of this.blocks) {
      if (old.header.slot < this.finalized.header.slot) old.state = undefined;
    }
    await this.engine.updateForkChoice(hash, this.justified.settledHash, this.finalized.settledHash);
    return this.slot;
  }

  /** Schedules the fork, as a new release of a client does, and returns its timestamp. */
  scheduleGloas(epoch: number): number {
    const config = { ...genesisConfig, GLOAS_FORK_EPOCH: epoch };
    const state = ssz.fulu.BeaconState.getViewDU(this.state.node);
    this.state = createCachedBeaconState(state, createEmptyEpochCacheImmutableData(config, state));
    return computeTimeAtSlot(config, computeStartSlotAtEpoch(epoch), state.genesisTime);
  }

  byRoot(root: string): Block | undefined {
    return this.blocks.findLast((block) => block.root === root);
  }

  private append(state: State): Block {
    const header = { ...state.latestBlockHeader.toValue(), stateRoot: state.hashTreeRoot() };
    const block = {
      root: toHex(ssz.phase0.BeaconBlockHeader.hashTreeRoot(header)),
      header,
      settledHash: isGloas(state) ? state.latestBlockHash : state.latestExecutionPayloadHeader.blockHash,
      state,
    };
    this.blocks.push(block);
    return block;
  }
}

// Builds unsigned blocks. In this file, `state` has been advanced to the slot of the new block.
import { BitArray } from "@chainsafe/ssz";
import { BUILDER_INDEX_SELF_BUILD, ForkSeq, MAX_COMMITTEES_PER_SLOT } from "@lodestar/params";
import {
  type CachedBeaconStateFulu,
  type CachedBeaconStateGloas,
  G2_POINT_AT_INFINITY,
  computeEpochAtSlot,
  computeTimeAtSlot,
  getBlockRoot,
  getBlockRootAtSlot,
  getExpectedWithdrawals,
  getRandaoMix,
} from "@lodestar/state-transition";
import { processParentExecutionPayload } from "@lodestar/state-transition/block";
import { type electra, type fulu, type gloas, ssz } from "@lodestar/types";

import type { Attributes, Engine } from "./engine.js";

export type State = CachedBeaconStateFulu | CachedBeaconStateGloas;

export interface Proposal {
  block: fulu.BeaconBlock | gloas.BeaconBlock;
  /** The hash of the block's payload. */
  hash: Uint8Array;
  /** The payload's requests, if the next block has to apply them. */
  deferred?: gloas.ExecutionRequests;
}

export function isGloas(state: State): state is CachedBeaconStateGloas {
  return state.config.getForkSeq(state.slot) >= ForkSeq.gloas;
}

/** Builds the next block. If attest is set, it contains the attestations of all slots since its parent. */
export async function propose(
  engine: Engine,
  state: State,
  attest: boolean,
  deferred?: gloas.ExecutionRequests,
): Promise<Proposal> {
  const proposal = await (isGloas(state) ? proposeGloas(engine, state, deferred) : proposeFulu(engine, state));
  const { block } = proposal;
  block.slot = state.slot;
  block.proposerIndex = state.epochCtx.getBeaconProposer(state.slot);
  block.parentRoot = state.latestBlockHeader.hashTreeRoot();
  block.body.syncAggregate.syncCommitteeBits.uint8Array.fill(0xff);
  for (let slot = state.latestBlockHeader.slot; attest && slot < state.slot; slot++) {
    block.body.attestations.push(attestation(state, slot));
  }
  return proposal;
}

async function proposeFulu(engine: Engine, state: CachedBeaconStateFulu): Promise<Proposal> {
  const { payload, requests } = await engine.execute(attributes(state, state.latestExecutionPayloadHeader.blockHash));
  const block = ssz.fulu.BeaconBlock.defaultValue();
  block.body.executionPayload = payload;
  block.body.executionRequests = requests;
  return { block, hash: payload.blockHash };
}

/** Builds a block whose proposer is also its builder, on a parent whose payload was revealed. */
async function proposeGloas(
  engine: Engine,
  state: CachedBeaconStateGloas,
  parentRequests = ssz.gloas.ExecutionRequests.defaultValue(),
): Promise<Proposal> {
  const block = ssz.gloas.BeaconBlock.defaultValue();
  const bid = block.body.signedExecutionPayloadBid.message;
  block.body.signedExecutionPayloadBid.signature = G2_POINT_AT_INFINITY;
  block.body.parentExecutionRequests = parentRequests;
  bid.parentBlockHash = state.latestExecutionPayloadBid.blockHash;

  // The payload's withdrawals depend on the parent's requests.
  const applied = state.clone(true);
  processParentExecutionPayload(applied, block);
  applied.commit();
  const { payload, requests } = await engine.execute({ ...attributes(applied, bid.parentBlockHash), slot: state.slot });

  bid.slot = state.slot;
  bid.builderIndex = BUILDER_INDEX_SELF_BUILD;
  bid.parentBlockRoot = state.latestBlockHeader.hashTreeRoot();
  bid.blockHash = payload.blockHash;
  bid.prevRandao = payload.prevRandao;
  bid.gasLimit = BigInt(payload.gasLimit);
  bid.executionRequestsRoot = ssz.gloas.ExecutionRequests.hashTreeRoot(requests);
  return { block, hash: payload.blockHash, deferred: requests };
}

function attributes(state: State, parentHash: Uint8Array): Attributes {
  // The function supports Fulu states, although its parameter type omits them.
  const expected = getExpectedWithdrawals(state.config.getForkSeq(state.slot), state as CachedBeaconStateGloas);
  return {
    parentHash,
    parentRoot: state.latestBlockHeader.hashTreeRoot(),
    timestamp: computeTimeAtSlot(state.config, state.slot, state.genesisTime),
    prevRandao: getRandaoMix(state, state.epochCtx.epoch),
    withdrawals: expected.expectedWithdrawals,
  };
}

/** Returns the attestation of a slot's whole committee. A network of this size has one committee per slot. */
function attestation(state: State, slot: number): electra.Attestation {
  const epoch = computeEpochAtSlot(slot);
  const source = epoch === state.epochCtx.epoch ? state.currentJustifiedCheckpoint : state.previousJustifiedCheckpoint;
  return {
    aggregationBits: BitArray.fromBoolArray(Array.from(state.epochCtx.getBeaconCommittee(slot, 0), () => true)),
    committeeBits: BitArray.fromSingleBit(MAX_COMMITTEES_PER_SLOT, 0),
    data: {
      slot,
      index: 0,
      beaconBlockRoot: getBlockRootAtSlot(state, slot),
      source: source.toValue(),
      target: { epoch, root: getBlockRoot(state, epoch) },
    },
    signature: G2_POINT_AT_INFINITY,
  };
}

import { createChainForkConfig } from "@lodestar/config";
import { COMPOUNDING_WITHDRAWAL_PREFIX, FAR_FUTURE_EPOCH, ForkSeq } from "@lodestar/params";
import {
  type CachedBeaconStateFulu,
  createCachedBeaconState,
  createEmptyEpochCacheImmutableData,
  getNextSyncCommittee,
  interopSecretKey,
} from "@lodestar/state-transition";
import { ssz } from "@lodestar/types";
import { fromHex } from "@lodestar/utils";

import type { ExecutionGenesis } from "./engine.js";

export const GWEI_PER_ETH = 1e9;
export const GENESIS_VALIDATORS = 64;
const GENESIS_ETH = 64;

/** Mainnet's configuration, except for these values. */
export const genesisConfig = createChainForkConfig({
  CONFIG_NAME: "ethereum-test",
  DEPOSIT_CHAIN_ID: 1337,
  DEPOSIT_NETWORK_ID: 1337,
  GENESIS_FORK_VERSION: fromHex("0x10001337"),
  ALTAIR_FORK_EPOCH: 0,
  BELLATRIX_FORK_EPOCH: 0,
  CAPELLA_FORK_EPOCH: 0,
  DENEB_FORK_EPOCH: 0,
  ELECTRA_FORK_EPOCH: 0,
  FULU_FORK_EPOCH: 0,
  SECONDS_PER_SLOT: 1,
  SLOT_DURATION_MS: 1000,
  SHARD_COMMITTEE_PERIOD: 2,
  MIN_VALIDATOR_WITHDRAWABILITY_DELAY: 2,
  // Consolidations get the difference between these two limits, which is zero for a small network by default.
  MIN_PER_EPOCH_CHURN_LIMIT_ELECTRA: 8192 * GWEI_PER_ETH,
  MAX_PER_EPOCH_ACTIVATION_EXIT_CHURN_LIMIT: 4096 * GWEI_PER_ETH,
});

/** Returns a Fulu state with active validators. Validator 0 proposes all blocks of the first two epochs. */
export function genesisState(execution: ExecutionGenesis): CachedBeaconStateFulu {
  const state = ssz.fulu.BeaconState.defaultViewDU();
  state.genesisTime = Number(execution.timestamp);
  state.fork.previousVersion = genesisConfig.ELECTRA_FORK_VERSION;
  state.fork.currentVersion = genesisConfig.FULU_FORK_VERSION;
  state.latestBlockHeader.bodyRoot = ssz.fulu.BeaconBlockBody.defaultViewDU().hashTreeRoot();
  state.latestExecutionPayloadHeader.blockHash = fromHex(execution.hash);

  const indices = Uint32Array.from({ length: GENESIS_VALIDATORS }, (_, index) => index);
  for (const index of indices) {
    state.validators.push(
      ssz.phase0.Validator.toViewDU({
        ...ssz.phase0.Validator.defaultValue(),
        pubkey: interopSecretKey(index).toPublicKey().toBytes(),
        withdrawalCredentials: credentials(COMPOUNDING_WITHDRAWAL_PREFIX, new Uint8Array(20).fill(0xee)),
        effectiveBalance: GENESIS_ETH * GWEI_PER_ETH,
        exitEpoch: FAR_FUTURE_EPOCH,
        withdrawableEpoch: FAR_FUTURE_EPOCH,
      }),
    );
    state.balances.push(GENESIS_ETH * GWEI_PER_ETH);
    state.previousEpochParticipation.push(0);
    state.currentEpochParticipation.push(0);
    state.inactivityScores.push(0);
  }
  state.commit();
  state.genesisValidatorsRoot = state.validators.hashTreeRoot();

  const balances = new Uint16Array(GENESIS_VALIDATORS).fill(GENESIS_ETH);
  const { syncCommittee } = getNextSyncCommittee(ForkSeq.fulu, state, indices, balances);
  state.currentSyncCommittee = ssz.altair.SyncCommittee.toViewDU(syncCommittee);
  state.nextSyncCommittee = ssz.altair.SyncCommittee.toViewDU(syncCommittee);
  state.commit();
  return createCachedBeaconState(state, createEmptyEpochCacheImmutableData(genesisConfig, state));
}

/** Returns the withdrawal credentials for an execution address. */
export function credentials(prefix: number, address: Uint8Array): Uint8Array {
  return Uint8Array.of(prefix, ...new Uint8Array(11), ...address);
}

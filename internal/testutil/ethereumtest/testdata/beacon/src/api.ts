// The handlers of the beacon node API. Lodestar defines the routes, parses the requests and encodes the responses.
import { type CompactMultiProof, ProofType, createProof } from "@chainsafe/persistent-merkle-tree";
import { type BeaconApiMethods, registerRoutes } from "@lodestar/api/beacon/server";
import { ApiError } from "@lodestar/api/server";
import { chainConfigToJson } from "@lodestar/config";
import { activePreset, presetToJson } from "@lodestar/params";
import { G2_POINT_AT_INFINITY, processSlots } from "@lodestar/state-transition";
import { getValidatorStatus, mapToGeneralStatus } from "@lodestar/types";
import { fromHex, toHex } from "@lodestar/utils";
import type { FastifyInstance } from "fastify";

import type { Block, Chain } from "./chain.js";
import type { State } from "./propose.js";

type Handlers = { [Namespace in keyof BeaconApiMethods]?: Partial<BeaconApiMethods[Namespace]> };
type ID = string | number;

/** Adds the routes that espresso uses. The other routes of their namespaces respond with status 500. */
export function serveBeaconAPI(server: FastifyInstance, chain: Chain): void {
  const { config } = chain.state;
  const handlers: Handlers = {
    beacon: beaconHandlers(chain),
    config: {
      getSpec: async () => ({ data: { ...presetToJson(activePreset), ...chainConfigToJson(chain.state.config) } }),
      getDepositContract: async () => ({
        data: { chainId: config.DEPOSIT_CHAIN_ID, address: config.DEPOSIT_CONTRACT_ADDRESS },
      }),
    },
    node: {
      getSyncingStatus: async () => ({
        data: {
          headSlot: chain.head.header.slot,
          syncDistance: chain.slot - chain.head.header.slot,
          isSyncing: false,
          isOptimistic: false,
          elOffline: false,
        },
      }),
    },
    debug: { getStateV2: async ({ stateId }) => fromState(chain, stateId, (state) => state.serialize()) },
    proof: {
      getStateProof: async ({ stateId, descriptor }) =>
        fromState(
          chain,
          stateId,
          (state) => createProof(state.node, { type: ProofType.compactMulti, descriptor }) as CompactMultiProof,
        ),
    },
  };
  registerRoutes(server, config, handlers as BeaconApiMethods, Object.keys(handlers) as (keyof Handlers)[]);
}

function beaconHandlers(chain: Chain): Handlers["beacon"] {
  const { genesisTime, genesisValidatorsRoot, config } = chain.state;
  return {
    getGenesis: async () => ({
      data: { genesisTime, genesisValidatorsRoot, genesisForkVersion: config.GENESIS_FORK_VERSION },
    }),
    getBlockHeader: async ({ blockId }) => {
      const block = findBlock(chain, blockId) ?? chain.byRoot(String(blockId));
      if (!block) throw new ApiError(404, `no block ${blockId}`);
      const header = { message: block.header, signature: G2_POINT_AT_INFINITY };
      return { data: { root: fromHex(block.root), canonical: true, header }, meta: metadata(chain, block.header.slot) };
    },
    getStateValidators: async ({ stateId, validatorIds, statuses }) =>
      fromState(chain, stateId, (state) => listValidators(state, validatorIds, statuses)),
    getStateFork: async ({ stateId }) => fromState(chain, stateId, (state) => state.fork.toValue()),
    getPendingDeposits: async ({ stateId }) => fromState(chain, stateId, (state) => state.pendingDeposits.toValue()),
    getPendingPartialWithdrawals: async ({ stateId }) =>
      fromState(chain, stateId, (state) => state.pendingPartialWithdrawals.toValue()),
    getPendingConsolidations: async ({ stateId }) =>
      fromState(chain, stateId, (state) => state.pendingConsolidations.toValue()),
  };
}

function listValidators(state: State, ids: ID[] = [], statuses: string[] = []) {
  const matches = (filter: ID[], ...names: string[]) =>
    filter.length === 0 || filter.some((list) => `${list}`.split(",").some((name) => names.includes(name)));
  return state.validators
    .getAllReadonlyValues()
    .map((validator, index) => ({
      index,
      validator,
      balance: state.balances.get(index),
      status: getValidatorStatus(validator, state.epochCtx.epoch),
    }))
    .filter(({ index, validator }) => matches(ids, String(index), toHex(validator.pubkey)))
    .filter(({ status }) => matches(statuses, status, mapToGeneralStatus(status)));
}

/** Returns the block with the given name or slot. */
function findBlock(chain: Chain, id: ID): Block | undefined {
  if (id === "head" || id === "justified" || id === "finalized") return chain[id];
  return chain.blocks.findLast((block) => String(block.header.slot) === String(id));
}

/** Returns the state with the given name, root or slot, unless it has been pruned. */
function findState(chain: Chain, id: ID): State | undefined {
  const block = findBlock(chain, id) ?? chain.blocks.findLast(({ header }) => toHex(header.stateRoot) === id);
  if (block) return block.state;
  const beforeMissedSlot = Number(id) <= chain.slot ? findBlock(chain, Number(id) - 1)?.state : undefined;
  return beforeMissedSlot && (processSlots(beforeMissedSlot, Number(id)) as State);
}

function fromState<T>(chain: Chain, id: ID, read: (state: State) => T) {
  const state = findState(chain, id);
  if (!state) throw new ApiError(404, `no state ${id}`);
  return { data: read(state), meta: metadata(chain, state.slot) };
}

function metadata(chain: Chain, slot: number) {
  return {
    version: chain.state.config.getForkName(slot),
    finalized: slot <= chain.finalized.header.slot,
    executionOptimistic: false,
  };
}

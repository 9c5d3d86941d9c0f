import { connect } from "node:net";

import { type capella, type electra, type gloas, ssz } from "@lodestar/types";
import { fromHex, toHex } from "@lodestar/utils";

const FEE_RECIPIENT = `0x${"fe".repeat(20)}`;
const GAS_LIMIT = 60_000_000;

export interface ExecutionGenesis {
  hash: string;
  timestamp: string;
}

/** The values of a payload that the beacon chain determines. */
export interface Attributes {
  parentHash: Uint8Array;
  parentRoot: Uint8Array;
  timestamp: number;
  prevRandao: Uint8Array;
  withdrawals: capella.Withdrawal[];
  /** The slot, which payloads only contain under Gloas. */
  slot?: number;
}

/** A payload that geth has executed, and its requests to the beacon chain. */
export interface Executed {
  payload: electra.ExecutionPayload;
  requests: gloas.ExecutionRequests;
}

type PayloadJSON = Record<Exclude<keyof electra.ExecutionPayload, "transactions" | "withdrawals">, string> & {
  transactions: string[];
};

/** A client for geth's Engine API, over its IPC socket. */
export class Engine {
  constructor(private readonly socket: string) {}

  genesis(): Promise<ExecutionGenesis> {
    return this.call("eth_getBlockByNumber", "0x0", false);
  }

  /** Builds a payload from geth's transaction pool, and has geth validate it. */
  async execute(attributes: Attributes): Promise<Executed> {
    // The Engine API returns an empty payload until the full one is ready, so its result would depend on timing.
    const { executionPayload, executionRequests } = await this.call<{
      executionPayload: PayloadJSON;
      executionRequests: string[];
    }>("testing_buildBlockV1", toHex(attributes.parentHash), encodeAttributes(attributes), null, null);
    const method = attributes.slot === undefined ? "engine_newPayloadV4" : "engine_newPayloadV5";
    requireValid(await this.call(method, executionPayload, [], toHex(attributes.parentRoot), executionRequests));
    return {
      payload: decodePayload(executionPayload, attributes.withdrawals),
      requests: decodeRequests(executionRequests),
    };
  }

  async updateForkChoice(head: Uint8Array, safe: Uint8Array, finalized: Uint8Array): Promise<void> {
    const choice = { headBlockHash: toHex(head), safeBlockHash: toHex(safe), finalizedBlockHash: toHex(finalized) };
    const result = await this.call<{ payloadStatus: { status: string } }>("engine_forkchoiceUpdatedV3", choice, null);
    requireValid(result.payloadStatus);
  }

  /** Sends one request on a new connection, so that geth can restart between requests. */
  private async call<T>(method: string, ...params: unknown[]): Promise<T> {
    const connection = connect(this.socket).setEncoding("utf8");
    connection.write(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
    let text = "";
    for await (const chunk of connection) {
      text += chunk;
      if (text.endsWith("\n")) break;
    }
    const response = JSON.parse(text) as { result: T; error?: unknown };
    if (response.error) throw new Error(`${method}: ${JSON.stringify(response.error)}`);
    return response.result;
  }
}

function requireValid(result: { status: string }): void {
  if (result.status !== "VALID") throw new Error(`geth rejected the payload: ${JSON.stringify(result)}`);
}

function encodeAttributes(attributes: Attributes): object {
  const quantity = (value: number | bigint) => `0x${value.toString(16)}`;
  const { slot } = attributes;
  return {
    timestamp: quantity(attributes.timestamp),
    prevRandao: toHex(attributes.prevRandao),
    suggestedFeeRecipient: FEE_RECIPIENT,
    parentBeaconBlockRoot: toHex(attributes.parentRoot),
    withdrawals: attributes.withdrawals.map((withdrawal) => ({
      index: quantity(withdrawal.index),
      validatorIndex: quantity(withdrawal.validatorIndex),
      address: toHex(withdrawal.address),
      amount: quantity(withdrawal.amount),
    })),
    ...(slot === undefined ? {} : { slotNumber: quantity(slot), targetGasLimit: quantity(GAS_LIMIT) }),
  };
}

function decodePayload(json: PayloadJSON, withdrawals: capella.Withdrawal[]): electra.ExecutionPayload {
  return {
    parentHash: fromHex(json.parentHash),
    feeRecipient: fromHex(json.feeRecipient),
    stateRoot: fromHex(json.stateRoot),
    receiptsRoot: fromHex(json.receiptsRoot),
    logsBloom: fromHex(json.logsBloom),
    prevRandao: fromHex(json.prevRandao),
    blockNumber: Number(json.blockNumber),
    gasLimit: Number(json.gasLimit),
    gasUsed: Number(json.gasUsed),
    timestamp: Number(json.timestamp),
    extraData: fromHex(json.extraData),
    baseFeePerGas: BigInt(json.baseFeePerGas),
    blockHash: fromHex(json.blockHash),
    transactions: json.transactions.map((transaction) => fromHex(transaction)),
    withdrawals,
    blobGasUsed: BigInt(json.blobGasUsed),
    excessBlobGas: BigInt(json.excessBlobGas),
  };
}

/** Decodes the lists of EIP-7685, which each start with their type. Empty lists are omitted. */
function decodeRequests(lists: string[]): gloas.ExecutionRequests {
  const ofType = (type: string) => fromHex(lists.find((list) => list.startsWith(type))?.slice(type.length) ?? "");
  return {
    deposits: ssz.gloas.DepositRequests.deserialize(ofType("0x00")),
    withdrawals: ssz.gloas.WithdrawalRequests.deserialize(ofType("0x01")),
    consolidations: ssz.gloas.ConsolidationRequests.deserialize(ofType("0x02")),
    builderDeposits: ssz.gloas.BuilderDepositRequests.deserialize(ofType("0x03")),
    builderExits: ssz.gloas.BuilderExitRequests.deserialize(ofType("0x04")),
  };
}

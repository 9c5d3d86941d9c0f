// Reads the latest finalized checkpoint from the light client contract on Ethereum (docs/operators/syncing.md).
import { keccak } from "./block.js";
import { concat, fromHex, toBigInt, toHex, uint, type Integer } from "./bytes.js";
import { scrub, send } from "./http.js";

/** A checkpoint on Ethereum from which a Verifier can start. Before the first checkpoint, it is the genesis block. */
export interface TrustedCheckpoint {
  chainID: Integer;
  avs: string;
  epochBlocks: number;
  height: number;
  block: Uint8Array;
  /** Whether the checkpoint is so old that the stake which signed it may no longer be slashable. */
  expired: boolean;
  /** Returns the light client's commitment to an epoch's stake table, or zeros if it has none. */
  tableOf(epoch: number): Promise<Uint8Array>;
}

/** The fields of a deployment file that identify a network. */
export interface Deployment {
  chain_id: Integer;
  espresso_avs: string;
}

export interface EthereumOptions {
  timeoutMs?: number; // timeout for one request to one endpoint
  fetch?: typeof fetch;
}

/**
 * Reads the latest checkpoint as of Ethereum's finalized block. It finds the current light client through the AVS
 * contract, so it follows a replacement. If there are several JSON-RPC URLs, a majority of them must agree.
 */
export async function latestCheckpoint(
  deployment: Deployment, rpc: string[], options: EthereumOptions = {},
): Promise<TrustedCheckpoint> {
  const ethereum = new Endpoints(rpc, options);
  const chainID = BigInt(await ethereum.agreed("eth_chainId", []));
  if (chainID !== BigInt(deployment.chain_id)) {
    throw new Error(`the deployment is for chain ${deployment.chain_id}, but the RPC serves chain ${chainID}`);
  }
  const light = await ethereum.lightClient(deployment.espresso_avs);
  const [[height, block, epoch], [epochBlocks]] = await Promise.all([
    light.call("finalized()"), light.call("parameters()"),
  ]);
  const [, , expires] = await light.call("epochAge(uint64)", toBigInt(epoch!));
  return {
    chainID: deployment.chain_id, avs: deployment.espresso_avs, epochBlocks: Number(toBigInt(epochBlocks!)),
    height: Number(toBigInt(height!)), block: block!, expired: toBigInt(expires!) < light.at,
    // The finalized block is read again, because endpoints only keep the state of recent blocks.
    tableOf: async (e) => {
      const current = await ethereum.lightClient(deployment.espresso_avs);
      return (await current.call("tableOf(uint64)", BigInt(e)))[0]!;
    },
  };
}

// Errors name an endpoint by its position, because a URL can contain an API key.
class Endpoints {
  private readonly majority: number;

  constructor(private readonly urls: string[], private readonly options: EthereumOptions) {
    if (urls.length === 0) throw new TypeError("no Ethereum JSON-RPC URL was given");
    this.majority = Math.floor(urls.length / 2) + 1;
  }

  /** Returns the current light client at the highest block that a majority reports as finalized. */
  async lightClient(avs: string) {
    const blocks = await this.results<{ number: string }>("eth_getBlockByNumber", ["finalized", false]);
    const at = blocks.map((b) => BigInt(b.number)).sort((a, b) => Number(b - a))[this.majority - 1]!;
    const [word] = await this.call(avs, at, "LIGHT_CLIENT()", []);
    const address = toHex(word!.subarray(12));
    return { at, call: (signature: string, ...args: bigint[]) => this.call(address, at, signature, args) };
  }

  private async call(to: string, at: bigint, signature: string, args: bigint[]): Promise<Uint8Array[]> {
    const selector = keccak(new TextEncoder().encode(signature)).subarray(0, 4);
    const data = toHex(concat(selector, ...args.map((a) => uint(a, 32))));
    const out = fromHex(await this.agreed("eth_call", [{ to, data }, `0x${at.toString(16)}`]));
    if (out.length < 32) throw new Error(`there is no contract at ${to} as of the finalized Ethereum block ${at}`);
    return Array.from({ length: Math.floor(out.length / 32) }, (_, i) => out.subarray(32 * i, 32 * i + 32));
  }

  /** Returns the result that a majority of the endpoints return. */
  async agreed(method: string, params: unknown[]): Promise<string> {
    const results = (await this.results<string>(method, params)).map((r) => String(r).toLowerCase());
    const result = results.find((r) => results.filter((other) => other === r).length >= this.majority);
    if (result === undefined) throw new Error(`${method}: the Ethereum endpoints disagree`);
    return result;
  }

  private async results<T>(method: string, params: unknown[]): Promise<T[]> {
    const all = await Promise.allSettled(this.urls.map((url) => this.request<T>(url, method, params)));
    const results = all.flatMap((r) => (r.status === "fulfilled" ? [r.value] : []));
    if (results.length >= this.majority) return results;
    const errors = all.flatMap((r, i) => (r.status === "fulfilled" ? [] : [
      `endpoint ${i + 1}: ${scrub(String(r.reason), this.urls[i]!)}`,
    ]));
    throw new Error(`${method} failed on Ethereum: ${errors.join("; ")}`);
  }

  private async request<T>(url: string, method: string, params: unknown[]): Promise<T> {
    const response = await send(this.options.fetch ?? fetch, url, "", {
      method: "POST", headers: { "content-type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
      signal: AbortSignal.timeout(this.options.timeoutMs ?? 10_000),
    });
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    const { result, error } = (await response.json()) as { result?: T; error?: { message: string } };
    if (result === undefined || result === null) throw new Error(error?.message ?? "the response has no result");
    return result;
  }
}

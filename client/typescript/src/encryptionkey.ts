// Fetches and verifies the public keys for encrypted transactions.
import { hashHeader, keccak } from "./block.js";
import { equal, fromBase64, fromHex, fromTagged } from "./bytes.js";
import { publicOf, type EncryptionKey } from "./encrypted.js";
import type { Get } from "./history.js";
import type { Dealing, Finality, Header, Limits } from "./types.js";
import { checked, must, type Verifier } from "./verifier.js";

/** Thrown if the current epoch provably has no key for encrypted transactions. Retry in a later epoch. */
export class NoEncryptionKeyError extends Error {}

/** The first epoch that can have an encryption key. */
export const firstKeyEpoch = 2;

/** Fetches and verifies the finality proof for a height, or for the latest block. */
export async function finalHeader(v: Verifier, height: number | "latest", get: Get): Promise<Header> {
  const proof = await get<Finality>(`/v0/checkpoint/${height}`);
  await v.prepare(proof, get);
  const header = v.finality(proof);
  must(height === "latest" || Number(header.fields.height) === height, "the proof is for a different height");
  return header;
}

/** Returns the verified key of an epoch, or undefined if the previous epoch's headers prove that there is none. */
export function fetchEncryptionKey(v: Verifier, epoch: number, get: Get): Promise<EncryptionKey | undefined> {
  return checked(async () => {
    if (epoch < firstKeyEpoch) return undefined;
    const response = await get<Dealing>(`/v0/node/dealing/${epoch}`);
    const dealing = fromBase64(response.dealing);
    if (dealing.length === 0) return proveNoDealing(v, epoch, get);
    const { fields } = await finalHeader(v, Number(response.height), get);
    must(Number(fields.slot.epoch) === epoch - 1, "the dealing is not from a block of the previous epoch");
    must(equal(keccak(dealing), fromHex(fields.coin_seed, 32)), "the block commits to a different dealing");
    return { epoch, point: publicOf(dealing) };
  });
}

// Follows the parent hashes back from the last block of the previous epoch.
async function proveNoDealing(v: Verifier, epoch: number, get: Get): Promise<undefined> {
  const [first, last] = [(epoch - 1) * v.epochBlocks + 1, epoch * v.epochBlocks];
  let want = hashHeader(await finalHeader(v, last, get));
  const page = Math.max(1, Number((await get<Limits>("/v0/availability/limits")).small_object_range_limit) || 1);
  for (let until = last + 1; until > first; ) {
    const count = Math.min(page, until - first);
    const headers = await get<Header[]>(`/v0/availability/header/${until - count}/${until}`);
    must(headers.length === count, "the node sent the wrong number of headers");
    for (const header of headers.reverse()) {
      must(equal(hashHeader(header), want), "a header is not in the chain");
      must(fromHex(header.fields.coin_seed, 32).every((b) => b === 0), "the node withheld the dealing");
      want = fromTagged("BLOCK", header.fields.parent);
    }
    until -= count;
  }
  return undefined;
}

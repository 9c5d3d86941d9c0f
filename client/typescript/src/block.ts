// Block hashes, and the statements that operators sign (docs/internals/protocol.md, section 2).
import { keccak_256 } from "@noble/hashes/sha3";
import { concat, fromHex, fromTagged, uint, type Integer } from "./bytes.js";
import type { Header, Rank, Slot } from "./types.js";

export const keccak = (...parts: Uint8Array[]): Uint8Array => keccak_256(concat(...parts));

const text = (s: string) => new TextEncoder().encode(s);
const word = (v: Integer) => uint(v, 32);
const slotWords = (s: Slot) => [s.epoch, s.era, s.view, s.lane].map(word);
const addressWord = (a: string) => concat(new Uint8Array(12), fromHex(a, 20));

/** Returns a block's hash, which is keccak256 over its 26 hashed fields as 32-byte words. */
export function hashHeader(h: Header): Uint8Array {
  const f = h.fields;
  const hash = (s: string) => fromHex(s, 32);
  return keccak(
    ...slotWords(f.slot), word(f.height), fromTagged("BLOCK", f.parent), ...slotWords(f.justify), word(f.flags),
    fromTagged("HASH", f.payload_commitment), word(f.payload_size), hash(f.da_certificate), word(f.l1_finalized.number),
    hash(f.l1_finalized.hash), word(f.timestamp_millis), hash(f.block_merkle_tree_root), word(f.proposer),
    addressWord(f.fee_info.account), word(f.fee_info.amount_gwei), hash(f.next_stake_table_hash), hash(f.coin_seed),
    hash(f.beacon_input), hash(f.beacon_output), hash(f.beacon_proof),
  );
}

/** The signature domain. A signature for one chain or AVS is not valid for another. */
export interface Domain {
  chainID: Integer;
  avs: string;
}

const rankType = "Rank(uint64 epoch,uint64 era,uint64 view)";
const slotType = "Slot(uint64 epoch,uint64 era,uint64 view,uint32 lane)";
const typeHash = (type: string) => keccak(text(type));

/** Returns the EIP-712 domain separator. */
export function separatorOf(domain: Domain): Uint8Array {
  return keccak(
    typeHash("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)"),
    typeHash("Espresso AVS"), typeHash("1"), word(domain.chainID), addressWord(domain.avs),
  );
}

/** Returns the EIP-712 digest for the hash of a statement. */
export function digest(domain: Domain, statement: Uint8Array): Uint8Array {
  return keccak(Uint8Array.of(0x19, 0x01), separatorOf(domain), statement);
}

/** Returns the digest that an operator signs to vote for a block. */
export function voteDigest(domain: Domain, slot: Slot, block: Uint8Array, justify: Rank): Uint8Array {
  const rank = keccak(typeHash(rankType), ...[justify.epoch, justify.era, justify.view].map(word));
  return digest(domain, keccak(
    typeHash("Vote(Slot slot,bytes32 block,Rank justify)" + rankType + slotType),
    keccak(typeHash(slotType), ...slotWords(slot)), block, rank,
  ));
}

/** Returns the digest that an operator signs to confirm that a payload was encoded correctly. */
export function availabilityDigest(domain: Domain, epoch: Integer, payload: Uint8Array): Uint8Array {
  return digest(domain, keccak(typeHash("Availability(uint64 epoch,bytes32 payload)"), word(epoch), payload));
}

/** Returns a transaction's hash, which is the value in its TX~… identifier. */
export function hashTransaction(namespace: Integer | bigint, data: Uint8Array): Uint8Array {
  const mark = Uint8Array.of(0xc0, 0x7f);
  const little = (v: Integer | bigint) => uint(v, 8).reverse();
  return keccak(text("Transaction"), mark, text("namespace"), mark, little(namespace), little(data.length), data);
}

// Writes gloas.ssz and gloas.json with Lodestar's types. README.md has the commands.
import {createHash} from "node:crypto";
import {writeFileSync} from "node:fs";
import {Tree} from "@chainsafe/persistent-merkle-tree";
import {ContainerType} from "@chainsafe/ssz";
import {ssz} from "@lodestar/types";

let counter = 0;
const random = (length) => createHash("shake256", {outputLength: length}).update(String(counter++)).digest();
const hex = (bytes) => "0x" + Buffer.from(bytes).toString("hex");

// Returns a value with no empty field. Only the ends of a vector are filled, so that the state compresses well.
function fill(type, length = 6) {
  const value = type.defaultValue();
  if (type.fields) return Object.fromEntries(Object.entries(type.fields).map(([name, t]) => [name, fill(t)]));
  if (typeof value === "boolean") return random(1)[0] < 128;
  if (typeof value === "number") return random(2).readUIntLE(0, Math.min(type.byteLength, 2));
  if (typeof value === "bigint") return random(8).readBigUInt64LE();
  if (value instanceof Uint8Array) return random(value.length);
  if (!Array.isArray(value)) {
    value.set(value.bitLen - 1, true);
    return value;
  }
  if (value.length === 0) return Array.from({length}, () => fill(type.elementType));
  for (const i of [0, value.length - 1]) value[i] = fill(type.elementType);
  return value;
}

const type = ssz.gloas.BeaconState;
const state = fill(type);
state.slot = 3207;
state.validators = fill(type.fields.validators, 23);
state.balances = fill(type.fields.balances, 23);
state.proposerLookahead = state.proposerLookahead.map((_, i) => i % 23);

// Returns the leaf and then its branch, from the bottom up.
function prove(type, value, ...path) {
  const tree = new Tree(type.toViewDU(value).node);
  const {gindex} = type.getPathInfo(path);
  return Buffer.concat([tree.getRoot(gindex), ...tree.getSingleProof(gindex)]);
}
// Lodestar stores a validator as a single node, so the branch within it needs a plain container.
const validator = new ContainerType(ssz.phase0.Validator.fields);
// These validators are at the edges of the registry's subtrees.
const proofs = [23, 24, 50, 51, 20, 21, 22].map((place) => ({
  slot: 3200 + place,
  proposers: hex(prove(type, state, "proposerLookahead", place)),
  credentials: hex(Buffer.concat([
    prove(validator, state.validators[place % 23], "withdrawalCredentials"),
    prove(type, state, "validators", place % 23).subarray(32),
  ])),
}));
writeFileSync("gloas.ssz", type.serialize(state));
writeFileSync("gloas.json", JSON.stringify({root: hex(type.hashTreeRoot(state)), proofs}, null, 2) + "\n");

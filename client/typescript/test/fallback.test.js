import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Client, parseJSON, ProofError, Verifier } from "../dist/index.js";

// The responses of Go nodes whose chains have no steady commit for a long time (fallback_test.go).
const file = new URL("../testdata/fallback.json", import.meta.url);
const { epochs, distant, forged, invalid } = parseJSON(readFileSync(file, "utf8"));

function nodeOf({ answers }) {
  const fetch = async (url) => {
    const answer = answers[new URL(url).pathname];
    return new Response(JSON.stringify(answer ?? { error: url, reason: "not_found" }), { status: answer ? 200 : 404 });
  };
  return new Client(["http://node.invalid"], { fetch });
}

const anchored = ({ genesis, anchor }) =>
  new Verifier({
    chainID: genesis.chain_id,
    avs: genesis.avs,
    epochBlocks: genesis.epoch_blocks,
    height: 40,
    block: Buffer.from(anchor.slice(2), "hex"),
    tableOf: async () => new Uint8Array(32),
  });

const proofOf = (chain) => chain.answers["/v0/availability/block/36/namespace/42"].proof.finality;

test("passes fallback epochs and distant commits, from genesis and from a checkpoint", async () => {
  for (const chain of [epochs, distant]) {
    for (const verifier of [new Verifier(chain.genesis), anchored(chain)]) {
      for (const h of chain.heights) assert.equal((await nodeOf(chain).verified(verifier, h, 42)).height, h);
    }
  }
});

test("rejects a Merkle path around the trusted checkpoint", async () => {
  const verifier = anchored(epochs);
  await nodeOf(epochs).verified(verifier, 36, 42);
  await assert.rejects(nodeOf(forged).verified(verifier, 36, 42), ProofError);
  assert.throws(() => verifier.finality(proofOf(forged)), /not known to be an ancestor/);
});

test("rejects false openings and Merkle paths", async () => {
  const [verifier, valid] = [new Verifier(epochs.genesis), proofOf(epochs)];
  await nodeOf(epochs).verified(verifier, 64, 42);
  verifier.finality(valid);
  const { parent } = proofOf(forged).checkpoint;
  const all = {
    ...invalid,
    "a short path": { ...valid, tree_path: valid.tree_path.slice(1) },
    "no path": { ...valid, tree_path: [] },
    "headers as well": { ...valid, path: [valid.checkpoint.child] },
    "another block": { ...proofOf(forged), checkpoint: valid.checkpoint },
    "another parent": { ...proofOf(forged), checkpoint: { ...valid.checkpoint, parent } },
  };
  for (const [name, proof] of Object.entries(all)) assert.throws(() => verifier.finality(proof), ProofError, name);
});

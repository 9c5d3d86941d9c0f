import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { decodeReference, referenceWindow } from "../dist/blob.js";
import { fromBase64, toBase64, toHex } from "../dist/bytes.js";
import { Client, parseJSON, ProofError, Verifier } from "../dist/index.js";

// These are a Go node's responses, and the Go client's results (blobs_test.go).
const file = readFileSync(new URL("../testdata/blobs.json", import.meta.url), "utf8");
const chain = parseJSON(file.replace(/<(\d+)>/g, (_, n) => "A".repeat(n)));
const v = new Verifier(chain.table);
const bytes = (text) => new TextEncoder().encode(text);
const error = (status, reason) => new Response(JSON.stringify({ reason }), { status });

const clientFor = (replace = () => {}, options = {}) => new Client(["http://node.example"], {
  blobs: true,
  pauseMs: 1,
  timeoutMs: 120_000,
  ...options,
  fetch: async (url, init) => {
    const path = new URL(url).pathname;
    const body = chain.openings[path] ? fromBase64(chain.openings[path]) : JSON.stringify(chain.answers[path]);
    return replace(path, init) ?? (body ? new Response(body) : error(404, "not_found"));
  },
});

async function check(nodes, from, to) {
  for await (const block of nodes.follow(v, from, 42, AbortSignal.timeout(240_000))) {
    assert.equal(block.height, from++);
    assert.deepEqual(block.transactions.map(toBase64), chain.want[block.height] ?? []);
    if (block.height === to) return;
  }
}

test("follow yields the same transactions as Go, wherever it starts", async () => {
  assert.equal(referenceWindow, chain.window);
  await check(clientFor(), 30, 36);
  await check(clientFor(), 36, 36);
});

test("follow never treats an unproven blob as empty", async () => {
  const otherProof = fromBase64(chain.openings["/v0/availability/blob/30/42/2"]);
  const otherBlob = fromBase64(chain.openings["/v0/availability/blob/36/42/1"]);
  const noShares = Uint8Array.of(1, 1, 2, 0, 0, 0, 0);
  const lies = [error(404, "not_found"), error(410, "pruned"), error(400, "bad_request"),
    ...[null, noShares, otherProof, otherBlob, new Uint8Array(1 << 20)].map((body) => new Response(body))];
  await check(clientFor((path) => (path.endsWith("/blob/30/42/1") ? lies.pop() : undefined)), 30, 30);
  assert.equal(lies.length, 0);
});

test("follow finishes on a link that is too slow for parallel downloads", async () => {
  let active = [];
  let requests = 0;
  const slowLink = (path) => path.includes("/blob/") ? new Promise((respond) => {
    requests++;
    const peers = active;
    peers.push(path);
    setImmediate(() => {
      if (active === peers) active = [];
      const fits = peers.length === 1 || requests > 20;
      respond(fits ? new Response(fromBase64(chain.openings[path])) : error(504, "timeout"));
    });
  }) : undefined;
  await check(clientFor(slowLink), 30, 30);
  assert.ok(requests <= 4, `${requests} requests for two blobs`);
});

test("submitBlob sends nothing if it could not verify the result", async () => {
  const nodes = clientFor(() => assert.fail("a request was sent"));
  await assert.rejects(nodes.submitBlob({ epochBlocks: 0 }, 42, [bytes("spare")]), /epoch_blocks/);
});

test("submitBlob uses a reservation, and proves that its transactions are final", async () => {
  const sent = [];
  const author = (height, index) => (path, init) => {
    if (path !== "/v0/submit/blob/42") return undefined;
    sent.push(init.headers.signed);
    return new Response(JSON.stringify({ height, index }));
  };
  const reservation = { send: (hash, _, request) => request("http://seller.example", { signed: toHex(hash) }) };
  assert.equal((await clientFor(author(36, 1), { reservation }).submitBlob(v, 42, [bytes("spare")])).height, 36);
  assert.deepEqual(sent, [chain.submission]);
  await assert.rejects(clientFor(author(36, 1)).submitBlob(v, 42, [bytes("share")]), ProofError);
  await assert.rejects(clientFor(author(33, 2)).submitBlob(v, 42, [bytes("spare")]), ProofError);
});

test("blobs cannot be combined with encryption", async () => {
  await assert.rejects(clientFor().submitBlob(v, 42, [bytes("espresso/cipher\x01")]), /cannot be combined/);
  await assert.rejects(clientFor().followDecrypted(v, 30, 42).next(), /cannot be combined/);
  await assert.rejects(clientFor(undefined, { decrypt: true }).follow(v, 30, 42).next(), /cannot be combined/);
});

test("decodeReference notices every change to a reference, and never throws", () => {
  const tx = fromBase64(chain.answers["/v0/availability/block/36/namespace/42"].transactions[1].payload);
  const original = decodeReference(tx);
  for (let at = 0; at < tx.length; at += at < 160 ? 1 : 97) {
    assert.notDeepEqual(decodeReference(tx.with(at, tx[at] ^ 0xff)), original);
    assert.notDeepEqual(decodeReference(tx.subarray(0, at)), original);
  }
});

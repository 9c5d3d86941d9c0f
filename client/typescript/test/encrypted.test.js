import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { keccak } from "../dist/block.js";
import { fromBase64, fromHex, toHex } from "../dist/bytes.js";
import { Decrypter } from "../dist/decrypter.js";
import { encrypt, isCiphertext, publicOf } from "../dist/encrypted.js";
import { Client, parseJSON, ProofError, Verifier } from "../dist/index.js";

const load = (name) => parseJSON(readFileSync(new URL(`../testdata/${name}.json`, import.meta.url), "utf8"));
const bytes = (text) => new TextEncoder().encode(text);

// These are the inputs and results of the Go implementation (core/encrypted/vector_test.go).
const vectors = load("encrypted");
const scope = { separator: fromHex(vectors.separator), namespace: 42n, fair: false };
const keyOf = (epoch) => vectors.dealings[epoch] && { epoch, point: publicOf(fromBase64(vectors.dealings[epoch])) };
const ciphertexts = vectors.encrypt.map((v) =>
  encrypt(scope, bytes(v.text.repeat(v.repeat)), v.epochs.map(keyOf), new Uint8Array(32).fill(v.seed)));

test("encrypt produces the same bytes as Go", () => {
  assert.deepEqual(ciphertexts.map((tx) => toHex(keccak(tx))), vectors.encrypt.map((v) => v.hash));
});

test("Decrypter delivers and drops the same transactions as Go", () => {
  const build = ({ base, size, patches }) => {
    const tx = new Uint8Array(size);
    if (base >= 0) tx.set(ciphertexts[base].subarray(0, size));
    for (const [at, patch] of Object.entries(patches)) tx.set(fromBase64(patch), Number(at));
    return tx;
  };
  const decrypter = new Decrypter(scope);
  const delivered = vectors.blocks.flatMap(({ height, epoch, padded, txs }) =>
    decrypter.next({ height, padded, transactions: txs.map(build) }, keyOf(epoch)));
  const outcome = (c) => c.dropped ?? `${toHex(keccak(c.plaintext))}@${c.keyHeight}`;
  assert.deepEqual(delivered.map((b) => b.ciphertexts.map(outcome)), vectors.blocks.map((b) => b.outcomes));
});

// These are a Go node's responses (decryption_test.go).
const chain = load("decryption");
const clientFor = (answers, options) => new Client(["http://node.example"], {
  ...options,
  fetch: async (url) => {
    const answer = answers[new URL(url).pathname];
    return new Response(JSON.stringify(answer ?? { reason: "not_found" }), { status: answer ? 200 : 404 });
  },
});

test("the client encrypts, and follows a namespace with plaintexts in place", async () => {
  const [v, nodes] = [new Verifier(chain.table), clientFor(chain.answers, { maxAgeMs: 0 })];
  assert.ok(isCiphertext(await nodes.encrypt(v, 42, bytes("hello"))));
  await assert.rejects(clientFor(chain.answers).encrypt(v, 42, bytes("hello")), /use a node that is in sync/);
  const { value } = await nodes.followDecrypted(v, 49, 42, AbortSignal.timeout(120_000)).next();
  assert.deepEqual(value.transactions, [bytes("secret"), bytes("plain")]);
  assert.equal(value.ciphertexts[0].keyHeight, 51);
});

test("follow only decrypts with the decrypt option", async () => {
  const v = new Verifier(chain.table);
  const first = async (options) =>
    (await clientFor(chain.answers, options).follow(v, 49, 42, AbortSignal.timeout(120_000)).next()).value;
  assert.ok(isCiphertext((await first({})).transactions[0]));
  assert.deepEqual((await first({ decrypt: true })).transactions, [bytes("secret"), bytes("plain")]);
});

test("a node cannot withhold or replace an encryption key", async () => {
  const v = new Verifier(chain.table);
  const real = chain.answers["/v0/node/dealing/3"];
  const earlier = { ...chain.answers, "/v0/node/dealing/2": real };
  await assert.rejects(clientFor(earlier).encryptionKey(v, 2), ProofError);
  const replaced = { ...chain.answers, "/v0/node/dealing/3": { ...real, dealing: vectors.dealings[5] } };
  await assert.rejects(clientFor(replaced).encryptionKey(v, 3), ProofError);
  const withheld = { ...chain.answers, "/v0/node/dealing/3": { ...real, dealing: "" },
    "/v0/availability/header/33/49": chain.answers["/v0/availability/header/17/33"] };
  await assert.rejects(clientFor(withheld).encryptionKey(v, 3), ProofError);
  assert.equal(await clientFor(chain.answers).encryptionKey(v, 2), undefined);
});

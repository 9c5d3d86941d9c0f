import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import {
  Client,
  NodeError,
  NotYetKnownError,
  parseJSON,
  ProofError,
  transactionName,
  Verifier,
} from "../dist/index.js";

// These are a Go node's responses, and the Go client's results for them (vectors_test.go).
const text = readFileSync(new URL("../testdata/vectors.json", import.meta.url), "utf8");
const vectors = parseJSON(text);
const clone = structuredClone;
const proofAt = (height, namespace) =>
  clone(vectors.answers[`/v0/availability/block/${height}/namespace/${namespace}`].proof);
const base64 = (tx) => Buffer.from(tx).toString("base64");

let server, url, submitted;
before(async () => {
  // Verifying signatures can block the event loop for longer than the keep-alive timeout.
  server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    let body = "";
    request.on("data", (part) => (body += part));
    request.on("end", () => {
      if (request.method === "POST") submitted = body;
      const answer = request.method === "POST" ? "TX~" : vectors.answers[request.url.split("?")[0]];
      response.statusCode = answer === undefined ? 404 : 200;
      response.end(JSON.stringify(answer ?? { error: "not decided", reason: "not_found", hint: "later" }));
    });
  });
  await new Promise((done) => server.listen(0, "127.0.0.1", done));
  url = `http://127.0.0.1:${server.address().port}`;
});
after(() => server.close());

const nodes = (...urls) => new Client(urls.length ? urls : [url], { pauseMs: 1 });

test("finds what the Go client finds, through all epochs", async () => {
  const verifier = new Verifier(vectors.table);
  for (const want of vectors.cases) {
    const got = await nodes().verified(verifier, Number(want.height), want.namespace);
    assert.equal(got.block, want.block);
    assert.deepEqual(
      got.transactions.map(base64),
      want.transactions.map((tx) => tx.payload),
    );
    assert.deepEqual(
      got.transactions.map((tx) => transactionName(want.namespace, tx)),
      want.names,
    );
  }
});

test("fetches an evicted stake table again, and compares it with its commitment", async () => {
  const verifier = new Verifier(vectors.table);
  Object.assign(verifier.tables, { maxRows: 0, minTables: 3 });
  const get = async (path) => vectors.answers[path];
  await verifier.committee(3, get);
  assert.throws(() => verifier.namespace(proofAt(1, 42)), /no stake table for epoch 0/);
  await assert.rejects(verifier.committee(0, () => get("/v0/node/stake-table/3")), /a different table/);
  await verifier.committee(0, async () => vectors.table);
  assert.equal(verifier.namespace(proofAt(1, 42)).height, 1);
});

test("a modified proof is rejected or gives the same result", () => {
  const verifier = new Verifier(vectors.table);
  const truth = verifier.namespace(proofAt(1, 42));
  let refused = 0;
  const walk = (value, change) => {
    for (const [key, old] of Object.entries(value)) {
      if (old !== null && typeof old === "object") {
        walk(old, change);
        continue;
      }
      value[key] = typeof old === "string" ? flip(old) : typeof old === "boolean" ? !old : Number(old) + 1;
      try {
        change(key);
      } finally {
        value[key] = old;
      }
    }
  };
  const proof = proofAt(1, 42);
  walk(proof, (key) => {
    try {
      assert.deepEqual(verifier.namespace(proof), truth, key);
    } catch (err) {
      if (err instanceof assert.AssertionError) throw err;
      assert.ok(err instanceof ProofError, `${key}: ${err.stack}`);
      refused++;
    }
  });
  assert.ok(refused > 50, `only ${refused} changes were refused`);
});

// flip changes one character in the middle of a string, and keeps it well formed.
function flip(text) {
  const at = Math.floor(text.length / 2);
  return text.slice(0, at) + (text[at] === "1" ? "2" : "1") + text.slice(at + 1);
}

test("a certificate needs a quorum of distinct signers", () => {
  const proof = proofAt(1, 42);
  const verifier = new Verifier(vectors.table);
  const { certificate } = proof.finality.checkpoint;
  certificate.signers = certificate.signers.slice(1);
  assert.throws(() => verifier.namespace(proof), ProofError);
  certificate.signers = certificate.signers.concat(certificate.signers);
  assert.throws(() => verifier.namespace(proof), ProofError);
});

test("without an availability certificate the payload itself is the proof", async () => {
  const proof = proofAt(1, 42);
  delete proof.soundness;
  const verifier = new Verifier(vectors.table);
  assert.throws(() => verifier.namespace(proof), NotYetKnownError);
  const { raw_payload } = vectors.answers["/v0/availability/payload/5"].data;
  assert.throws(() => verifier.namespace({ ...proof, raw_payload }), ProofError);

  const asked = [];
  const whole = new Client([url], { whole: true, fetch: (to, init) => (asked.push(to), fetch(to, init)) });
  assert.equal((await whole.verified(verifier, 5, 42)).transactions[0].length, 3_000);
  assert.deepEqual(
    asked.map((to) => to.slice(url.length)),
    ["/v0/availability/block/5/namespace/42?wait=true&transactions=false", "/v0/availability/payload/5"],
  );
});

test("an incorrectly encoded payload is empty only with a valid proof", () => {
  const verifier = new Verifier(vectors.table);
  const proof = proofAt(4, 42);
  assert.deepEqual(verifier.namespace(proof).transactions, []);
  assert.throws(() => verifier.namespace({ ...proofAt(1, 42), bad_encoding: proof.bad_encoding }), ProofError);
});

test("a table whose rows were changed is rejected", () => {
  const table = clone(vectors.table);
  table.stake_table[0].stake_gwei = 6;
  assert.throws(() => new Verifier(table), /does not match/);
});

test("follow fails over from dishonest and offline nodes", async () => {
  const liar = createServer((_, response) => response.end('{"proof": null, "transactions": []}'));
  await new Promise((done) => liar.listen(0, "127.0.0.1", done));
  const client = nodes(`http://127.0.0.1:${liar.address().port}`, "http://127.0.0.1:1", url);
  const heights = [];
  for await (const block of client.follow(new Verifier(vectors.table), 0, 42)) {
    heights.push(block.height);
    if (block.height === 5) break;
  }
  liar.close();
  assert.deepEqual(heights, [0, 1, 2, 3, 4, 5]);
});

test("waits for a transaction until it is final, or the caller has enough", async () => {
  const verifier = new Verifier(vectors.table);
  const hello = transactionName(42, Buffer.from("hello"));
  assert.equal((await nodes().final(verifier, hello)).height, 1);
  await assert.rejects(nodes().final(verifier, transactionName(42, Buffer.from("never")), AbortSignal.timeout(50)), {
    name: "TimeoutError",
  });
});

test("submits large namespaces exactly", async () => {
  const namespace = 2n ** 63n + 1n;
  assert.equal(
    await nodes().submit(namespace, Buffer.from([0xff])),
    vectors.cases.find((c) => BigInt(c.namespace) === namespace).names[0],
  );
  assert.equal(submitted, '{"namespace": 9223372036854775809, "payload": "/w=="}');
  await assert.rejects(nodes().get("/v0/nothing"), NodeError);
});

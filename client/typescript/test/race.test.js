import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../dist/index.js";

const verifier = { prepare: async () => {}, namespace: (proof) => proof };
const stepMs = 50;

// Follows `count` blocks in virtual time, and returns how long that took and the number of requests to each node. A
// node is the time that it needs for a response, or an error response. With `shared`, requests divide one link.
async function follow(t, count, nodes, shared = false) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const requests = nodes.map(() => 0);
  const active = new Set();
  const fetch = (url) =>
    new Promise((resolve, reject) => {
      const [node, height] = url.match(/node(\d+)\/v0\/availability\/block\/(\d+)/).slice(1).map(Number);
      requests[node]++;
      if (typeof nodes[node] !== "number") return resolve(Response.json(nodes[node], { status: 400 }));
      const done = () => resolve(Response.json({ proof: { height, namespace: 42 } }));
      active.add({ leftMs: nodes[node], deadline: Date.now() + 10_000, done, reject });
    });
  const client = new Client(nodes.map((_, i) => `http://node${i}`), { fetch });
  const stop = new AbortController();
  t.after(() => stop.abort());
  let [next, failure] = [1, undefined];
  (async () => {
    for await (const block of client.follow(verifier, 1, 42, stop.signal)) {
      assert.equal(block.height, next);
      if (next++ === count) break;
    }
  })().catch((err) => (failure = err));
  while (next <= count && !failure && Date.now() < 200_000) {
    const progressMs = shared ? stepMs / active.size : stepMs;
    for (const request of active) {
      if ((request.leftMs -= progressMs) <= 0) request.done();
      else if (Date.now() >= request.deadline) request.reject(new Error("timeout"));
      else continue;
      active.delete(request);
    }
    t.mock.timers.tick(stepMs);
    await new Promise(setImmediate);
  }
  if (failure) throw failure;
  assert.equal(next, count + 1);
  return { tookMs: Date.now(), requests };
}

for (const delayMs of [9_000, 1_000, 500]) {
  test(`follow leaves nodes that delay each block by ${delayMs} ms`, async (t) => {
    const { tookMs } = await follow(t, 60, [delayMs, delayMs, stepMs]);
    assert.ok(tookMs < 12_000, `took ${tookMs} ms`);
  });
}

test("follow rarely sends a request to a slower node", async (t) => {
  const { tookMs, requests } = await follow(t, 200, [stepMs, 9_000]);
  assert.ok(tookMs <= 201 * stepMs && requests[1] <= 3, `took ${tookMs} ms and ${requests} requests`);
});

test("follow finishes on a link that is too slow for two requests at a time", (t) =>
  follow(t, 3, [7_000, 7_000, 7_000], true));

const rejection = { error: "invalid", reason: "bad_request" };

test("follow continues if one node rejects the request", (t) => follow(t, 3, [rejection, stepMs]));

test("follow throws if all nodes reject the request", (t) =>
  assert.rejects(follow(t, 3, [rejection, rejection]), /bad_request/));

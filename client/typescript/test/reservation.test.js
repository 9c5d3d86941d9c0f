import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fromHex, fromTagged } from "../dist/bytes.js";
import { Client, fileStore, Reservation, transactionName } from "../dist/index.js";
import { Account, cost, heldAt, parseHolding } from "../dist/reserved.js";

const vectors = JSON.parse(readFileSync(new URL("../testdata/reserved.json", import.meta.url), "utf8"));
const { offer } = vectors.reservation;
const termGwei = 9000; // 10 kB/s for 600 seconds at 1,500 gwei per MB

test("purchases, vouchers and headers match those of the Go client", () => {
  const [h, account] = [parseHolding(vectors.reservation), new Account(vectors.key)];
  const term = { rate: vectors.purchase.kb_per_second, until: vectors.purchase.until };
  assert.equal(cost(h, term), vectors.cost_gwei);
  assert.deepEqual(account.purchase(h, term, account.voucher(h, vectors.cost_gwei)), vectors.purchase);
  const hash = fromTagged("TX", transactionName(42, new TextEncoder().encode("hello")));
  assert.deepEqual(Object.values(account.header(h, fromHex(vectors.secret), hash, h.millis)), [vectors.header]);
});

// Returns two sellers, a and b, with a clock that the test advances. Only the host "free" is not a seller.
function market(t) {
  const dir = mkdtempSync(join(tmpdir(), "reservation-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const seller = (digit) => ({
    offer: { ...offer, operator: `0x${digit.repeat(40)}`, unsold_kb_per_second: 100 },
    kb_per_second: 0, granted_kb_per_second: 0, terms: [], received_gwei: 0,
  });
  const m = { now: offer.now_millis, a: seller("a"), b: seller("b"), free: {}, submitted: [], dir };
  const final = new Set();
  t.mock.method(Date, "now", () => m.now);
  m.fetch = async (url, { body, headers }) => {
    const { hostname, pathname } = new URL(url);
    const s = m[hostname];
    if (s.offline) throw new TypeError("offline");
    if (pathname === "/v0/submit/submit") {
      if (s.rejects) return Response.json({ reason: "mempool_busy" }, { status: 503 });
      if (!s.drops) final.add(transactionName(42, Buffer.from(JSON.parse(body).payload, "base64")));
      m.submitted.push(hostname + (headers["espresso-reservation"] ? " reserved" : ""));
      return Response.json("");
    }
    if (pathname.endsWith("/block-height")) return Response.json(1);
    if (pathname.includes("/header/")) return Response.json({ fields: { timestamp_millis: m.now } });
    if (pathname.includes("/transaction/"))
      return Response.json({ state: s.reports ?? (final.has(pathname.split("/").pop()) ? "decided" : "unknown") });
    if (s === m.free) return Response.json({}, { status: 404 });
    s.offer.now_millis = m.now + (s.skew ?? 0);
    const p = body && JSON.parse(body);
    if (p?.voucher) Object.assign(s, { voucher: p.voucher, received_gwei: p.voucher.total_gwei, terms: [p] });
    if (p && s.losesResponses) throw new TypeError("connection reset");
    return Response.json({ ...s, kb_per_second: heldAt(parseHolding(s), m.now), secret: p && vectors.secret });
  };
  m.open = (changes) => Reservation.open({
    operators: ["http://a"], kbPerSecond: 10, key: vectors.key, maxPricePerMBGwei: 1500, limitGwei: 1e9,
    deployment: { chain_id: offer.chain_id, espresso_avs: offer.avs, vouchers: offer.vouchers },
    store: fileStore(join(dir, "payments.json")), fetch: m.fetch, ...changes,
  });
  m.restart = async (changes) => (await (await m.open(changes)).refresh())[0];
  return m;
}

test("a lost response, a restart and a lost store do not pay twice", async (t) => {
  const m = market(t);
  m.a.losesResponses = true;
  assert.equal((await m.restart()).active, false);
  m.a.losesResponses = false;
  assert.equal((await m.restart()).active, true);
  assert.equal(m.a.received_gwei, termGwei);
  m.now += 300_000;
  await m.restart({ store: { load() {}, update: (change) => change() } });
  assert.equal(m.a.received_gwei, 1.5 * termGwei);
});

// Version 0.4.0 wrote the file during one call of restart in a new market.
test("the payments that a release stored are not made again", async (t) => {
  const m = market(t);
  const released = readFileSync(new URL("../testdata/payments-0.4.0.json", import.meta.url));
  writeFileSync(join(m.dir, "payments.json"), released);
  m.a.received_gwei = termGwei;
  assert.match((await m.restart()).error.message, /already paid/);
  assert.match((await m.restart({ operators: ["http://b"], limitGwei: termGwei })).error.message, /spending limit/);
});

test("the limit covers all sellers and all restarts", async (t) => {
  const m = market(t);
  const settings = { operators: ["http://a", "http://b"], limitGwei: 2.5 * termGwei };
  for (let i = 0; i < 5; i++, m.now += 300_000) await m.restart(settings);
  assert.equal(m.a.received_gwei + m.b.received_gwei, settings.limitGwei);
  assert.match((await m.restart(settings)).error.message, /spending limit/);
});

for (const [message, lie] of Object.entries({
  "already paid": (s) => (s.terms = []),
  "without a voucher": (s) => s.received_gwei++,
  "above maxPricePerMBGwei": (s) => s.offer.price_per_mb_gwei++,
  "whole number": (s) => (s.received_gwei = -1),
  "clock differs": (s) => (s.skew = 600_000),
  "another network": (s) => s.offer.chain_id++,
})) {
  test(`a lying seller is not paid: ${message}`, async (t) => {
    const m = market(t);
    await m.restart();
    m.now += 300_000;
    lie(m.a);
    assert.match((await m.restart()).error.message, new RegExp(message));
    assert.equal(m.a.voucher.total_gwei, termGwei);
  });
}

test("nothing is sent unless the payment is stored", async (t) => {
  const m = market(t);
  const { error } = await m.restart({ store: { load() {}, update: () => Promise.reject(new Error("disk full")) } });
  assert.deepEqual([error.message, m.a.received_gwei], ["disk full", 0]);
});

test("two buyers with one store share the limit", async (t) => {
  const m = market(t);
  const open = (url) => m.open({ operators: [url], limitGwei: termGwei });
  await Promise.all([await open("http://a"), await open("http://b")].map((buyer) => buyer.refresh()));
  assert.equal(m.a.received_gwei + m.b.received_gwei, termGwei);
});

test("the store's lock excludes other writers until it expires, and its old holder afterward", async (t) => {
  const m = market(t);
  const [store, locks] = [fileStore(join(m.dir, "store")), join(m.dir, "store.lock")];
  await store.update(() => "first");
  writeFileSync(join(locks, `${m.now}-crashed`), "");
  await assert.rejects(store.update(() => "locked"), /another process/);
  m.now += 30_000;
  await store.update((text) => `${text} second`);
  await assert.rejects(store.update(() => (rmSync(join(locks, readdirSync(locks)[0])), "expired")), /ENOENT/);
  assert.equal(await store.load(), "first second");
});

test("a node that sells nothing is reported", async (t) => {
  assert.match((await market(t).restart({ operators: ["http://free"] })).error.message, /not of a full node/);
});

// Returns a function that submits new data every 20 seconds, and then returns the status at the first seller.
async function tenant(m, operators, urls) {
  const reservation = await m.open({ operators, termSeconds: 80 });
  const nodes = new Client(urls, { reservation, fetch: m.fetch });
  return async (seconds) => {
    for (m.submitted = []; seconds > 0; seconds -= 20, m.now += 20_000) {
      await reservation.refresh();
      await nodes.submit(42, Buffer.from(String(m.now)));
    }
    return reservation.status()[0];
  };
}

for (const [fault, operators, next] of [
  [{ rejects: true }, ["http://a", "http://b"], "b reserved"],
  [{ drops: true, reports: "decided" }, ["http://a", "http://b"], "b reserved"],
  [{ drops: true }, ["http://a"], "free"],
]) {
  test(`a seller is neither used nor paid until it recovers: ${JSON.stringify(fault)}`, async (t) => {
    const m = market(t);
    Object.assign(m.a, fault);
    const use = await tenant(m, operators, ["http://a", "http://free"]);
    await use(360);
    const paid = m.a.received_gwei;
    assert.match((await use(100)).error.message, /does not deliver/);
    assert.deepEqual([m.a.received_gwei, ...new Set(m.submitted)], [paid, next]);
    m.a.rejects = m.a.drops = false;
    assert.equal((await use(180)).active, true);
  });
}

test("a seller that never provides the rate is paid less and less often", async (t) => {
  const m = market(t);
  m.a.losesResponses = true;
  await (await tenant(m, ["http://a"], ["http://free"]))(1200);
  assert.ok(m.a.received_gwei < termGwei, `${m.a.received_gwei} gwei are paid`);
});

test("one rival cannot disable a seller", async (t) => {
  const m = market(t);
  m.b.reports = "unknown";
  await (await tenant(m, ["http://a", "http://b"], ["http://b"]))(100);
  assert.deepEqual([...new Set(m.submitted)], ["a reserved"]);
});

test("submissions use grants, fail over, and fall back to free data", async (t) => {
  const m = market(t);
  m.a.granted_kb_per_second = m.b.granted_kb_per_second = 10;
  const reservation = await m.open({ operators: ["http://a", "http://b"], limitGwei: 0, store: undefined });
  const stop = new AbortController();
  const running = reservation.run(stop.signal);
  stop.abort();
  await running;
  const nodes = new Client(["http://free"], { reservation, fetch: m.fetch });
  for (const [i, next] of [m.a, m.b, m.free].entries()) {
    await nodes.submit(42, Uint8Array.of(i));
    next.offline = true;
  }
  assert.deepEqual(m.submitted, ["a reserved", "b reserved", "free"]);
});

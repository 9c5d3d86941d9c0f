import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { inspect } from "node:util";
import { Client } from "../dist/index.js";

const withSecrets = (host) => `http://user:s3cret-a@${host}/s3cret-b/v0?key=s3cret-c`;
const hidesSecrets = (err) => (assert.doesNotMatch(inspect(err), /s3cret/), true);

test("Client sends a URL's credentials, and hides them if the server echoes them", async (t) => {
  let got;
  const server = createServer((request, response) => {
    got = `${request.url} ${atob(request.headers.authorization.slice("Basic ".length))}`;
    response.writeHead(502).end(JSON.stringify({ error: got, hint: got }));
  }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const client = new Client([withSecrets(`127.0.0.1:${server.address().port}`)]);
  await assert.rejects(client.get("/v0/status?a=1"), hidesSecrets);
  assert.equal(got, "/s3cret-b/v0/status?key=s3cret-c&a=1 user:s3cret-a");
});

test("Client hides credentials if the URL is invalid or fetch quotes it", async () => {
  assert.throws(() => new Client([withSecrets("node.invalid:port")]), hidesSecrets);
  const fetch = async (url) => Promise.reject(new Error("fetch failed", { cause: new Error(url) }));
  const unescaped = [..."/?#@"].map((character) => `http://user:a@s3cret${character}s3cret@node.invalid`);
  for (const url of [withSecrets("node.invalid"), ...unescaped]) {
    await assert.rejects(new Client([url], { fetch }).get("/v0/status"), hidesSecrets);
  }
});

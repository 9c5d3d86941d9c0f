// Reads a chain with hubs through the TypeScript client. hubs_typescript_test.go provides the arguments.
import assert from "node:assert/strict";

const { Client, parseJSON, Verifier } = await import(process.argv[2]);
const { genesis, honest, forged, heights, namespace, transaction } = parseJSON(process.argv[3]);
const verifier = new Verifier(genesis);
const read = (url, height) => new Client([url]).verified(verifier, Number(height), namespace);

for (const height of heights) {
  const began = Date.now();
  const { transactions } = await read(honest, height);
  assert.deepEqual(transactions.map((tx) => Buffer.from(tx).toString()), [transaction]);
  console.log(`block ${height}: verified in ${Date.now() - began} ms`);
}
for (const url of forged) await assert.rejects(read(url, heights.at(-1)), /the quorum certificate is invalid/);

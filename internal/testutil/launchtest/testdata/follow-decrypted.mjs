// Prints a namespace with the TypeScript client, in the format of `espresso client watch --decrypt --json`.
// Usage: node follow-decrypted.mjs DEPLOYMENT L1_URL NODE_URL NAMESPACE FROM COUNT
import { readFileSync } from "node:fs";
import { Client, latestCheckpoint, parseJSON, Verifier } from "../../../../client/typescript/dist/index.js";

const [deployment, l1, url, ...numbers] = process.argv.slice(2);
const [namespace, from, count] = numbers.map(Number);
const verifier = new Verifier(await latestCheckpoint(parseJSON(readFileSync(deployment, "utf8")), [l1]));

for await (const block of new Client([url]).followDecrypted(verifier, from, namespace)) {
  const transactions = block.transactions.map((tx) => ({ namespace, payload: Buffer.from(tx).toString("base64") }));
  console.log(JSON.stringify({ height: block.height, transactions }));
  if (block.height === from + count - 1) break;
}

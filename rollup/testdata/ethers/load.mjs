// Deploys a token on a rollup with ethers, then sends transfers at a steady rate, and prints what came of it as JSON.
//   npm ci && node load.mjs http://127.0.0.1:8645 PRIVATE_KEY [TRANSFERS [A_SECOND]]
import { readFileSync } from "node:fs";
import { ContractFactory, JsonRpcProvider, Wallet } from "ethers";

const [rpc, key, count = "1000", rate = "100"] = process.argv.slice(2);
// ethers repeats an answer for 250 ms unless told not to. A receipt can come sooner, and the old nonce would follow it.
const provider = new JsonRpcProvider(rpc, undefined, { staticNetwork: true, pollingInterval: 250, cacheTimeout: -1 });
const wallet = new Wallet(key, provider);
const artifact = JSON.parse(readFileSync(new URL("../../../contracts/artifacts/DevToken.json", import.meta.url)));

const token = await new ContractFactory(artifact.abi, artifact.bytecode, wallet).deploy("Example", "EXA");
await token.waitForDeployment();
await (await token.mint(wallet.address, 1000n)).wait();
if ((await token.balanceOf(wallet.address)) !== 1000n) throw new Error("the token did not count what it minted");

const first = await wallet.getNonce();
const { chainId } = await provider.getNetwork();
const { maxFeePerGas, maxPriorityFeePerGas } = await provider.getFeeData();
const to = Wallet.createRandom().address;
const signed = [];
for (let i = 0; i < Number(count); i++) {
  signed.push(await wallet.signTransaction({ type: 2, chainId, nonce: first + i, to, value: 1n, gasLimit: 21000n,
    maxFeePerGas: maxFeePerGas * 4n, maxPriorityFeePerGas }));
}

const began = performance.now();
const sent = signed.map(async (tx, i) => {
  await new Promise((resolve) => setTimeout(resolve, (i * 1000) / Number(rate)));
  return provider.send("eth_sendRawTransaction", [tx]);
});
const hashes = await Promise.all(sent);
const submitted = performance.now();
const receipts = await Promise.all(hashes.map((hash) => provider.waitForTransaction(hash, 1, 120_000)));
const done = performance.now();
if (receipts.some((r) => r.status !== 1)) throw new Error("a transfer failed");
if ((await provider.getBalance(to)) !== BigInt(count)) throw new Error("transfers are missing");

console.log(JSON.stringify({ contract: await token.getAddress(), transfers: receipts.length,
  submitted_s: (submitted - began) / 1000, executed_s: (done - began) / 1000,
  blocks: new Set(receipts.map((r) => r.blockNumber)).size }));
provider.destroy();

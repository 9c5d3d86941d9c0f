// A beacon node for `make ethereum-test`, built from Lodestar's libraries. docs/internals/ethereum-test.md describes
// which parts are Lodestar's. It has no clock: the test requests each slot through the routes under /driver.
import { fastify } from "fastify";

import { serveBeaconAPI } from "./api.js";
import { Chain } from "./chain.js";
import { type Deposit, depositData } from "./deposits.js";
import { Engine } from "./engine.js";
import { genesisState } from "./genesis.js";

const [socket, port] = process.argv.slice(2);
if (socket === undefined || port === undefined) {
  throw new Error("usage: main.js GETH_IPC_SOCKET PORT");
}

const engine = new Engine(socket);
const chain = new Chain(engine, genesisState(await engine.genesis()));
const server = fastify({ logger: { level: "error" } });
serveBeaconAPI(server, chain);

// The test does not send overlapping requests to the first two routes.
server.post<{ Body: { attest: boolean } }>("/driver/slot", async ({ body }) => chain.nextSlot(body.attest));
server.post<{ Body: { epoch: number } }>("/driver/gloas", async ({ body }) => chain.scheduleGloas(body.epoch));
server.post<{ Body: Deposit[] }>("/driver/deposit-data", async ({ body }) => body.map(depositData));

await server.listen({ host: "127.0.0.1", port: Number(port) });

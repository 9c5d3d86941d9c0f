// Package devl1 runs an Ethereum execution layer inside the process. It embeds go-ethereum without peers, and acts as
// its consensus client. It follows the Osaka rules, or the Amsterdam rules if Config.Amsterdam is set. This allows the
// whole system to be started, tested and measured on a machine that only has Go.
//
// It is only for development. It listens on loopback, derives its accounts from a public seed, and only reorgs if a
// test calls Reorg. Otherwise it behaves like Ethereum, with the real EVM and gas costs, JSON-RPC over HTTP and
// WebSocket on one port, logs, and EIP-1898 reads of old state unless Config.Prune is set.
//
// The chain differs from a public one in these ways:
//
//   - Timestamps advance by at least one second per block, so faster blocks run ahead of the wall clock, and the
//     genesis block is in the past.
//   - The finalized block trails the head by exactly Finality blocks (2 by default and at most 128, compared with 64 to
//     96 on mainnet).
//   - Receipts are withheld until their block is the head, because go-ethereum indexes transactions slightly earlier.
//   - An empty block takes about 2 ms.
//
// The package also simulates the beacon chain (beacon.go), so that EigenPods work. Execution blocks contain its roots
// (EIP-4788), and the same port serves the beacon node API under /eth/. It applies Electra's rules to deposits, exits,
// partial withdrawals and consolidations, with shorter delays and no churn limits (beaconrules.go). Validators do not
// attest, and only earn or lose ETH if a test calls RewardValidator or SlashValidator. Its states are those of Fulu
// until L1.ForkToGloas is called.
//
// The devnet command and the tests of every package that uses Ethereum call it. One goroutine produces the blocks, and
// all exported functions are safe for concurrent use.
package devl1

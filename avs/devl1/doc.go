// Package devl1 runs an Ethereum execution layer inside the process: go-ethereum without peers, with this package as
// its consensus client. It follows the Osaka rules, or the Amsterdam rules if Config.Amsterdam is set. It exists so
// that the whole system can be started, tested and measured on a machine that has Go and nothing else.
//
// It refuses to be anything but a development chain: it listens on loopback only, its accounts come from a public seed,
// and nothing reorganises unless a test asks for it (Reorg). The chain is the real one in every other respect: real EVM
// and gas, JSON-RPC over HTTP and WebSocket on one port, logs, EIP-1898 reads of old state, and a finalized block that
// trails the head by a fixed number of blocks and only grows.
//
// The chain differs from a public one in these ways. Timestamps advance by at least one second per block, so faster
// blocks run ahead of the wall clock, and the genesis block lies in the past. The finalized block trails the head by
// Finality blocks (2 by default, at most 128; 64 to 96 on mainnet). Receipts are withheld until their block is the
// head, because go-ethereum indexes transactions slightly earlier. An empty block takes about 2 ms.
//
// The package also simulates the beacon chain (beacon.go), so that EigenPods work. Execution blocks contain its roots
// (EIP-4788), and the same port serves the beacon node API under /eth/. It applies Electra's rules to deposits, exits,
// partial withdrawals and consolidations, with shorter delays and no churn limits (beaconrules.go). Validators do not
// attest, and only earn or lose ETH if a test calls RewardValidator or SlashValidator.
//
// Called by the devnet command and by the tests of every package that talks to Ethereum.
// One goroutine makes the blocks; everything exported may be called from many goroutines.
package devl1

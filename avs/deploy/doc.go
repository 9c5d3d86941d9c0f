// Package deploy deploys the contracts. Package deployment reads and writes the file that lists their addresses.
//
// Deployer.PrivateCore deploys a private copy of the EigenLayer core v1.13.0 from the bytecode in EigenLayer's Go
// module. Deployer.AVS deploys this project's contracts on a core, and Deployer.Start seals the first stake table and
// starts the light client. The functions Core, AVS, Genesis and Send do the same with a plain signer. The devnet and
// public chains use the same code.
//
// The contracts refer to each other in both directions, so all addresses are computed from the account's nonces before
// anything is sent. The account must therefore not send other transactions during a deployment. With the record that
// Begin writes, a later run sends only the missing steps, or returns ErrCannotResume if a nonce was lost. Without a
// record, each call makes a new, separate deployment.
//
// No gas limit is hard-coded, because the cost of new state differs between Ethereum's forks. Each step is estimated
// just before it is sent.
//
// EigenLayer's contracts are deployed in this order: implementations, beacons, proxies. The proxies come from
// OpenZeppelin 5, which rejects empty initialization data, so a contract without an initializer gets a view call. The
// deallocation and configuration delays are constructor arguments. Slashing reverts with Panic 0x11 until the block
// number exceeds MIN_WITHDRAWAL_DELAY_BLOCKS.
package deploy

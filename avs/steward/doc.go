// Package steward plans the transactions of the AVS admin, which the contracts call the steward: reward submissions,
// release notices and ejections. It also plans the transfer of stake that was slashed in operator set 1 to the
// treasury, which anyone may send.
//
// The package returns transactions (deploy.Step) without gas limits, and sends none. The caller, `espresso steward`,
// simulates, prints and sends them. docs/operators/rewards.md explains how rewards are divided.
package steward

// Package fees plans the transactions that pay for the network's work, and reads the balances that back them. It covers
// the builders' escrow, vouchers for data fees, the checkpoint fund, and the operators' rewards. All amounts are in
// wei, unless a comment or a JSON key names another unit.
package fees

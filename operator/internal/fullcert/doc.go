// Package fullcert adds late votes to the certificates of regular blocks (docs/internals/protocol.md, "Full
// certificates").
//
// Consensus closes a certificate at two thirds of the stake, so the slowest third of the operators is always missing
// from it. That makes checkpoints expensive on Ethereum, and rewards unfair. For every 32nd height and for each epoch
// root, the operators therefore send their votes again once the block is final. They send them to four collectors,
// which are drawn by stake for that height. Each collector adds the votes to the certificate, and sends the result to
// all operators.
//
// No collector is trusted. A node verifies every certificate, and retains each one that has a signer that the others
// lack. An operator is therefore only left out if all four collectors leave it out.
//
// In an epoch with hubs, the collectors are hubs, and votes and results pass through each group's hubs (see hubRound).
//
// Nothing new is signed. The votes are those that the operators cast during the block's view.
package fullcert

// Package upgrade coordinates changes to the consensus protocol of a running network (docs/running/upgrading.md). An
// upgrade has four steps:
//
//   - The AVS admin announces a release on L1.
//   - After its deadline, each operator that supports the new protocol signs a Ready statement.
//   - Once 90% of the stake has signed, a block header proposes the protocol.
//   - The protocol activates two epochs later.
//
// A selection of hubs takes the same steps, once the protocol that has hubs is active.
//
// Operators also ask each other which release they run. A node that does not support the announced protocol reports
// this from the announcement onward, and stops signing at the activation.
package upgrade

// Package gather collects the signatures of all operators on one statement, in an epoch with hubs
// (docs/internals/hubs.md, "Collecting signatures").
//
// A request has one of three scopes. An operator returns its own signature. A hub returns the signatures of its groups,
// which it requests from their members. A hub also returns the signatures of all groups, which it requests from all
// hubs. No node therefore sends a request to an operator that it is not connected to anyway.
//
// Each node builds the statement itself, and rejects requests for any other one. It repeats its own requests at most
// once per Config.Every, however many requests it receives. No hub is trusted, so a signature is only missing if all
// hubs of its group omit it, or if a heavier sum of that group lacks it.
package gather

package compat_test

// changedConstants lists the deliberate changes to the values of released constants. A constant needs one entry for
// each released value that it no longer has. Also mention the change in the changelog.
var changedConstants = []constantChange{
	{name: "core/types.ProtocolLatest", to: higher, reason: "It names the newest protocol that a release supports."},
	{name: "operator/p2p.ClockTolerance", from: "10000000000", to: "5000000000",
		reason: "Two clocks within the tolerance must be close enough to vote for each other's blocks."},
	{name: "operator/upgrade.RequestBytes", from: "10", to: "12",
		reason: "It is a maximum, and a request can now also name the committee size at which hubs start."},
}

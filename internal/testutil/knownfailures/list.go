package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"fair-flood-in-overload": "If tiny fair submissions flood 4 Mbit/s uplinks that are already full, a reserved " +
		"transaction can take more than 10 seconds, and an accepted free one more than 30.",
	"false-table-is-not-a-gap": "If an archive of 0.2.0 on disk has a block with a false namespace table, and " +
		"another block has the same payload, the node advertises that block but does not repair or serve it.",
}

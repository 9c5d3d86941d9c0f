package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"overload-outruns-non-member": "If the members' uplinks cannot carry an overload to all nodes outside the " +
		"committee, those fall more than 30 seconds behind, and so do the transactions that they accept.",
	"restart-during-first-sync": "A node that restarts with batches before it has synced a block first indexes the " +
		"oldest 256 blocks. The batches are in later blocks, which it may skip, so it could order them again.",
}

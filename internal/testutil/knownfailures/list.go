package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"overload-starves-non-member": "While the network is overloaded, a node outside the committee accepts " +
		"transactions that it cannot get ordered within 30 seconds. Its index can also fall 30 seconds behind.",
	"overload-delays-reservation": "If free traffic saturates slow uplinks, a reserved transaction can take more " +
		"than 10 seconds.",
	"signs-after-lower-retention": "After a restart with a lower storage.retention_l1_blocks, a node can sign for a " +
		"payload that a power failure would not leave on its disk. The cause is not known.",
	"withheld-pieces": "If an author withholds the pieces of its certified batches from some operators, voters fetch " +
		"them in every view. The chain falls from 8 to 5 blocks per second.",
	"lottery-dilution": "A lottery's seller gets its own bid back, so it can take almost all rounds at no cost, and " +
		"keep the buyers' bids. A ticket would need a maximum price per round.",
	"fork-in-unserved-table": "In an epoch that the light client lacks, a third can raise an accident to 100% in the " +
		"table of a root that was certified but not decided. No node serves it, so no slasher slashes that third.",
}

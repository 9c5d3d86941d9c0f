package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"fork-in-unserved-table": "In an epoch that the light client lacks, a third can raise an accident to 100% in the " +
		"table of a root that was certified but not decided. No node serves it, so no slasher slashes that third.",
}

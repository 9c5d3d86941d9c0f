package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"overload-outruns-nodes": "An operator that is a quorum alone waits for no vote. If it orders as much as its " +
		"uplink can send, the other nodes fall more than 30 seconds behind, and so do their transactions.",
}

package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"hub-budgets-on-a-fast-chain": "The hubs' budgets for blobs assume one block per second. A faster chain retains " +
		"more epochs, so their budgets add up to more than the space.",
	"hubs-keep-the-table": "Only a leader can renew the stake table, and only operators with a socket lead. A " +
		"small part of the stake can have most of those views.",
	"offline-first-hubs": "An epoch's first draw ignores who is offline. While most operators with a socket stay " +
		"offline, each epoch can therefore begin with a stall.",
	"reserved-without-certificates": "If batches get no certificate, reserved data waits 8 s with the free backlog. " +
		"That leaves a leaf too little of its limit of 10 s.",
}

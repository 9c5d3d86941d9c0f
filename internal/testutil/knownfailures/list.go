package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"leaf-transaction-ordered-twice": "With hubs, a transaction that a leaf accepted during a flood is ordered in " +
		"two consecutive epochs, while an operator joins. The cause is unknown.",
	"hub-lacks-signed-batch": "With hubs, a node lacks a batch that it has signed for, during a long partition with " +
		"slow indexers. The cause is unknown.",
	"transaction-late-after-hubs": "An accepted transaction is not delivered in time, after restarts and a stalled " +
		"disk while hubs are being turned off. The cause is unknown.",
}

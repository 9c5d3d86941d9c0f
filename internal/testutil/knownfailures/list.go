package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"leaf-transaction-ordered-twice": "With hubs, a transaction that a leaf accepted during a flood is ordered in " +
		"two consecutive epochs, while an operator joins. The cause is unknown.",
}

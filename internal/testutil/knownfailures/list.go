package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"fair-flood-in-overload": "If tiny fair submissions flood 4 Mbit/s uplinks that are already full, a reserved " +
		"transaction can take more than 10 seconds, and an accepted free one more than 30.",
}

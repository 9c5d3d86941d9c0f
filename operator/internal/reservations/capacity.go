package reservations

// These constants model the chain's capacity. docs/internals/performance.md derives them.
const (
	pacing          = 0.95 // The fraction of its uplink that a node uses.
	pieceFraction   = 0.93 // The fraction of the bulk traffic that is not headers or proofs.
	redundancy      = 1.5  // The bytes that a node uploads for each ordered byte.
	votesKB         = 4    // The traffic for votes and certificates, in kB/s for each operator.
	blocksPerSecond = 4    // A block rate that a loaded wide-area network still reaches.
)

// Share returns the rate in kB/s that one of n operators can promise. Leaders give half of the chain's capacity to
// batches, and take them from all authors in turn.
func Share(n int, uplinkMbit float64, blockBytes int) uint64 {
	links := pieceFraction * (pacing*uplinkMbit*125 - votesKB*float64(n)) / redundancy
	return uint64(max(0, min(links, blocksPerSecond*float64(blockBytes)/1000)) / float64(2*n))
}

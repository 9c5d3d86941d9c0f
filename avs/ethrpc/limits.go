package ethrpc

// Limits are the request size limits that an endpoint has been observed to enforce. Zero means that no limit is known.
type Limits struct {
	Batch     uint64 // Maximum number of calls in one batch.
	LogBlocks uint64 // Maximum number of blocks in one eth_getLogs range.
}

// Limits returns the limits that were inferred from the requests that this endpoint rejected.
func (e *Endpoint) Limits() Limits {
	return Limits{Batch: e.items.known(), LogBlocks: e.blocks.known()}
}

func (s *sizeLimit) known() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.limit
}

package progress

// NoteBackfilled adds a block to the totals that was indexed after later blocks.
func (p *Progress) NoteBackfilled(transactions, bytes uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.transactions += transactions
	p.bytes += bytes
}

package slasher

import "context"

// CheckpointScanner returns a function that compares the new checkpoints with the operators' chains, and one that
// returns the result for the health check.
func (s *Slasher) CheckpointScanner() (scan func(context.Context) error, health func() error) {
	p := &postedBlocks{}
	return func(ctx context.Context) error { return s.scanCheckpoints(ctx, p) }, p.err
}

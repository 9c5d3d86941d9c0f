package slasher

import "context"

// PollOperators runs one round of polling, including the search for forks.
func (s *Slasher) PollOperators(ctx context.Context) error { return s.pollOperators(ctx) }

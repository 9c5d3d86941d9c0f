package types

// IsOpening reports whether c claims to be an opening checkpoint, in which Parent is the last block of an epoch and
// Child is a first block of the next one (Rule R15). Any other checkpoint is a commit within one epoch (Rule R6).
// Package finality verifies both kinds.
func (c *Checkpoint) IsOpening() bool { return c.Child.Slot.Epoch != c.Parent.Slot.Epoch }

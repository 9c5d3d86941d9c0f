package daemon

import "time"

// isUsable reports whether a service may start from the checkpoint without Ethereum. Once its stake table has expired,
// former operators can sign a false history from it at no risk. It is then only used if it was recently the latest one.
func (s *savedCheckpoint) isUsable() bool {
	const slot, recently = 12 * time.Second, 24 * time.Hour
	if s == nil {
		return false
	}
	age := time.Since(s.Time)
	return age < recently || s.Anchor.At.Number+uint64(age/slot) <= s.Anchor.Expires
}

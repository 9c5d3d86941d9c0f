package recovery

import (
	"sync"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// registeredCache holds the committee of the operators that are registered on L1. The checks poll it several times per
// second, and building a large committee is slow.
type registeredCache struct {
	mu      sync.Mutex // Guards the fields below.
	members []committee.Member
	table   *committee.Committee
	err     error
}

// committee returns the committee of the members. Each read of L1 yields a new slice, which is never modified.
func (c *registeredCache) committee(members []committee.Member) (*committee.Committee, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(members) == 0 || len(members) != len(c.members) || &members[0] != &c.members[0] {
		c.members = members
		c.table, c.err = committee.New(0, types.Hash{}, members)
	}
	return c.table, c.err
}

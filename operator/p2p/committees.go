package p2p

import (
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Committees is the standard implementation of Members. It admits the members of the committees that are passed to Set,
// and the additional operators that are passed to Admit. Those are new operators that need to catch up, and former
// members that still serve stored payload data.
type Committees struct {
	domain types.Domain
	self   types.Address

	mu     sync.RWMutex // Guards the fields below.
	tables []*committee.Committee
	others map[types.Address]*bls.PublicKey
}

// NewCommittees returns a Committees that admits no operator until Set or Admit is called.
func NewCommittees(domain types.Domain, self types.Address) *Committees {
	return &Committees{domain: domain, self: self}
}

// Set replaces the committees whose members may connect. This node authenticates under the epoch of the first one that
// includes it.
func (c *Committees) Set(tables ...*committee.Committee) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tables = append([]*committee.Committee(nil), tables...)
}

// Admit replaces the additional operators that may connect. If an operator is listed twice, its last key is used.
func (c *Committees) Admit(members []committee.Member) {
	others := make(map[types.Address]*bls.PublicKey, len(members))
	for _, m := range members {
		others[m.Operator] = m.Key
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.others = others
}

// Self implements Members.
func (c *Committees) Self() (types.Epoch, types.Address, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for _, t := range c.tables {
		if _, ok := t.Index(c.self); ok {
			return t.Epoch(), c.self, true
		}
	}
	_, ok := c.others[c.self]
	return 0, c.self, ok
}

// Verify implements Members. It accepts any known key of the operator, because the key may have changed between tables.
func (c *Committees) Verify(operator types.Address, auth types.PeerAuth, sig types.Signature) error {
	err := fmt.Errorf("operator %s is not in any committee", operator)
	digest := c.domain.Digest(auth)
	for _, key := range c.keys(operator) {
		if err = bls.Verify(key, digest, sig); err == nil {
			return nil
		}
	}
	return err
}

// keys returns the distinct known keys of an operator.
func (c *Committees) keys(operator types.Address) (out []*bls.PublicKey) {
	seen := map[types.Hash]bool{}
	add := func(k *bls.PublicKey) {
		if !seen[k.Hash()] {
			seen[k.Hash()] = true
			out = append(out, k)
		}
	}
	c.mu.RLock()
	defer c.mu.RUnlock()
	for _, t := range c.tables {
		if i, ok := t.Index(operator); ok {
			add(t.Member(i).Key)
		}
	}
	if k := c.others[operator]; k != nil {
		add(k)
	}
	return out
}

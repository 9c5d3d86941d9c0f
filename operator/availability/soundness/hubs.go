package soundness

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// In an epoch with hubs, only the hubs have whole payloads, so only they can sign. They create certificates among
// themselves if they hold more than one third of the stake. Otherwise the epoch has no certificates.

// signers is the list of operators that sign and collect in an epoch.
type signers struct {
	count int
	hubs  []types.OperatorIndex // nil if all operators sign
}

func signersOf(com verify.Committee) signers {
	if hubs := committee.HubsOf(com); hubs != nil {
		return signers{len(hubs.All()), hubs.All()}
	}
	return signers{count: com.N()}
}

// at returns the k-th signer, and wraps around at the end of the list.
func (s signers) at(k int) types.OperatorIndex {
	if s.hubs != nil {
		return s.hubs[k%s.count]
	}
	return types.OperatorIndex(k % s.count)
}

// Expects reports whether this node obtains the certificates of an epoch's payloads. A leaf does not, and neither does
// a hub if the hubs have too little stake. Readers then re-encode the payload. It returns true for an epoch that is not
// open.
func (c *Collector) Expects(e types.Epoch) bool {
	com, open := c.cfg.Committees.Committee(e)
	if !open {
		return true
	}
	hubs := committee.HubsOf(com)
	if hubs == nil {
		return true
	}
	if self, member := com.Index(c.cfg.Self); !member || !hubs.Has(self) {
		return false
	}
	weight, err := com.Weight(types.NewBitmap(hubs.All()...))
	return err == nil && weight >= com.Blocking()
}

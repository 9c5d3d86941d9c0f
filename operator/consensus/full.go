package consensus

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/fullcert"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// newFullCollector creates the component that adds late votes to the certificates of regular blocks.
func newFullCollector(cfg *Config) *fullcert.Collector {
	disk, network := cfg.Disk, cfg.Network
	return fullcert.New(fullcert.Config{
		Self: cfg.Machine.Operator, Params: cfg.Machine.Params, Table: cfg.Tables.Table, Verifier: cfg.Verifier,
		Store: disk, Wait: cfg.ViewTimeout / 2, Now: cfg.Now,
		Tip: func() types.Height {
			if tip := disk.Tip(); tip != nil {
				return tip.Height
			}
			return 0
		},
		Send: func(to []types.Address, frame []byte) { network.SendAll(to, p2p.ClassConsensus, frame) },
		Forged: func(operator types.Address) {
			network.Cut(operator, p2p.Reason(verify.ForgedVote), "late vote or full certificate with a bad signature")
		},
	})
}

// FullCheckpoints returns finality proofs whose certificates include late votes, for the schema.FullWindow heights up
// to top. The newest comes first.
func (c *Consensus) FullCheckpoints(top types.Height) ([]*types.Checkpoint, error) {
	return c.ingress.full.Checkpoints(top)
}

package sim

import (
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// This file passes what honest replicas store and commit to the callbacks in Config.

// reportPersisted calls Config.Persisted with a written safety record and the statements that this step signs under it.
func (r *replica) reportPersisted(e hotshot.Effect, rest []hotshot.Effect) {
	p, ok := e.(hotshot.Persist)
	if !ok || r.twin || r.machine == nil || r.w.cfg.Persisted == nil {
		return
	}
	var about []types.Statement
	for _, e := range rest {
		if _, next := e.(hotshot.Persist); next {
			break
		}
		if s, ok := e.(hotshot.Sign); ok {
			about = append(about, s.Statement)
		}
	}
	r.w.cfg.Persisted(r.op, p.Record, about)
}

// reportStored calls Config.Stored.
func (r *replica) reportStored(e hotshot.Effect) {
	if !r.twin && r.w.cfg.Stored != nil {
		r.w.cfg.Stored(r.op, e)
	}
}

// reportCommitted calls Config.Committed with the certificate behind a decision, if it has one.
func (r *replica) reportCommitted(e hotshot.Decide) {
	if r.w.cfg.Committed == nil {
		return
	}
	for i := range e.Blocks {
		d := &e.Blocks[i]
		r.chain = append(r.chain[:min(len(r.chain), int(d.Block.Height)-1)], d.Hash)
	}
	proof := e.Fallback
	if e.Child != nil {
		proof = &types.Checkpoint{Child: e.Child.Words, Parent: e.Blocks[len(e.Blocks)-1].Block.Words, Cert: e.Cert}
	}
	if proof != nil {
		r.w.cfg.Committed(append([]types.Hash{r.w.genesis.Hash()}, r.chain...), proof)
	}
}

package poster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
)

// A reorg that is deeper than the required confirmations can remove a confirmed (settled) transaction that no pool has
// anymore. All later nonces would then be stuck forever. The journal therefore retains each mined transaction until
// Ethereum has finalized it, which usually takes 64 to 96 blocks.
const (
	settledFor = 128 // Number of L1 blocks for which a confirmed transaction stays in the journal.
	maxSettled = 64  // Maximum number of retained transactions. The oldest are dropped first.
)

// keepSettled retains a nonce whose transaction is confirmed, in case of a deep reorg. The mined transaction is stored
// last and in full. The others with that nonce are stored without their bytes, because a hash is enough to recognize
// one that is mined after a reorg.
func (p *Poster) keepSettled(s *nonceEntry) {
	kept := &nonceEntry{Nonce: s.Nonce, Job: s.Job, Gas: s.Gas, Mined: s.Mined}
	kept.Job.ID, kept.Job.Data = s.Mined.Job, nil
	var last attempt
	for _, a := range s.Attempts {
		if a.Tx == s.Mined.Tx {
			last = a
			continue
		}
		a.Raw = nil
		kept.Attempts = append(kept.Attempts, a)
	}
	kept.Attempts = append(kept.Attempts, last)
	p.j.Settled = insertNonce(p.j.Settled, kept)
	p.j.Settled = p.j.Settled[max(0, len(p.j.Settled)-maxSettled):]
}

// restoreReorged makes confirmed transactions pending again if a reorg has freed their nonce, and drops those that are
// old enough to be final. It waits until the chain has reached the transaction's former block, so that a lagging
// endpoint is not mistaken for a reorg. The nonce stays the same, so the call cannot be executed twice.
func (p *Poster) restoreReorged(v *chainState) error {
	head := v.head.Number.Uint64()
	for _, s := range slices.Clone(p.j.Settled) {
		lost := v.used <= s.Nonce && head >= s.Mined.Block
		if !lost && head <= s.Mined.Block+settledFor {
			continue
		}
		p.j.Settled = slices.DeleteFunc(p.j.Settled, func(o *nonceEntry) bool { return o == s })
		if !lost {
			continue
		}
		last := &s.Attempts[len(s.Attempts)-1]
		var tx types.Transaction
		if err := tx.UnmarshalBinary(last.Raw); err != nil {
			return fmt.Errorf("%w: settled transaction of nonce %d: %w", ErrJournal, s.Nonce, err)
		}
		p.log.Warn().Uint64("nonce", s.Nonce).Stringer("tx", s.Mined.Tx).Uint64("block", s.Mined.Block).
			Msg("a deep Ethereum reorg removed a confirmed transaction; sending it again")
		for _, a := range p.j.Actions {
			if _, ours := a.Outcomes[s.Mined.Job]; ours {
				a.Outcomes[s.Mined.Job] = nil
			}
		}
		if s.Job.Data = tx.Data(); tx.To() != nil {
			s.Job.To = *tx.To()
		}
		if s.Job.Value, s.Job.Create = nil, tx.To() == nil; tx.Value().Sign() > 0 {
			s.Job.Value = (*hexutil.Big)(tx.Value())
		}
		s.Mined, s.resend, last.SentAt = nil, true, head
		p.j.Nonces = insertNonce(p.j.Nonces, s)
	}
	return nil
}

// insertNonce inserts an entry into a list that is sorted by nonce.
func insertNonce(list []*nonceEntry, s *nonceEntry) []*nonceEntry {
	i, _ := slices.BinarySearchFunc(list, s, func(a, b *nonceEntry) int { return cmp.Compare(a.Nonce, b.Nonce) })
	return slices.Insert(list, i, s)
}

// firstFreeNonce returns the lowest nonce, starting at the given one, that no transaction in the journal uses.
func (p *Poster) firstFreeNonce(nonce uint64) uint64 {
	ours := func(s *nonceEntry) bool { return s.Nonce == nonce }
	for slices.ContainsFunc(p.j.Nonces, ours) || slices.ContainsFunc(p.j.Settled, ours) {
		nonce++
	}
	return nonce
}

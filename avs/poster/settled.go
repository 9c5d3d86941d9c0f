package poster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
)

// A reorganisation deeper than the confirmations may take out what was settled, at a time when no pool has it any more:
// all later nonces would wait for it for ever. So the transaction that was mined is kept until Ethereum has finalized
// it, as a rule after 64 to 96 blocks.
const (
	settledFor = 128 // L1 blocks
	maxSettled = 64  // the newest
)

// keepSettled remembers a settled nonce. The transaction that was mined comes last, with the calldata; of the others
// the hashes are enough, by which they are known again when one of them is mined instead.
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

// restoreReorged takes settled transactions up again whose nonce is free again on a chain that is long enough
// to have them. The same bytes are sent again, or a replacement under the same nonce, so nothing is paid twice.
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
			Msg("a deep reorg took a settled transaction out; sending it again")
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

// insertNonce adds an entry to a list in ascending order of nonces.
func insertNonce(list []*nonceEntry, s *nonceEntry) []*nonceEntry {
	i, _ := slices.BinarySearchFunc(list, s, func(a, b *nonceEntry) int { return cmp.Compare(a.Nonce, b.Nonce) })
	return slices.Insert(list, i, s)
}

// firstFreeNonce is the first nonce from this one on that no transaction of ours has.
func (p *Poster) firstFreeNonce(nonce uint64) uint64 {
	ours := func(s *nonceEntry) bool { return s.Nonce == nonce }
	for slices.ContainsFunc(p.j.Nonces, ours) || slices.ContainsFunc(p.j.Settled, ours) {
		nonce++
	}
	return nonce
}

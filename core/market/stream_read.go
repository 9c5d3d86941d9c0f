package market

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// claim is an announcement, and the account that must have signed it.
type claim struct {
	*Announcement
	holder types.Address
}

// readAnnouncements adds the rounds that a block announces. It stops at the first error of Holdings.
func (s *Stream) readAnnouncements(b Block) (err error) {
	now, holdings := s.market.RoundOf(b.Second), map[uint64]Holding{}
	claims := func(yield func(claim) bool) {
		for a := range s.market.Announcements(b.Bytes) {
			if s.Round(a.Round) != nil || a.Round <= now || a.Round > now+AnnounceAhead {
				continue
			}
			h, found := holdings[a.Round]
			if !found {
				if h, err = s.holdings(a.Round, b.L1); err != nil {
					return
				}
				holdings[a.Round] = h
			}
			sold := h.Holder != (types.Address{}) && h.SettledAt <= b.L1 && h.Right == a.Right
			if sold && !yield(claim{a, h.Holder}) {
				return
			}
		}
	}
	wanted := func(c claim) bool { return s.Round(c.Round) == nil }
	valid := func(c claim) bool {
		signer, err := s.market.recover(c.Digest(s.market.Domain), c.Signature)
		return err == nil && signer == c.holder
	}
	checkInBatches(s.market, claims, wanted, valid, func(c claim) {
		i, _ := s.find(c.Round)
		r := &Round{Announcement: *c.Announcement, start: s.market.Start(c.Round)}
		r.arrived, r.signed = map[uint32]arrival{}, map[SignedHead]bool{}
		s.rounds = slices.Insert(s.rounds, i, r)
	})
	return err
}

// readPreconfirmations records the first valid preconfirmation for each number, if the block is in time for it.
func (s *Stream) readPreconfirmations(b Block) {
	if s.market.Padded {
		for run := range s.market.Runs(b.Bytes) {
			s.readRun(b, run)
		}
		return
	}
	all := func(yield func(*Preconfirmation) bool) {
		for _, p := range Preconfirmations(b.Bytes) {
			if !yield(p) {
				return
			}
		}
	}
	valid := func(p *Preconfirmation) bool { return s.check(s.Round(p.Round), p) == nil }
	checkInBatches(s.market, all, s.wants, valid, func(p *Preconfirmation) { s.arrive(b, p) })
}

// readRun is like readPreconfirmations, for one run. It makes at most one signature check that fails, and does not
// repeat one that has succeeded.
func (s *Stream) readRun(b Block, run []Placed) {
	for len(run) > 0 && !s.wants(run[len(run)-1].Preconfirmation) {
		run = run[:len(run)-1]
	}
	for _, p := range run {
		r, head := s.Round(p.Round), p.SignedHead()
		if !r.signed[head] && !s.isSigned(r, p.Preconfirmation) {
			return
		}
		if r.signed[head] = true; s.wants(p.Preconfirmation) && p.Intact() {
			s.arrive(b, p.Preconfirmation)
		}
	}
}

// wants reports whether the last block is in time for a preconfirmation, and no other one has taken its number.
func (s *Stream) wants(p *Preconfirmation) bool {
	r := s.Round(p.Round)
	return r != nil && s.Now() >= r.start && !s.late(r.start+uint64(p.Second)) &&
		int64(p.Number) >= int64(r.final) && r.arrived[p.Number].Preconfirmation == nil
}

// arrive records a preconfirmation that is wanted and valid.
func (s *Stream) arrive(b Block, p *Preconfirmation) {
	a := s.keep(p)
	a.provable = b.Namespaces <= MaxNamespaces
	s.Round(p.Round).arrived[p.Number] = a
}

// check verifies a preconfirmation. It hashes the body last, because that can cost more than the signature.
func (s *Stream) check(r *Round, p *Preconfirmation) error {
	if !s.isSigned(r, p) {
		return fmt.Errorf("%w: the preconfer %s did not sign the preconfirmation", ErrSignature, r.Preconfer)
	}
	if len(p.Data) > MaxBody || types.Keccak(p.Data) != p.Body {
		return fmt.Errorf("%w: the body is too large or does not match its hash", ErrMalformed)
	}
	return nil
}

// isSigned reports whether the round's preconfer has signed p.
func (s *Stream) isSigned(r *Round, p *Preconfirmation) bool {
	digest, n := p.Digest(s.market.Domain), int64(p.Number)
	if n < int64(len(r.chain)) && r.digests[n] == digest && r.chain[n].Signature == p.Signature {
		return true
	}
	signer, err := s.market.recover(digest, p.Signature)
	return err == nil && signer == r.Preconfer
}

// keep copies a preconfirmation that has been checked.
func (s *Stream) keep(p *Preconfirmation) arrival {
	kept := *p
	kept.Data = bytes.Clone(p.Data)
	return arrival{Preconfirmation: &kept, digest: p.Digest(s.market.Domain)}
}

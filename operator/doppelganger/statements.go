package doppelganger

import "github.com/espresso-avs/espresso/core/types"

// provenStatement is a statement in a message, with the operators that the message proves to have signed it.
type provenStatement struct {
	statement types.Statement
	rank      types.Rank
	signers   types.Bitmap // Indexes into the committee of the statement's epoch.
}

// provenStatements returns the slashable statements, such as votes and timeouts, that a verified message proves,
// including those in its certificates. It omits individual votes, because their signatures are only verified later, as
// part of a certificate.
func provenStatements(m types.Message) (out []provenStatement) {
	add := func(s types.Statement, r types.Rank, operators types.Bitmap) {
		out = append(out, provenStatement{s, r, operators})
	}
	qc := func(q *types.QC) {
		if q != nil {
			add(q.Vote(), q.Rank(), q.Signers)
		}
	}
	coin := func(c *types.CoinCert) {
		if c != nil {
			add(types.Coin{Epoch: c.Epoch, Era: c.Era}, types.Rank{Epoch: c.Epoch, Era: c.Era}, c.Signers)
		}
	}
	tc := func(t *types.TC) {
		if t == nil {
			return
		}
		for i := range t.Groups {
			add(t.Timeout(&t.Groups[i]), t.Rank(), t.Groups[i].Signers)
		}
		qc(&t.Highest)
		coin(t.Coin)
	}
	handOver := func(h *types.HandOver) {
		if h != nil {
			qc(&h.First)
			qc(&h.Second)
			coin(h.Coin)
		}
	}
	switch m := m.(type) {
	case *types.ProposalMsg:
		add(m.Statement(), m.Block.Slot.Rank(), types.NewBitmap(m.Block.Header.Proposer))
		qc(&m.Block.Cert)
		tc(m.Block.TC)
		coin(m.Block.Coin)
		handOver(m.HandOver)
	case *types.TimeoutMsg:
		add(m.Body, types.Rank{Epoch: m.Body.Epoch, Era: m.Body.Era, View: m.Body.View}, types.NewBitmap(m.Signer))
		qc(&m.Cert)
		tc(m.LastTC)
		coin(m.Coin)
		handOver(m.HandOver)
	case *types.TCMsg:
		tc(&m.TC)
	case *types.TimeoutPartMsg:
		if m.Part.View == types.ViewEra { // With hubs, an era timeout only travels in this form.
			tc(&m.Part)
		}
	case *types.QCMsg:
		qc(&m.QC)
		coin(m.Coin)
	case *types.HandOverMsg:
		handOver(&m.HandOver)
	case *types.LaneDoneMsg:
		qc(&m.Cert)
	case *types.CoinShareMsg:
		add(m.Body, types.Rank{Epoch: m.Body.Epoch, Era: m.Body.Era}, types.NewBitmap(m.Signer))
	case *types.SumMsg:
		if _, complaint := m.Body.(types.Complaint); !complaint {
			add(m.Body, m.Slot().Rank(), m.Signers)
		}
	case *types.CoinMsg:
		coin(&m.Coin)
		qc(m.Best)
	}
	return out
}

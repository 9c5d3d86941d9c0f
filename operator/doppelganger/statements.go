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
func provenStatements(m types.Message) (out provenList) {
	switch m := m.(type) {
	case *types.ProposalMsg:
		out.add(m.Statement(), m.Block.Slot.Rank(), types.NewBitmap(m.Block.Header.Proposer))
		out.qc(&m.Block.Cert)
		out.tc(m.Block.TC)
		out.coin(m.Block.Coin)
		out.handOver(m.HandOver)
	case *types.TimeoutMsg:
		out.add(m.Body, types.Rank{Epoch: m.Body.Epoch, Era: m.Body.Era, View: m.Body.View}, types.NewBitmap(m.Signer))
		out.qc(&m.Cert)
		out.tc(m.LastTC)
		out.coin(m.Coin)
		out.handOver(m.HandOver)
	case *types.TCMsg:
		out.tc(&m.TC)
	case *types.TimeoutPartMsg:
		if m.Part.View == types.ViewEra { // With hubs, an era timeout only travels in this form.
			out.tc(&m.Part)
		}
	case *types.QCMsg:
		out.qc(&m.QC)
		out.coin(m.Coin)
	case *types.HandOverMsg:
		out.handOver(&m.HandOver)
	case *types.LaneDoneMsg:
		out.qc(&m.Cert)
	case *types.CoinShareMsg:
		out.add(m.Body, types.Rank{Epoch: m.Body.Epoch, Era: m.Body.Era}, types.NewBitmap(m.Signer))
	case *types.SumMsg:
		if _, complaint := m.Body.(types.Complaint); !complaint {
			out.add(m.Body, m.Slot().Rank(), m.Signers)
		}
	case *types.CoinMsg:
		out.coin(&m.Coin)
		out.qc(m.Best)
	}
	return out
}

// provenList collects the statements of a message. Its methods ignore a nil certificate.
type provenList []provenStatement

func (l *provenList) add(s types.Statement, r types.Rank, operators types.Bitmap) {
	*l = append(*l, provenStatement{s, r, operators})
}

func (l *provenList) qc(q *types.QC) {
	if q != nil {
		l.add(q.Vote(), q.Rank(), q.Signers)
	}
}

func (l *provenList) coin(c *types.CoinCert) {
	if c != nil {
		l.add(types.Coin{Epoch: c.Epoch, Era: c.Era}, types.Rank{Epoch: c.Epoch, Era: c.Era}, c.Signers)
	}
}

func (l *provenList) tc(t *types.TC) {
	if t == nil {
		return
	}
	for i := range t.Groups {
		l.add(t.Timeout(&t.Groups[i]), t.Rank(), t.Groups[i].Signers)
	}
	l.qc(&t.Highest)
	l.coin(t.Coin)
}

func (l *provenList) handOver(h *types.HandOver) {
	if h != nil {
		l.qc(&h.First)
		l.qc(&h.Second)
		l.coin(h.Coin)
	}
}

package hotshot_test

import (
	"fmt"
	"strings"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

func (cl *cluster) nameOf(hash types.Hash) string {
	if s, ok := cl.blockNames[hash]; ok {
		return s
	}
	return hash.Short()
}

// nameBlock names a block by its height and view, and in a fallback era by its proposer.
func (cl *cluster) nameBlock(b *types.Block, hash types.Hash) {
	if _, named := cl.blockNames[hash]; named {
		return
	}
	name := fmt.Sprintf("%s%d@%d", map[bool]string{false: "b", true: "c"}[b.Closing()], b.Height, b.Slot.View)
	if b.Slot.Lane != 0 {
		name += fmt.Sprintf(" of lane %d", b.Slot.Lane)
	}
	for _, other := range cl.blockNames {
		if other == name && b.Slot.Lane == 0 {
			name += "'"
		}
	}
	cl.blockNames[hash] = name
}

// show formats an effect as a line of a transcript.
func (cl *cluster) show(e hotshot.Effect) string {
	if s, ok := e.(hotshot.Store); ok {
		cl.nameBlock(s.Block, s.Hash)
	}
	if cl.silent {
		return ""
	}
	switch e := e.(type) {
	case hotshot.Store:
		kind := "empty"
		if e.Block.Header.PayloadSize > 0 {
			kind = fmt.Sprintf("%d bytes", e.Block.Header.PayloadSize)
		}
		return fmt.Sprintf("Store %s on %s, %s", cl.nameOf(e.Hash), cl.nameOf(e.Block.Parent), kind)
	case hotshot.Persist:
		r := e.Record
		return fmt.Sprintf("Persist voted %d, timed out %d, high QC %s", r.Voted, r.TimedOut, r.HighQC.Rank())
	case hotshot.Sign:
		return "Sign " + cl.statement(e.Statement)
	case hotshot.Send:
		return fmt.Sprintf("Send to %v: %s", e.To, cl.message(e.Message))
	case hotshot.Broadcast:
		return "Broadcast " + cl.message(e.Message)
	case hotshot.BuildPayload:
		return fmt.Sprintf("BuildPayload for %s on %s, urgent %v", e.Slot, cl.nameOf(e.Parent), e.Urgent)
	case hotshot.Certify:
		return fmt.Sprintf("Certify %d votes for %s", len(e.Parts), cl.nameOf(e.Vote.Block))
	case hotshot.FetchBlock:
		return fmt.Sprintf("FetchBlock %s and %d ancestors from %q", cl.nameOf(e.Block), e.Ancestors,
			cl.nameOfPeer(e.From))
	case hotshot.Decide:
		var names []string
		for _, d := range e.Blocks {
			names = append(names, cl.nameOf(d.Hash))
		}
		if e.Child == nil { // a commit in a fallback era has no proof for clients
			return "Decide " + strings.Join(names, " ")
		}
		return "Decide " + strings.Join(names, " ") + " by " + cl.nameOf(e.Cert.Block)
	case hotshot.Accuse:
		return fmt.Sprintf("Accuse E%d of %d signers", e.Offence, e.Signers.Count())
	case hotshot.Reject:
		return fmt.Sprintf("Reject %q: %s", cl.nameOfPeer(e.From), e.Reason)
	case hotshot.EnteredView:
		return fmt.Sprintf("Entered %s", e.Rank)
	case hotshot.ReadTable:
		return fmt.Sprintf("ReadTable of epoch %d at L1 block %d", e.Epoch, e.L1.Number)
	case hotshot.OpenEpoch:
		return fmt.Sprintf("Open epoch %d", e.Plan.Epoch)
	case hotshot.FetchHandOver:
		return fmt.Sprintf("FetchHandOver into epoch %d from %q", e.Into, cl.nameOfPeer(e.From))
	case hotshot.EvaluateBeacon:
		return fmt.Sprintf("Evaluate the beacon of epoch %d", e.Epoch)
	}
	return ""
}

func (cl *cluster) statement(s types.Statement) string {
	switch s := s.(type) {
	case types.Vote:
		return fmt.Sprintf("vote for %s at %s, justify %s", cl.nameOf(s.Block), s.Slot, s.Justify)
	case types.Proposal:
		return fmt.Sprintf("proposal %s at %s", cl.nameOf(s.Block), s.Slot)
	case types.Timeout:
		if s.View == types.ViewEra {
			return fmt.Sprintf("timeout for era %d, high %s", s.Era, s.High)
		}
		return fmt.Sprintf("timeout for view %d, high %s", s.View, s.High)
	case types.Coin:
		return fmt.Sprintf("coin share of era %d", s.Era)
	}
	return fmt.Sprintf("%T", s)
}

func (cl *cluster) message(m types.Message) string {
	switch m := m.(type) {
	case *types.ProposalMsg:
		tc := ""
		if m.Block.TC != nil {
			tc = " and " + cl.message(&types.TCMsg{TC: *m.Block.TC})
		}
		return fmt.Sprintf("proposal %s with QC %d%s", cl.nameOf(m.Block.Hash()), m.Block.Cert.Slot.View, tc)
	case *types.VoteMsg:
		return cl.statement(m.Body)
	case *types.TimeoutMsg:
		return cl.statement(m.Body)
	case *types.TCMsg:
		if m.View == types.ViewEra {
			return fmt.Sprintf("end of era %d, high %s", m.Era, m.High())
		}
		return fmt.Sprintf("TC %d, high %s", m.View, m.High())
	case *types.QCMsg:
		return fmt.Sprintf("QC %d of %s", m.Slot.View, cl.nameOf(m.Block))
	case *types.LaneDoneMsg:
		return fmt.Sprintf("lane %d is done", m.Cert.Slot.Lane)
	case *types.CoinShareMsg:
		return cl.statement(m.Body)
	case *types.CoinMsg:
		best := "nothing of its lane"
		if m.Best != nil {
			best = "QC of " + cl.nameOf(m.Best.Block)
		}
		return fmt.Sprintf("coin of era %d with %s", m.Coin.Era, best)
	case *types.HandOverMsg:
		return fmt.Sprintf("hand-over into epoch %d: %s and %d closing blocks", m.Into,
			cl.nameOf(m.HandOver.Last.Hash()), len(m.HandOver.Closing))
	}
	return fmt.Sprintf("%T", m)
}

// nameOfPeer returns the index of the replica that a peer stands for, or nothing for the empty peer.
func (cl *cluster) nameOfPeer(p hotshot.Peer) string {
	for i, m := range cl.members {
		if p == hotshot.PeerOf(m.Operator) {
			return fmt.Sprint(i)
		}
	}
	return string(p)
}

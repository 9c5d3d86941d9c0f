package verify

import "github.com/espresso-avs/espresso/core/types"

// No hash or signature covers the TC and the coins that accompany a block or a certificate, so any sender can add some.
// If nodes stored and relayed an attachment from another epoch, a peer that lacks that epoch's stake table would reject
// honest messages and final blocks. The verifier therefore removes each attachment that its carrier does not need,
// before any other check. The functions in this file never modify their arguments.

// trimMessage returns m without unneeded attachments. It returns m itself if there are none.
func trimMessage(m types.Message) types.Message {
	switch m := m.(type) {
	case *types.ProposalMsg:
		if b, h := trimBlock(m.Block), trimHandOver(m.HandOver); b != m.Block || h != m.HandOver {
			return &types.ProposalMsg{Block: b, Sig: m.Sig, HandOver: h}
		}
	case *types.TimeoutMsg: // Its own coin and TC help a lagging peer, and are only applied in their epoch.
		if t, h := trimTC(m.LastTC), trimHandOver(m.HandOver); t != m.LastTC || h != m.HandOver {
			trimmed := *m
			trimmed.LastTC, trimmed.HandOver = t, h
			return &trimmed
		}
	case *types.TCMsg:
		if t := trimTC(&m.TC); t != &m.TC {
			return &types.TCMsg{TC: *t}
		}
	case *types.TimeoutPartMsg:
		if t := trimTC(&m.Part); t != &m.Part {
			return &types.TimeoutPartMsg{Part: *t}
		}
	case *types.HandOverMsg:
		if h := trimHandOver(&m.HandOver); h != &m.HandOver {
			return &types.HandOverMsg{Into: m.Into, HandOver: *h}
		}
	}
	return m
}

func trimBlock(b *types.Block) *types.Block {
	tc, coin := trimTC(b.TC), neededCoin(&b.Cert, b.Coin)
	if tc != nil && b.Slot.Era.Steady() && !bridgesGap(tc, b) { // In a lane, justify allows only the right TC.
		tc = nil
	}
	if tc == b.TC && coin == b.Coin {
		return b
	}
	trimmed := *b
	trimmed.TC, trimmed.Coin = tc, coin
	return &trimmed
}

// bridgesGap reports whether t ends the view before that of a steady block, whose own certificate does not (Rule R3).
func bridgesGap(t *types.TC, b *types.Block) bool {
	previous := b.Slot.Rank()
	previous.View--
	return t.Rank() == previous && b.Cert.Rank() != previous
}

func trimTC(t *types.TC) *types.TC {
	if t == nil || neededCoin(&t.Highest, t.Coin) == t.Coin {
		return t
	}
	trimmed := *t
	trimmed.Coin = nil
	return &trimmed
}

func trimHandOver(h *types.HandOver) *types.HandOver {
	if h == nil || neededCoin(&h.Second, h.Coin) == h.Coin {
		return h
	}
	trimmed := *h
	trimmed.Coin = nil
	return &trimmed
}

// neededCoin returns k if q is from a lane, and nil otherwise. endorsed then checks that it is the right coin.
func neededCoin(q *types.QC, k *types.CoinCert) *types.CoinCert {
	if q.Slot.Lane == 0 {
		return nil
	}
	return k
}

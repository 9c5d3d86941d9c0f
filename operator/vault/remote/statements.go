package remote

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// This file encodes the statements that a node asks the signer to sign.

// These are the statement types in the wire format.
const (
	kindVote         = 1
	kindProposal     = 2
	kindTimeout      = 3
	kindAvailability = 4
	kindCoin         = 5
	kindResume       = 6
	kindPeerAuth     = 7
	kindToss         = 8
	kindDealing      = 9
	kindReady        = 10
	kindReceived     = 11
	kindComplete     = 12
	// kindElectedTimeout is a timeout that names elected lanes (protocol 4).
	kindElectedTimeout = 13
	// kindElectedReady is like kindReady, for protocol 4 and later. A signer that lacks kindElectedTimeout rejects it,
	// so its node does not report readiness for a protocol in which it could not sign.
	kindElectedReady = 14
	kindBlobReceipt  = 15
	kindHubsReady    = 16 // A Ready statement that selects hubs.
	kindComplaint    = 17
	kindOverdue      = 18
	kindElection     = 19
)

func writeStatement(w *types.Writer, s types.Statement) error {
	switch s := s.(type) {
	case types.Vote:
		w.U8(kindVote)
		w.Slot(s.Slot)
		w.Raw(s.Block[:])
		w.Rank(s.Justify)
	case types.Proposal:
		w.U8(kindProposal)
		w.Slot(s.Slot)
		w.Raw(s.Block[:])
	case types.Timeout:
		writeTimeout(w, s)
	case types.Availability:
		w.U8(kindAvailability)
		w.U64(uint64(s.Epoch))
		w.Raw(s.Payload[:])
	case types.Coin:
		w.U8(kindCoin)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
	case types.Toss:
		w.U8(kindToss)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
	case types.Dealing:
		w.U8(kindDealing)
		w.U64(uint64(s.Epoch))
		w.Raw(s.Secret[:])
	case types.Ready:
		writeReady(w, s)
	case types.Resume:
		w.U8(kindResume)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Height))
		for _, h := range []types.Hash{s.Block, s.TreeRoot, s.Table, s.NextTable, s.L1.Hash} {
			w.Raw(h[:])
		}
		w.U64(s.L1.Number)
	case types.PeerAuth:
		w.U8(kindPeerAuth)
		w.Raw(s.PeerIDHash[:])
		w.U64(uint64(s.Epoch))
		w.U64(s.Expiry)
		w.Raw(s.Challenge[:])
	default:
		return writeDataStatement(w, s)
	}
	return nil
}

func readyKind(s types.Ready) uint8 {
	switch {
	case s.HubsFrom != 0:
		return kindHubsReady
	case s.Protocol < types.ProtocolElected:
		return kindReady
	}
	return kindElectedReady
}

func writeReady(w *types.Writer, s types.Ready) {
	w.U8(readyKind(s))
	w.U64(uint64(s.Epoch))
	w.U64(uint64(s.Protocol))
	if s.HubsFrom != 0 {
		w.U16(s.HubsFrom)
	}
}

// optionalKind returns the type of a statement that a node can work without and that an older signer does not support.
// It returns 0 for any other statement.
func optionalKind(s types.Statement) uint8 {
	switch s := s.(type) {
	case blob.Receipt:
		return kindBlobReceipt
	case types.Ready:
		if s.HubsFrom != 0 {
			return kindHubsReady
		}
	}
	return 0
}

func writeTimeout(w *types.Writer, t types.Timeout) {
	if t.Elected.IsZero() {
		w.U8(kindTimeout)
	} else {
		w.U8(kindElectedTimeout)
		w.Raw(t.Elected[:])
	}
	w.Rank(types.Rank{Epoch: t.Epoch, Era: t.Era, View: t.View})
	w.Rank(t.High)
}

// writeDataStatement writes a statement about the ordering or storage of data, and rejects any other.
func writeDataStatement(w *types.Writer, s types.Statement) error {
	switch s := s.(type) {
	case types.Complaint:
		w.U8(kindComplaint)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
	case types.Election:
		w.U8(kindElection)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Era))
		w.U32(uint32(s.Lane))
	case types.Overdue:
		w.U8(kindOverdue)
		w.U64(uint64(s.Epoch))
		w.U64(s.Round)
		w.Raw(s.Payload[:])
	case blob.Receipt:
		w.U8(kindBlobReceipt)
		s.Write(w)
	case fair.Received:
		w.U8(kindReceived)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Namespace))
		w.Raw(s.Transactions[:])
		w.U64(s.TimeMs)
	case fair.Complete:
		w.U8(kindComplete)
		w.U64(uint64(s.Epoch))
		w.U64(uint64(s.Namespace))
		w.U64(s.TimeMs)
		w.U64(s.WindowMs)
	default:
		return &vault.Refusal{Reason: vault.RefusedKind, Detail: fmt.Sprintf("unsupported statement type %T", s)}
	}
	return nil
}

func readStatement(r *types.Reader) types.Statement {
	switch k := r.U8(); k {
	case kindVote:
		return types.Vote{Slot: r.Slot(), Block: r.Hash(), Justify: r.Rank()}
	case kindProposal:
		return types.Proposal{Slot: r.Slot(), Block: r.Hash()}
	case kindTimeout:
		k, high := r.Rank(), r.Rank()
		return types.Timeout{Epoch: k.Epoch, Era: k.Era, View: k.View, High: high}
	case kindElectedTimeout:
		elected, k, high := r.Hash(), r.Rank(), r.Rank()
		if elected.IsZero() {
			r.Fail("the root of the elected lanes is zero")
		}
		return types.Timeout{Epoch: k.Epoch, Era: k.Era, View: k.View, High: high, Elected: elected}
	case kindAvailability:
		return types.Availability{Epoch: types.Epoch(r.U64()), Payload: r.Hash()}
	case kindCoin:
		return types.Coin{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64())}
	case kindToss:
		return types.Toss{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64())}
	case kindDealing:
		return types.Dealing{Epoch: types.Epoch(r.U64()), Secret: r.Hash()}
	case kindReady, kindElectedReady, kindHubsReady:
		s := types.Ready{Epoch: types.Epoch(r.U64()), Protocol: types.Protocol(min(r.U64(), 1<<16-1))}
		if k == kindHubsReady {
			s.HubsFrom = r.U16()
		}
		if k != readyKind(s) {
			r.Fail("statement type %d for protocol %d", k, s.Protocol)
		}
		return s
	case kindResume:
		s := types.Resume{Epoch: types.Epoch(r.U64()), Height: types.Height(r.U64()), Block: r.Hash(),
			TreeRoot: r.Hash(), Table: r.Hash(), NextTable: r.Hash()}
		s.L1.Hash = r.Hash()
		s.L1.Number = r.U64()
		return s
	case kindPeerAuth:
		return types.PeerAuth{PeerIDHash: r.Hash(), Epoch: types.Epoch(r.U64()), Expiry: r.U64(), Challenge: r.Hash()}
	default:
		return readDataStatement(r, k)
	}
}

// readDataStatement reads the output of writeDataStatement, after its type.
func readDataStatement(r *types.Reader, k uint8) types.Statement {
	switch k {
	case kindComplaint:
		return types.Complaint{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64())}
	case kindElection:
		return types.Election{Epoch: types.Epoch(r.U64()), Era: types.Era(r.U64()), Lane: types.Lane(r.U32())}
	case kindOverdue:
		return types.Overdue{Epoch: types.Epoch(r.U64()), Round: r.U64(), Payload: r.Hash()}
	case kindBlobReceipt:
		return blob.ReadReceipt(r)
	case kindReceived:
		return fair.Received{Epoch: types.Epoch(r.U64()), Namespace: types.NamespaceID(r.U64()),
			Transactions: r.Hash(), TimeMs: r.U64()}
	case kindComplete:
		return fair.Complete{Epoch: types.Epoch(r.U64()), Namespace: types.NamespaceID(r.U64()), TimeMs: r.U64(),
			WindowMs: r.U64()}
	default:
		r.Fail("%s %d", unknownKind, k)
		return nil
	}
}

package simulation

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// simTipLimit is how far a reader may be behind the chain while no fault or load affects any operator.
const simTipLimit = 15 * time.Second

// addJunk lets one operator write junk, usually before the faults begin, because only then must readers be at the tip.
func (g *simGenerator) addJunk(r *rand.Rand) {
	if r.IntN(100) < 50 {
		g.add(simEvent{At: 5 + r.IntN(g.faultsAt), Do: "junk", For: 20, Rate: int(min(8, g.mbit/2)),
			Nodes: []int{pickOne(r, g.staying...)}})
	}
}

// sendJunk makes an operator write junk into the namespace of each kind of traffic. It continues beyond the duration
// of the event until every kind has had some, but then only for the missing kinds. It excuses no node and no reader.
func (o *simOperator) sendJunk(e simEvent) {
	s, end, sent := o.s, time.Now().Add(time.Duration(e.For)*time.Second), map[string]bool{}
	senders := map[string]func(*simProcess, []*simBlock) bool{simOrdinary: s.sendRandomBytes,
		simBlobs: o.sendTinyBlob, simEncrypted: s.sendInvalidKeys, simFair: s.sendInvalidLists}
	for next, done := s.height()+1, false; !done; s.sleep(time.Second / time.Duration(e.Rate)) {
		recent := s.blocks[next:]
		next, done = s.height()+1, true
		for _, kind := range s.scenario.Traffic {
			if senders[kind] == nil || sent[kind] && time.Now().After(end) || o.left {
				continue
			}
			if done = false; o.serving() != nil && s.supports(kind) && senders[kind](o.serving(), recent) {
				sent[kind] = true
				s.counts[kind+" junk"]++
			}
		}
	}
}

// order submits junk as a duty of the operator, which leaders put first in their blocks.
func (s *sim) order(p *simProcess, kind string, data []byte) {
	tx := payload.Transaction{Namespace: simNamespaces[kind], Data: data}
	s.junk[tx.Hash()] = true
	_ = p.node.Proposer.SubmitDuty(tx) // The operator may have no space left.
}

func (s *sim) randomBytes(prefix string) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix), s.random.Uint64())
}

// sendRandomBytes sends tiny transactions, some of which start like those of the other kinds of namespace.
func (s *sim) sendRandomBytes(p *simProcess, _ []*simBlock) bool {
	for _, prefix := range []string{"", "espresso/cipher\x01", "espresso/deckey\x01", "espresso/stamps\x01"} {
		s.order(p, simOrdinary, s.randomBytes(prefix))
	}
	return true
}

func (o *simOperator) sendTinyBlob(*simProcess, []*simBlock) bool {
	tx, nodes := o.s.newTx("junk", simNamespaces[simBlobs], 8), o.s.newClient(o.url())
	tx.mayRepeat = true
	go func() { _, _ = nodes.SubmitBlob(o.s.t.Context(), nil, tx.Namespace, [][]byte{tx.Data}) }()
	return true
}

// sendInvalidKeys answers each new ciphertext with invalid keys of both sizes, and with a modified copy.
func (s *sim) sendInvalidKeys(p *simProcess, recent []*simBlock) (sent bool) {
	scope := encrypted.Scope{Separator: s.start.Domain.Separator(), Namespace: simNamespaces[simEncrypted]}
	_, _, _, g2 := bn254.Generators()
	for _, b := range recent {
		for tx := range b.transactions() {
			id, err := encrypted.Identify(scope, b.Slot.Epoch, tx.Data)
			if err != nil {
				continue
			}
			for range 5 {
				w, masked, mask := types.Writer{}, bls.EncodeG2(&g2), s.keys[0].Sign(types.Keccak(s.randomBytes("")))
				w.Raw([]byte("espresso/deckey\x01"))
				w.U64(uint64(b.Height))
				w.U32(1)
				w.Raw(slices.Concat(id[:], masked[:], mask[:]))
				w.Raw(make([]byte, encrypted.MinKeysBytes-len(w.Bytes())))
				s.order(p, simEncrypted, w.Bytes())
				s.order(p, simEncrypted, encrypted.PadKeys(w.Bytes()))
			}
			s.order(p, simEncrypted, slices.Concat(tx.Data, s.randomBytes("")))
			sent = true
		}
	}
	return sent
}

// sendInvalidLists replays each new list and cut-off. Starting with protocol 5, it also sends more invalid lists than
// readers of earlier protocols examine in a block.
func (s *sim) sendInvalidLists(p *simProcess, recent []*simBlock) (sent bool) {
	for _, b := range recent {
		for tx := range b.transactions() {
			if tx.Namespace != simNamespaces[simFair] || !fair.IsTagged(tx.Data) || s.junk[tx.Hash()] {
				continue
			}
			s.order(p, simFair, slices.Concat(tx.Data, s.randomBytes("")))
			if l, err := fair.DecodeList(tx.Data); err == nil && b.Padded() {
				l.Transactions = [][]byte{s.randomBytes("")}
				s.order(p, simFair, fair.Pad(l.Encode(0)))
			}
			sent = true
		}
	}
	for i := 0; i < fair.MaxInvalid && s.blocks[s.height()].Padded(); i++ {
		s.order(p, simFair, s.randomBytes("espresso/stamps\x01"))
	}
	return sent
}

// checkReadersAtTip fails if a reader that uses the operators is behind, although none of them has an excuse.
func (s *sim) checkReadersAtTip() {
	for _, r := range s.readers {
		if r.fullNode != "" || r.height == 0 || s.largestRecentLoad() > 0 {
			r.due = time.Now()
			continue
		}
		if r.height < s.height() && s.blocks[r.height+1].at.After(r.due) {
			r.due = s.blocks[r.height+1].at
		}
		isExcused := func(o *simOperator) bool {
			return o.isOn() && !(o.protected.isOverdue(r.due, simTipLimit) && o.indexing.isOverdue(r.due, simTipLimit))
		}
		if r.height < s.height() && time.Since(r.due) > simTipLimit && s.anyRunning((*simOperator).isMember) &&
			!slices.ContainsFunc(s.operators, isExcused) {
			s.failf("%s is at height %d of %d, although no operator has a fault", r.name, r.height, s.height())
		}
	}
}

package simulation

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// The ways in which an author can misuse blobs.
const (
	simBadEncoding  = "badly encoded blobs"
	simBadReference = "forged references"
	simUnreferenced = "unreferenced blobs"
	simReplayed     = "replayed blobs"
)

// simBlobLog is what the checks need to know about blobs.
type simBlobLog struct {
	read         map[types.Height][]types.Hash // The transactions that the first reader got.
	unreferenced []blob.Receipt
	forged       []blob.ID // The blobs that only have invalid references.
}

// supports reports whether the chain's protocol has this kind of traffic.
func (s *sim) supports(kind string) bool {
	table, _ := s.simLedger.Committee(s.start.Params.EpochOf(s.height() - min(s.height(), 8))) // Nodes may lag.
	if isOffWithHubs(kind) && (s.active["hubs-on"] > 0 || s.hasHubs() || table.Hubs() != nil) {
		return false
	}
	return (kind != simBlobs || table.Protocol() >= blob.Protocol) &&
		(kind != simFair && kind != simReserved || table.Protocol() >= fair.Protocol)
}

func (s *simNetwork) newVerifier() *client.Verifier {
	return client.Trust(s.start.Domain, s.start.Params, operatortest.OwnTable(s.start.Tables[0]))
}

// hasBlobsWithHubs reports whether a long scenario with hubs has blobs.
func (g *simGenerator) hasBlobsWithHubs() bool { return g.Seed%16 >= 7 && g.Seed%16 <= 12 }

// followBlobs starts the rollup that reads blobs.
func (s *sim) followBlobs() {
	r, nodes := &simReader{name: "the rollup with blobs"}, s.newClient(s.operatorURLs()...)
	s.readers, s.blobLog.read = append(s.readers, r), map[types.Height][]types.Hash{}
	receive := s.receiveBlocks(r, func(b *client.Namespace) {
		s.blobLog.read[b.Height] = payload.Hashes(b.Transactions)
		for _, tx := range b.Transactions {
			s.deliver(tx, b.Height)
		}
	})
	go func() {
		err := nodes.FollowBlobs(s.t.Context(), s.newVerifier(), 1, simNamespaces[simBlobs], receive)
		s.failf("%s ended: %v", r.name, err)
	}()
}

// submitBlob sends a free blob that begins with the given transaction. An idle and undisturbed node must accept it.
func (s *sim) submitBlob(first *simTx) {
	o, second := pickOne(s.random, s.operators...), s.newTx(simBlobs, first.Namespace, pickOne(s.random, 16, 60_000))
	s.submitBlobTo(o, first, second)
}

// submitBlobTo follows the advice in the error of a censored leaf, and tries another node. The leaf needs longer to get
// the reference ordered than a request may last.
func (s *sim) submitBlobTo(o *simOperator, first, second *simTx) {
	nodes, due, sent, err := s.newClient(o.url()), s.supports(simBlobs), time.Now(), error(nil)
	s.withoutTurn(func() {
		_, err = nodes.SubmitBlob(s.t.Context(), nil, first.Namespace, [][]byte{first.Data, second.Data})
	})
	switch {
	case err == nil:
		s.accept(first)
		s.accept(second)
	case o.censoredUntil.After(sent) && strings.Contains(err.Error(), "has not ordered its reference"):
		first.mayRepeat, second.mayRepeat = true, true
		s.submitBlobTo(s.operators[(o.index+1)%len(s.operators)], first, second)
	case due && o.mustAccept(sent) && s.largestRecentLoad() == 0:
		s.failf("node %d rejects a blob: %v", o.index, err)
	}
}

// sendBadBlobs makes an operator a faulty author of blobs for the duration of the event, and until it has committed
// every kind of fault.
func (o *simOperator) sendBadBlobs(e simEvent) {
	s, faults := o.s, []string{simBadEncoding, simBadReference, simUnreferenced, simReplayed}
	end := time.Now().Add(time.Duration(e.For) * time.Second)
	isMissing := func(fault string) bool { return s.counts[fault] == 0 }
	for ; time.Now().Before(end) || slices.ContainsFunc(faults, isMissing); s.sleep(time.Second) {
		if p := o.serving(); p != nil {
			s.sendBadBlob(p, pickOne(s.random, faults...))
		}
	}
}

// sendBadBlob disperses a blob twice, and withholds a different share each time, so that the references differ. Readers
// may deliver a replayed blob once. The ledger rejects the transactions of all others, which no user has submitted.
func (s *sim) sendBadBlob(p *simProcess, fault string) {
	table, ns := s.currentTable(), simNamespaces[simBlobs]
	encode, data := blobtest.New, []byte(rand.Text())
	if fault == simReplayed {
		data = s.newTx(simBlobs, ns, 5000).Data
	} else if fault == simBadEncoding {
		encode = blobtest.NewBad
	}
	b := encode(s.t, table.Weights(), blob.Receipt{Epoch: table.Epoch(), From: s.height(), Namespace: ns}, data)
	for range 2 {
		tx, withheld, err := payload.Transaction{Namespace: ns}, s.random.IntN(table.N()+1), error(nil)
		s.withoutTurn(func() {
			tx.Data, err = p.node.Blobs.Collect(s.t.Context(), b.Receipt, func(i types.OperatorIndex) []byte {
				if int(i) == withheld {
					return []byte("not a share")
				}
				return b.Shares[i]
			})
		})
		if p.stopping.Load() {
			return
		} else if err != nil {
			continue
		}
		switch s.counts[fault]++; fault {
		case simUnreferenced:
			if table.Hubs() == nil { // With hubs, operators retain every share.
				s.blobLog.unreferenced = append(s.blobLog.unreferenced, b.Receipt)
			}
			return
		case simBadReference:
			s.blobLog.forged = append(s.blobLog.forged, b.ID())
			signature := s.keys[0].Sign(types.Hash{})
			copy(tx.Data[len(blob.Magic)+blob.ReceiptSize:], signature[:])
		}
		_ = p.node.Pool.Add(tx, tx.Hash())
	}
}

// checkBlobs runs at the end. New readers must get what the first one got, and unreferenced shares must be gone.
func (s *sim) checkBlobs(running []*simOperator, end types.Height) {
	first := types.Height(1)
	for _, o := range running {
		first = max(first, s.firstRetained(o.retention())) // An operator serves no blob without its block.
		for _, r := range s.blobLog.unreferenced {
			s.expect(simRecoveryLimit, func() error {
				files, err := filepath.Glob(filepath.Join(o.cfg.DataDir, "blobs", "*", r.Commitment.String()+"*"))
				return errors.Join(err, errorIf(len(files) > 0 && r.Until(&s.start.Params) < end,
					"node %d keeps the unreferenced share %v", o.index, files))
			})
		}
	}
	if first >= end {
		return
	}
	s.rereadBlobs(first, end, s.operatorURLs()...)
	for _, o := range running {
		s.rereadBlobs(s.sampleOfBlobs(first, end, o))
	}
	for _, r := range s.readers {
		if r.fullNode != "" && r.first == 1 {
			s.rereadBlobs(first, end, r.fullNode)
		}
	}
}

// sampleOfBlobs returns a few heights from first to end that start with a blob, and the URL of the operator that must
// serve them by itself.
func (s *sim) sampleOfBlobs(first, end types.Height, o *simOperator) (from, to types.Height, url string) {
	first = max(first, s.firstRetained(o.retention()))
	heights := slices.DeleteFunc(slices.Sorted(maps.Values(s.references)), func(h types.Height) bool {
		return h < first || h > end
	})
	from = pickOne(s.random, append(heights, end)...)
	return from, min(from+32, end), o.url()
}

func (s *sim) rereadBlobs(from, end types.Height, urls ...string) {
	v := s.latestCheckpoint().Verifier()
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*simRecoveryLimit)
	defer cancel()
	nodes, next, err := s.newClient(urls...), from, error(nil)
	compare := func(b *client.Namespace) (err error) {
		s.withTurn(func() {
			if next++; !slices.Equal(payload.Hashes(b.Transactions), s.blobLog.read[b.Height]) {
				err = fmt.Errorf("height %d has different transactions than for the first reader", b.Height)
			} else if b.Height == end {
				err = io.EOF
			}
		})
		return err
	}
	s.withoutTurn(func() { err = nodes.FollowBlobs(ctx, v, from, simNamespaces[simBlobs], compare) })
	if !errors.Is(err, io.EOF) {
		s.failf("a reader of blobs at %v started at height %d, and stopped before %d: %v", urls, from, next, err)
	}
}

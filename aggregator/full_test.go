package aggregator_test

import (
	"context"
	"encoding/binary"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// largeOperator serves a chain whose committee has 1,000 operators starting with epoch 2. The secret key of operator i
// is i+1, so one signature with the sum of the keys equals the aggregate. Ordinary certificates have a bare quorum.
type largeOperator struct {
	honestOperator
	table *committee.Committee
	full  []*types.Checkpoint
}

func keyOf(t testing.TB, scalar uint64) *bls.SecretKey {
	t.Helper()
	key, err := bls.SecretKeyFromBytes(binary.BigEndian.AppendUint64(make([]byte, 24), scalar))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func newLargeOperator(t *testing.T, w *testChain) *largeOperator {
	t.Helper()
	members := make([]committee.Member, 1000)
	for i := range members {
		members[i] = committee.Member{Operator: types.Address{0xaa, byte(i >> 8), byte(i), 19: 0xaa},
			Key: keyOf(t, uint64(i+1)).Public(), Weight: 1000}
	}
	table, err := committee.New(2, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	w.next = table.Commitment()
	return &largeOperator{honestOperator: honestOperator{t: t, w: w}, table: table}
}

// without returns the checkpoint of a height, from whose certificate one operator in every is missing.
func (o *largeOperator) without(h types.Height, every types.OperatorIndex) *types.Checkpoint {
	c, _ := o.w.checkpoint(o.t, h)
	if c.Child.Slot.Epoch < 2 {
		return c
	}
	c.Cert.Signers = nil
	var sum uint64
	for i := range types.OperatorIndex(o.table.N()) {
		if i%every != 1 {
			c.Cert.Signers, sum = c.Cert.Signers.With(i), sum+uint64(i+1)
		}
	}
	c.Cert.Sig = keyOf(o.t, sum).Sign(o.w.Start.Domain.Digest(c.Cert.Vote()))
	return c
}

func (o *largeOperator) Latest(context.Context) (*types.Checkpoint, error) {
	return o.without(o.w.height(), 3), nil
}

func (o *largeOperator) Final(_ context.Context, h types.Height) (*aggregator.Proof, error) {
	return &aggregator.Proof{Block: o.w.blocks[h], Checkpoint: o.without(h, 3)}, nil
}

func (o *largeOperator) Table(_ context.Context, e types.Epoch) (*committee.Committee, error) {
	return o.table.WithEpoch(e, types.Hash{}), nil
}

func (o *largeOperator) Full(context.Context, types.Height) ([]*types.Checkpoint, error) {
	return o.full, nil
}

// startWith starts the aggregator with the operator's stake tables.
func (o *largeOperator) startWith(p *process, turn time.Duration) {
	p.kill()
	p.set.Policy.Blocks, p.set.Policy.Turn = 1, turn
	p.start()
	var err error
	if p.aggregator, err = aggregator.New(p.set, aggregator.Deps{Domain: o.w.Start.Domain, Genesis: o.w.Start.Committee,
		Tables: []operatorapi.TableSource{o}, Sources: p.sources, L1: p.wire, LightClient: o.w.Deployment.LightClient,
		Poster: p.poster, Log: zerolog.Nop()}); err != nil {
		o.t.Fatal(err)
	}
}

// The chain has the Osaka rules, and 2% of 1,000 operators are offline.
func TestAggregatorPostsFullCertificates(t *testing.T) {
	t.Parallel()
	const twoPercent = 50
	w := newTestChain(t)
	o := newLargeOperator(t, w)
	p := w.newProcess(t, o)
	defer p.kill()
	post := func(what string, height types.Height, least, most uint64) {
		t.Helper()
		p.steps(4)
		w.wantFinal(t, height)
		gas := p.aggregator.Stats().LastGas
		if t.Logf("%s: %d gas", what, gas); gas < least || gas > most {
			t.Errorf("%s: want %d to %d gas", what, least, most)
		}
	}
	o.startWith(p, time.Nanosecond) // With such a short turn, it never waits.
	w.grow(t, 31)
	post("epoch roots of the small committee", 30, 0, 2_000_000)

	// The newer full certificate is forged, and the newest has a bare quorum.
	w.grow(t, 8)
	forged := o.without(36, 3)
	forged.Cert.Signers = o.without(36, 1000).Cert.Signers
	o.full = []*types.Checkpoint{o.without(37, 3), forged, o.without(35, twoPercent)}
	p.step()
	o.full = o.full[2:]
	w.blocks = w.blocks[:37] // There is nothing newer to post afterward.
	o.startWith(p, time.Nanosecond)
	post("full certificate", 35, 0, 400_000)

	w.grow(t, 3)
	post("no new full certificate", 38, 1_500_000, 3_000_000)

	// An epoch root waits for its full certificate.
	o.startWith(p, time.Hour)
	root := params.Root(2)
	w.grow(t, int(root-w.height())+1)
	if p.decide(); p.aggregator.Stats().InFlight != 0 {
		t.Fatal("the aggregator did not wait for the root's full certificate")
	}
	o.full = []*types.Checkpoint{o.without(root, twoPercent)}
	p.step()
	w.blocks = w.blocks[:root+2]
	o.startWith(p, time.Hour)
	post("epoch root with a full certificate", root, 0, 500_000)
	o.skipsAnOldFullCertificate(t, p)
}

// An old block would use up the light client's allowance for old blocks, or be rejected.
func (o *largeOperator) skipsAnOldFullCertificate(t *testing.T, p *process) {
	o.w.grow(t, 1)
	o.full = []*types.Checkpoint{o.without(o.w.height(), 50)}
	must(t, o.w.L1.Skip(5*time.Minute))
	o.w.grow(t, 2)
	o.startWith(p, time.Nanosecond)
	p.steps(2)
	o.w.wantFinal(t, o.w.height())
}

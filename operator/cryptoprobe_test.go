package operator

import (
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// cryptoProbe measures the cryptography that every view requires. It is sampled while the chain runs, because the speed
// of a shared core can change by half within seconds.
type cryptoProbe struct {
	b       *testing.B
	w       *cluster
	tables  []*committee.Committee // One for each node.
	random  *rand.Rand
	slot    types.Slot
	below   []verify.Claim
	spent   time.Duration
	samples int
}

func newCryptoProbe(b *testing.B, w *cluster) *cryptoProbe {
	p := &cryptoProbe{b: b, w: w, random: rand.New(rand.NewPCG(1, 1))}
	for range w.keys {
		p.tables = append(p.tables, operatortest.OwnTable(w.start.Tables[0]))
	}
	p.view() // The first view has no parent certificate, so it is not measured.
	return p
}

func (p *cryptoProbe) mean() time.Duration { return p.spent / time.Duration(p.samples) }

// sample returns the CPU time of one view.
func (p *cryptoProbe) sample() time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	began := p.threadTime()
	p.view()
	took := p.threadTime() - began
	p.spent, p.samples = p.spent+took, p.samples+1
	return took
}

// view performs the cryptography of one view. The leader signs the block, and the others verify that signature together
// with the parent's certificate. Every node then signs a vote, and the next leader verifies the aggregate.
func (p *cryptoProbe) view() {
	domain, keys := p.w.start.Domain, p.w.keys
	p.slot.View++
	proposal, vote := domain.Digest(types.Proposal{Slot: p.slot}), domain.Digest(types.Vote{Slot: p.slot})
	leader := verify.Claim{Signers: types.NewBitmap(0), Digest: proposal, Sig: keys[0].Sign(proposal)}
	for _, table := range p.tables[1:] {
		claims := append(p.below, leader)
		for i := range claims {
			claims[i].Committee = table
		}
		p.must(verify.BLS{}.Verify(claims...))
	}
	cert, sigs := verify.Claim{Committee: p.tables[0], Digest: vote}, make([]types.Signature, 0, len(keys))
	for _, i := range p.random.Perm(len(keys)) { // Use the first votes to arrive.
		if sig := keys[i].Sign(vote); len(sigs) < 2*len(keys)/3+1 {
			cert.Signers, sigs = cert.Signers.With(types.OperatorIndex(i)), append(sigs, sig)
		}
	}
	var err error
	cert.Sig, err = verify.BLS{}.Aggregate(sigs)
	p.must(err)
	p.must(verify.BLS{}.Verify(cert))
	p.below = []verify.Claim{cert}
}

func (p *cryptoProbe) threadTime() time.Duration {
	var now unix.Timespec
	p.must(unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now))
	return time.Duration(now.Nano())
}

func (p *cryptoProbe) must(err error) {
	if err != nil {
		p.b.Fatal(err)
	}
}

package verify_test

import (
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// countingCrypto counts multi-pairings.
type countingCrypto struct {
	verify.BLS
	n int
}

func (c *countingCrypto) Verify(claims ...verify.Claim) error {
	c.n++
	return c.BLS.Verify(claims...)
}

// failedView returns the timeouts of n operators for view 3. Every fourth one has an older certificate.
func (te *testCommittee) failedView(t testing.TB, n int) []types.Message {
	b1 := te.block(1, te.genesis, types.HandOverQC(0, te.genesis.Hash()))
	q1 := te.certify(t, b1, upTo(n)...)
	q2 := te.certify(t, te.block(2, b1, q1), upTo(n)...)
	ms := make([]types.Message, n)
	for i := range ms {
		ms[i] = te.timeout(types.OperatorIndex(i), []types.QC{q1, q2, q2, q2}[i%4])
	}
	return ms
}

func (te *testCommittee) timeout(by types.OperatorIndex, cert types.QC) *types.TimeoutMsg {
	body := types.Timeout{View: 3, High: cert.Rank()}
	return &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: body, Signer: by, Sig: te.sign(by, body)},
		Cert: cert}
}

func TestMessagesAgreesWithMessage(t *testing.T) {
	const n = 12
	w := newTestCommitteeOf(t, n)
	ms := w.failedView(t, n)
	spoil := []func(*types.TimeoutMsg){
		func(m *types.TimeoutMsg) { m.Sig = w.sign((m.Signer+1)%n, m.Body) },
		func(m *types.TimeoutMsg) { m.Sig = types.Signature{1} },
		func(m *types.TimeoutMsg) { m.Body.High.View = 0; m.Sig = w.sign(m.Signer, m.Body) },
		func(m *types.TimeoutMsg) { m.Signer = n },
		func(m *types.TimeoutMsg) { m.Cert.Signers = types.NewBitmap(upTo(n - 1)...) },
		func(m *types.TimeoutMsg) { m.Body.Epoch = 3 },
	}
	for seed := range uint64(5) {
		rng := rand.New(rand.NewPCG(seed, 0))
		mixed := append([]types.Message(nil), ms...)
		for range rng.IntN(4) {
			i := rng.IntN(n)
			bad := *ms[i].(*types.TimeoutMsg)
			spoil[rng.IntN(len(spoil))](&bad)
			mixed[i] = &bad
		}
		mixed = append(mixed, &types.VoteMsg{}, mixed[0])
		held, errs := w.newVerifier().Messages(mixed)
		oracle := w.newVerifier()
		for i, m := range mixed {
			_, err := oracle.Message(m)
			if got, want := reason(t, errs[i]), reason(t, err); got != want {
				t.Errorf("seed %d, message %d: %q together, %q alone", seed, i, got, want)
			}
			if held[i].Value() != nil != (err == nil) {
				t.Errorf("seed %d, message %d: verified in spite of %v", seed, i, err)
			}
		}
	}
}

func TestMessagesBisectsOnceForOneInvalidTimeout(t *testing.T) {
	const n = 16
	w := newTestCommitteeOf(t, n)
	ms := w.failedView(t, n)
	crypto := &countingCrypto{}
	fresh := func() *verify.Verifier {
		crypto.n = 0
		return verify.New(verify.Config{Domain: w.domain, Genesis: w.genesis.Hash(),
			Committees: verify.FixedCommittees{w.com}, Crypto: crypto, Params: params()})
	}
	if _, errs := fresh().Messages(ms); errs[0] != nil || crypto.n != 1 {
		t.Fatalf("%d products of pairings for %d good timeouts: %v", crypto.n, n, errs[0])
	}
	for _, liar := range []int{0, 6, n - 1} {
		bad := *ms[liar].(*types.TimeoutMsg)
		bad.Sig = w.sign(types.OperatorIndex(liar), types.Timeout{View: 4})
		mixed := append([]types.Message(nil), ms...)
		mixed[liar] = &bad
		_, errs := fresh().Messages(mixed)
		for i, err := range errs {
			if (err != nil) != (i == liar) {
				t.Errorf("operator %d lied, operator %d: %v", liar, i, err)
			}
		}
		if most := 2 + 2*bits.Len(n); crypto.n > most {
			t.Errorf("operator %d lied: %d products of pairings, at most %d", liar, crypto.n, most)
		}
	}
}

func upTo(n int) []types.OperatorIndex {
	all := make([]types.OperatorIndex, n)
	for i := range all {
		all[i] = types.OperatorIndex(i)
	}
	return all
}

// BenchmarkFailedView verifies the timeouts of a view, as a batch and one by one. It reports CPU time, which does not
// depend on the machine's load.
func BenchmarkFailedView(b *testing.B) {
	together := func(v *verify.Verifier, ms []types.Message) error {
		_, errs := v.Messages(ms)
		return errors.Join(errs...)
	}
	apart := func(v *verify.Verifier, ms []types.Message) error {
		var errs []error
		for _, m := range ms {
			_, err := v.Message(m)
			errs = append(errs, err)
		}
		return errors.Join(errs...)
	}
	for _, n := range []int{4, 16, 100, 1000} {
		w := newTestCommitteeOf(b, n)
		ms := w.failedView(b, n)
		for name, verified := range map[string]func(*verify.Verifier, []types.Message) error{
			"together": together, "apart": apart} {
			b.Run(fmt.Sprintf("n=%d/%s", n, name), func(b *testing.B) {
				began := cpuTime(b)
				for b.Loop() {
					if err := verified(w.newVerifier(), ms); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64((cpuTime(b)-began).Microseconds())/1000/float64(b.N), "cpu-ms/view")
			})
		}
	}
}

// cpuTime returns the CPU time that this process has used.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

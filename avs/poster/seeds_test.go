package poster

import (
	"bytes"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/testsize"
)

// crashRun is one seed: a process that posts, is killed and comes back, over endpoints that fail, on a chain that
// reorganises.
type crashRun struct {
	t       *testing.T
	r       *rand.Rand
	chain   *modelChain
	ends    []*modelEndpoint
	process *crashingProcess
	signer  Signer
	p       *Poster
	jobs    []Job
	kills   int
	calm    bool
}

// wei: 75,000 gas at 53 gwei, so the spike (20 gwei) is carried with few rises only
const budget = 4_000_000_000_000_000

func newCrashRun(t *testing.T, seed uint64, key Signer) *crashRun {
	w := &crashRun{t: t, r: rand.New(rand.NewPCG(seed, 15)), chain: newModelChain(), signer: key}
	var ends []Endpoint
	for i := range 3 {
		e := &modelEndpoint{modelChain: w.chain, r: rand.New(rand.NewPCG(seed, uint64(100+i))), fails: 5, drops: 30,
			lag: max(0, i-1)}
		w.ends = append(w.ends, e)
		ends = append(ends, Endpoint{Name: fmt.Sprint("endpoint ", i), Chain: e})
	}
	s, err := NewEndpoints(time.Minute, zerolog.Nop(), ends...)
	if err != nil {
		t.Fatal(err)
	}
	w.process = &crashingProcess{Chain: s, crashes: func() bool { return !w.calm && w.r.IntN(40) == 0 },
		onSend: w.sending}
	w.open()
	return w
}

func (w *crashRun) open() {
	w.t.Helper()
	p, err := open(Config{Confirmations: 4, BumpAfter: 2, MaxCost: big.NewInt(budget)}, w.process, w.signer, w.process,
		zerolog.Nop())
	if err != nil {
		w.t.Fatal(err)
	}
	w.p = p
}

// sending checks what must hold at the moment when the world first hears of a transaction.
func (w *crashRun) sending(tx *types.Transaction, disk []byte) {
	if !bytes.Contains(disk, []byte(tx.Hash().Hex())) {
		w.t.Errorf("transaction %s is sent before it is on disk", tx.Hash())
	}
	if cost := new(big.Int).Mul(tx.GasFeeCap(), new(big.Int).SetUint64(tx.Gas())); cost.Cmp(big.NewInt(budget)) > 0 {
		w.t.Errorf("transaction %s may cost %v", tx.Hash(), cost)
	}
}

// do runs a deed of the process; when it dies of it, it comes back.
func (w *crashRun) do(deed func() error) error {
	lives, err := recoverCrash(deed)
	if !lives {
		w.kills++
		w.open()
	}
	if errors.Is(err, ErrJournal) {
		w.t.Fatal(err)
	}
	return err
}

// submit hands a job over until it is taken, as a caller that survives kills does.
func (w *crashRun) submit(job Job) {
	w.jobs = append(w.jobs, job)
	for {
		if err := w.do(func() error { return w.p.Submit(w.t.Context(), job) }); err != nil {
			w.t.Fatal(err)
		}
		if _, known := w.p.Outcome(job.ID); known {
			return
		}
	}
}

func (w *crashRun) storm(i int) {
	w.chain.base = big.NewInt(1e9)
	if i/12%2 == 1 {
		w.chain.base = big.NewInt(20e9)
	}
	if i%5 == 0 {
		job := Job{ID: common.Hash{1, byte(i)}, To: common.Address{1}, Data: fmt.Appendf(nil, "case %d", i),
			Private: i%2 == 0}
		switch i % 15 {
		case 5:
			job.Lane, job.Data = "checkpoint", fmt.Appendf(nil, "checkpoint %d", i)
		case 10:
			job.Data = fmt.Appendf(nil, "bad %d", i)
		}
		w.submit(job)
	}
	blind := w.r.IntN(3) == 0 && i%6 < 3 // for at most two looks in a row
	for _, e := range w.ends {
		e.blind = blind && i%3 != 0
	}
	_ = w.do(func() error { return w.p.Step(w.t.Context()) }) // what an endpoint does wrong is tried again
	if w.r.IntN(3) > 0 {
		w.chain.mine(func() bool { return w.r.IntN(4) > 0 })
	}
	if w.r.IntN(12) == 0 {
		depth := 1 + w.r.IntN(2)
		if !blind && w.r.IntN(4) == 0 {
			depth = 8 // takes out what had its four confirmations
		}
		w.chain.reorg(depth, func() bool { return w.r.IntN(2) == 0 })
		for range depth {
			w.chain.mine(func() bool { return w.r.IntN(2) > 0 })
		}
	}
	if w.r.IntN(10) == 0 {
		clear(w.chain.pool) // evicted
	}
}

func (w *crashRun) settle() {
	w.calm = true
	w.chain.base = big.NewInt(1e9)
	for _, e := range w.ends {
		e.calm, e.lag, e.blind = true, 0, false
	}
	for range 60 {
		if err := w.do(func() error { return w.p.Step(w.t.Context()) }); err != nil {
			w.t.Fatal(err)
		}
		w.chain.mine(func() bool { return true })
	}
}

// checkChain holds what the chain executed against what was asked for.
func (w *crashRun) checkChain() {
	did := w.chain.executed()
	total := 0
	for i, job := range w.jobs {
		o, _ := w.p.Outcome(job.ID)
		want, state := 1, Confirmed
		switch {
		case bytes.HasPrefix(job.Data, []byte("bad")):
			want, state = 0, Refused
		case o.State == Superseded && job.Lane != "" && i < len(w.jobs)-1:
			want, state = 0, Superseded
		}
		if o.State != state || did[string(job.Data)] != want {
			w.t.Errorf("%s: state %q, done %d times, want %q and %d", job.Data, o.State, did[string(job.Data)], state,
				want)
		}
		total += did[string(job.Data)]
	}
	if nonce := w.chain.blocks[len(w.chain.blocks)-1].nonce; int(nonce) != total {
		w.t.Errorf("%d transactions paid for %d jobs", nonce, total)
	}
}

// G15 in docs/verification.md at CI size: base fee times 20, 30 % of the transactions dropped, RPC faults, lagging
// endpoints, evictions, reorgs below and above the confirmations, and a kill before or after any write and any send.
// Nothing is lost, nothing is paid twice, no budget is broken, nothing is sent before it is on disk. POSTER_SEEDS takes
// another number.
func TestNothingIsLostOrPaidTwiceIn500Seeds(t *testing.T) {
	all := testsize.Of(t, "POSTER_SEEDS", 500, 50)
	key, err := crypto.ToECDSA(crypto.Keccak256([]byte("poster")))
	if err != nil {
		t.Fatal(err)
	}
	kills, seed := 0, uint64(0)
	for ; testsize.More(t, seed < all); seed++ {
		w := newCrashRun(t, seed, FromKey(key))
		for i := range 60 {
			w.storm(i)
		}
		w.settle()
		w.checkChain()
		kills += w.kills
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
	if uint64(kills) < seed {
		t.Errorf("only %d kills in %d seeds", kills, seed)
	}
	t.Logf("%d seeds, %d kills", seed, kills)
}

// A reorganisation below the confirmations takes settled transactions out, and no pool has them any more: the later
// nonces would wait for ever.
func TestWhatADeepReorganisationTookIsSentAgain(t *testing.T) {
	key, err := crypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	w := newCrashRun(t, 1, FromKey(key))
	w.calm = true
	for _, e := range w.ends {
		e.calm, e.lag = true, 0
	}
	for i := range byte(3) {
		w.submit(Job{ID: common.Hash{i + 1}, To: common.Address{1}, Data: []byte{'a' + i}})
		for range 6 {
			if err := w.p.Step(t.Context()); err != nil {
				t.Fatal(err)
			}
			w.chain.mine(func() bool { return true })
		}
	}
	w.chain.reorg(11, func() bool { return false }) // the second and the third
	for range 11 {
		w.chain.mine(func() bool { return true })
	}
	w.submit(Job{ID: common.Hash{9}, To: common.Address{1}, Data: []byte("later")})
	w.open() // the process has forgotten everything but its disk
	w.settle()
	w.checkChain()
}

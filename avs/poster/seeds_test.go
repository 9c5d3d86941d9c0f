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

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// crashRun simulates one seed. A process sends transactions, is killed and restarts, while its endpoints fail and the
// chain reorgs.
type crashRun struct {
	t       *testing.T
	r       *rand.Rand
	chain   *modelChain
	members []*modelEndpoint
	process *crashingProcess
	signer  Signer
	p       *Poster
	jobs    []Job
	kills   int
	calm    bool
}

// budget is the fee budget of one job in wei, which is 75,000 gas at 53 gwei. It allows only a few fee increases while
// the base fee spikes to 20 gwei.
const budget = 4_000_000_000_000_000

func newCrashRun(t *testing.T, seed uint64, key Signer) *crashRun {
	w := &crashRun{t: t, r: rand.New(rand.NewPCG(seed, 15)), chain: newModelChain(), signer: key}
	var members []Endpoint
	for i := range 3 {
		e := &modelEndpoint{modelChain: w.chain, r: rand.New(rand.NewPCG(seed, uint64(100+i))), fails: 5, drops: 30,
			lag: max(0, i-1)}
		w.members = append(w.members, e)
		members = append(members, Endpoint{Name: fmt.Sprint("endpoint ", i), Chain: e})
	}
	s, err := NewEndpoints(time.Minute, zerolog.Nop(), members...)
	if err != nil {
		t.Fatal(err)
	}
	w.process = &crashingProcess{Chain: s, crashes: func() bool { return !w.calm && w.r.IntN(40) == 0 },
		onSend: w.sending}
	w.open()
	return w
}

func (c *crashRun) open() {
	c.t.Helper()
	p, err := open(Config{Confirmations: 4, BumpAfter: 2, MaxCost: big.NewInt(budget)}, c.process, c.signer, c.process,
		zerolog.Nop())
	if err != nil {
		c.t.Fatal(err)
	}
	c.p = p
}

// sending checks the invariants that must hold when a transaction is first broadcast.
func (c *crashRun) sending(tx *types.Transaction, disk []byte) {
	if !bytes.Contains(disk, []byte(tx.Hash().Hex())) {
		c.t.Errorf("transaction %s is sent before it is on disk", tx.Hash())
	}
	if cost := new(big.Int).Mul(tx.GasFeeCap(), new(big.Int).SetUint64(tx.Gas())); cost.Cmp(big.NewInt(budget)) > 0 {
		c.t.Errorf("transaction %s may cost %v", tx.Hash(), cost)
	}
}

// do runs an operation, and restarts the process if it crashes.
func (c *crashRun) do(operation func() error) error {
	lives, err := recoverCrash(operation)
	if !lives {
		c.kills++
		c.open()
	}
	if errors.Is(err, ErrJournal) {
		c.t.Fatal(err)
	}
	return err
}

// submit retries a job until it is accepted, as a caller would after a restart.
func (c *crashRun) submit(job Job) {
	c.jobs = append(c.jobs, job)
	for {
		if err := c.do(func() error { return c.p.Submit(c.t.Context(), job) }); err != nil {
			c.t.Fatal(err)
		}
		if _, known := c.p.Outcome(job.ID); known {
			return
		}
	}
}

func (c *crashRun) storm(i int) {
	c.chain.base = big.NewInt(1e9)
	if i/12%2 == 1 {
		c.chain.base = big.NewInt(20e9)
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
		c.submit(job)
	}
	blind := c.r.IntN(3) == 0 && i%6 < 3 // Endpoints hide receipts for at most two consecutive polls.
	for _, e := range c.members {
		e.blind = blind && i%3 != 0
	}
	_ = c.do(func() error { return c.p.Step(c.t.Context()) }) // Endpoint errors are retried in the next step.
	if c.r.IntN(3) > 0 {
		c.chain.mine(func() bool { return c.r.IntN(4) > 0 })
	}
	if c.r.IntN(12) == 0 {
		depth := 1 + c.r.IntN(2)
		if !blind && c.r.IntN(4) == 0 {
			depth = 8 // This removes transactions that already had their four confirmations.
		}
		c.chain.reorg(depth, func() bool { return c.r.IntN(2) == 0 })
		for range depth {
			c.chain.mine(func() bool { return c.r.IntN(2) > 0 })
		}
	}
	if c.r.IntN(10) == 0 {
		clear(c.chain.pool) // The pool evicts all transactions.
	}
}

func (c *crashRun) settle() {
	c.calm = true
	c.chain.base = big.NewInt(1e9)
	for _, e := range c.members {
		e.calm, e.lag, e.blind = true, 0, false
	}
	for range 60 {
		if err := c.do(func() error { return c.p.Step(c.t.Context()) }); err != nil {
			c.t.Fatal(err)
		}
		c.chain.mine(func() bool { return true })
	}
}

// checkChain compares the calls that the chain executed with the jobs that were submitted.
func (c *crashRun) checkChain() {
	did := c.chain.executed()
	total := 0
	for i, job := range c.jobs {
		o, _ := c.p.Outcome(job.ID)
		want, state := 1, Confirmed
		switch {
		case bytes.HasPrefix(job.Data, []byte("bad")):
			want, state = 0, Refused
		case o.State == Superseded && job.Lane != "" && i < len(c.jobs)-1:
			want, state = 0, Superseded
		}
		if o.State != state || did[string(job.Data)] != want {
			c.t.Errorf("%s: state %q, done %d times, want %q and %d", job.Data, o.State, did[string(job.Data)], state,
				want)
		}
		total += did[string(job.Data)]
	}
	if nonce := c.chain.blocks[len(c.chain.blocks)-1].nonce; int(nonce) != total {
		c.t.Errorf("%d transactions paid for %d jobs", nonce, total)
	}
}

// The base fee rises 20-fold, 30% of transactions are dropped, and endpoints fail or lag. Pools evict transactions, and
// reorgs are both shallower and deeper than the confirmations. The process is killed before or after any write or send.
// No job may be lost, paid for twice, exceed its budget or be sent before it is on disk. POSTER_SEEDS sets the number
// of seeds.
func TestPosterExecutesJobsOnceInSimulation(t *testing.T) {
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

// A reorg that is deeper than the required confirmations removes confirmed transactions that no pool has anymore.
// Unless they are resent, all later nonces are stuck.
func TestPosterResendsSettledTransactionsAfterDeepReorg(t *testing.T) {
	key, err := crypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	w := newCrashRun(t, 1, FromKey(key))
	w.calm = true
	for _, e := range w.members {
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
	w.chain.reorg(11, func() bool { return false }) // This removes the second and third transactions.
	for range 11 {
		w.chain.mine(func() bool { return true })
	}
	w.submit(Job{ID: common.Hash{9}, To: common.Address{1}, Data: []byte("later")})
	w.open() // Restart with only the state on disk.
	w.settle()
	w.checkChain()
}

package bridge

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
)

func TestAttester(t *testing.T) {
	t.Parallel()
	chain := newChain(t)
	for contract, released := range map[string]bool{"RollupBridge": false, "Rollup": true} {
		for name, test := range map[string]func(*world){
			"agrees with attesters that start at other times":    startAtDifferentTimes,
			"agrees with attesters that have other intervals":    useDifferentIntervals,
			"has enough gas if its attestation becomes deciding": decideUnexpectedly,
		} {
			t.Run(contract+" "+name, func(t *testing.T) { test(newWorld(t, chain, released)) })
		}
	}
	for name, test := range map[string]func(*world){
		"covers the last blocks of a halted rollup": haltTheRollup,
		"never contradicts itself":                  switchToAnotherChain,
		"continues after an error":                  stopTheNode,
		"reports a wrong root":                      acceptWrongRoots,
		"joins another attester once per interval":  attestToEveryBlock,
		"joins an open attestation in a single run": attestOnce,
		"rejects the node of another rollup":        nameAnotherRollup,
		"sends nothing while a source is wrong":     useWrongSources,
	} {
		t.Run(name, func(t *testing.T) { test(newWorld(t, chain, false)) })
	}
}

// Each attester sees a different finalized block, and all of them choose the last one before 600 seconds.
func startAtDifferentTimes(w *world) {
	w.node.finalize(61)
	for account := 1; account <= 4; account++ {
		w.node.finalize(7)
		before := w.Nonce(w.t, account)
		a := w.attester(account, 10*time.Minute, "")
		w.healthyRound(a, a)
		if sent := w.Nonce(w.t, account) - before; sent != 1 {
			w.t.Errorf("attester %d sent %d transactions, want 1", account, sent)
		}
	}
	if got := w.newestAccepted(); got != 59 {
		w.t.Errorf("the newest accepted block is %d, want 59", got)
	}
}

func useDifferentIntervals(w *world) {
	w.node.finalize(100)
	var all []*Attester
	// No two of these attestation intervals select the same block here, so a quorum only forms if the attesters adopt
	// each other's choice.
	for i, seconds := range []time.Duration{130, 170, 190, 230} {
		all = append(all, w.attester(i+1, seconds*time.Second, ""))
	}
	w.healthyRound(all...)
	w.healthyRound(all...)
	if got := w.newestAccepted(); got < 84 {
		w.t.Errorf("the newest accepted block is %d, want one of the last interval", got)
	}
}

// An attestation must have enough gas even if it unexpectedly completes the quorum. Its gas is estimated while the
// block has one attestation, and it is mined as the third.
func decideUnexpectedly(w *world) {
	w.node.finalize(5)
	s := w.session(1)
	a, err := newAttestor(w.t.Context(), w.client, w.contract, s.Signer.Address, "")
	ok(w.t, err)
	block, err := a.header(w.t.Context(), 5)
	ok(w.t, err)
	w.attestDirectly(5, block.Root, 2)
	_, err = s.send(w.t.Context(), s.OnL1, transaction{encode: a.encode(w.t.Context(), block),
		gasLimit: func(estimate uint64) uint64 {
			w.attestDirectly(5, block.Root, 3)
			return withNewSlots(attestationSlots)(estimate)
		}})
	if ok(w.t, err); w.newestAccepted() != 5 {
		w.t.Error("the root was not accepted")
	}
}

func haltTheRollup(w *world) {
	w.node.finalize(9)
	all := []*Attester{w.attester(1, time.Minute, ""), w.attester(2, time.Minute, ""), w.attester(3, time.Minute, "")}
	w.healthyRound(all...)
	w.node.change(func() { w.node.elapsed += 2 * time.Minute })
	if w.healthyRound(all...); w.newestAccepted() != 9 {
		w.t.Errorf("the newest accepted block is %d, want 9", w.newestAccepted())
	}
	w.node.change(func() { w.node.elapsed += finalityTimeout })
	w.wantProblem(all[0], errRollupStalled)
	w.node.finalize(1)
	w.healthyRound(all[0])
}

func (w *world) wantProblem(a *Attester, want error) {
	w.t.Helper()
	if a.poll(w.t.Context()); !errors.Is(a.Health(), want) {
		w.t.Errorf("the health check returns %v, want %v", a.Health(), want)
	}
}

func switchToAnotherChain(w *world) {
	dir := w.t.TempDir()
	w.node.finalize(9)
	running := w.attester(1, time.Minute, dir)
	w.healthyRound(running)
	before := w.Nonce(w.t, 1)
	w.node.change(func() { w.node.fork = 1 })
	w.wantProblem(running, errConflict)
	// With an empty history, the attester must find its earlier attestation in the contract.
	w.wantProblem(w.attester(1, time.Minute, w.t.TempDir()), errConflict)
	w.node.finalize(6)
	// Block 11 has no attestation yet, so only the stored history shows that the node has switched chains.
	w.wantProblem(w.attester(1, time.Minute, dir), errConflict)
	if err := w.session(1).Attest(w.t.Context(), w.L1.Account(1).Address, dir); !errors.Is(err, errConflict) {
		w.t.Errorf("a single attestation returns %v", err)
	}
	if w.Nonce(w.t, 1) != before {
		w.t.Fatal("the attester sent a transaction")
	}
	export, operator := w.session(1), w.L1.Account(1).Address
	export.OnL1.Sender, export.OnL1.Export = nil, true
	ok(w.t, export.Retract(w.t.Context(), operator, 5, dir))
	w.wantProblem(running, errConflict) // Nobody has sent the exported transaction yet.
	ok(w.t, w.session(1).Retract(w.t.Context(), operator, 5, dir))
	if ok(w.t, export.Retract(w.t.Context(), operator, 5, dir)); len(export.Result.Steps) > 0 {
		w.t.Error("a completed retraction is exported again")
	}
	w.healthyRound(running)
	w.wantAttestation(1, 5, common.Hash{})
	w.wantAttestation(1, 11, w.node.root(11))
}

func (w *world) wantAttestation(account int, number uint64, want common.Hash) {
	w.t.Helper()
	got, err := w.contract.shared.Attested(at(w.t.Context()), number, w.L1.Account(account).Address)
	if err != nil || got != want {
		w.t.Errorf("the attestation of account %d for block %d is %x, want %x (%v)", account, number, got, want, err)
	}
}

func stopTheNode(w *world) {
	a := w.attester(1, time.Minute, "")
	// The node goes down twice: before the attester's first round, and after it.
	for _, block := range []uint64{5, 11} {
		w.node.finalize(6)
		w.node.change(func() { w.node.down = true })
		if a.poll(w.t.Context()); a.Health() == nil {
			w.t.Error("the attester is healthy without a node")
		}
		w.node.change(func() { w.node.down = false })
		w.healthyRound(a)
		w.wantAttestation(1, block, w.node.root(block))
	}
	w.wantProblem(w.attester(0, time.Minute, ""), errNotAttester)
}

func acceptWrongRoots(w *world) {
	w.node.finalize(3)
	a := w.attester(1, time.Hour, "")
	w.attestDirectly(2, common.Hash{1}, 2, 3, 4)
	w.wantProblem(a, errWrongRoot)
	w.wantAttestation(1, 2, common.Hash{})
	w.attestDirectly(2, common.Hash{}, 2)
	w.healthyRound(a)
	w.attestDirectly(1e6, common.Hash{1}, 2, 3, 4) // the node will never reach this block
	w.healthyRound(a)
	w.node.change(func() { w.node.elapsed += aheadTimeout + time.Second })
	w.wantProblem(a, errWrongRoot)
}

func attestToEveryBlock(w *world) {
	a, before := w.attester(1, time.Hour, ""), w.Nonce(w.t, 1)
	for number := uint64(1); number <= 3; number++ {
		w.node.finalize(1)
		w.attestDirectly(number, w.node.root(number), 2)
		w.healthyRound(a)
	}
	if sent := w.Nonce(w.t, 1) - before; sent != 1 {
		w.t.Errorf("sent %d transactions, want 1", sent)
	}
}

func attestOnce(w *world) {
	for account := 1; account <= 3; account++ {
		w.node.finalize(4)
		ok(w.t, w.session(account).Attest(w.t.Context(), w.L1.Account(account).Address, ""))
	}
	if got := w.newestAccepted(); got != 4 {
		w.t.Errorf("the newest accepted block is %d, want 4", got)
	}
}

func nameAnotherRollup(w *world) {
	w.node.status.ChainID++
	w.node.finalize(9)
	a, before := w.attester(1, time.Minute, ""), w.Nonce(w.t, 1)
	if a.poll(w.t.Context()); a.Health() == nil || w.Nonce(w.t, 1) != before {
		w.t.Errorf("the attester used the node; its health check returns %v", a.Health())
	}
}

func TestHistoryRetainsTheNewestAttestations(t *testing.T) {
	h := newHistory("", common.Hash{}, common.Address{1})
	for number := range uint64(maxHistory + 1) {
		ok(t, h.add(number, common.Hash{1}))
	}
	if err := h.add(maxHistory, common.Hash{2}); !errors.Is(err, errConflict) || len(h.memory) != maxHistory {
		t.Errorf("a second root returns %v, and %d roots are stored", err, len(h.memory))
	}
}

func useWrongSources(w *world) {
	a, before := w.attester(1, time.Minute, ""), w.Nonce(w.t, 1)
	w.healthyRound(a)
	w.node.finalize(20)
	expect := func(want error, sent uint64) {
		w.t.Helper()
		a.poll(w.t.Context())
		if got := w.Nonce(w.t, 1) - before; !errors.Is(a.Health(), want) || got != sent {
			w.t.Errorf("%d transactions and %v, want %d and %v", got, a.Health(), sent, want)
		}
	}
	w.node.status.ChainID++
	expect(errOtherRollup, 0)
	w.node.status.ChainID--
	behind := errors.New("the endpoint is behind")
	a.cfg.CheckL1 = func(context.Context) error { return behind }
	expect(behind, 0)
	a.cfg.CheckL1 = nil
	expect(nil, 1)
}

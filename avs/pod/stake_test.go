package pod_test

import (
	"errors"
	"math/big"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
)

// refuses fails the test unless err is a rejection with the given reason.
func (w *world) refuses(err error, reason string) {
	w.Helper()
	if !errors.Is(err, pod.ErrRefused) || !strings.Contains(err.Error(), reason) {
		w.Errorf("got %v, want a refusal that says %q", err, reason)
	}
}

// The deposit contract accepts every deposit. These would lose their ETH or credit it to a different owner.
func TestStakeRejectsDepositsThatWouldLoseETH(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	_, err := p.Create(ctx, true)
	must(t, err)
	good := func() pod.Deposits {
		return pod.Deposits{Entries: w.deposits(p, 1, 32e9, 21), Fork: devl1.GenesisFork, Node: w.node,
			Journal: filepath.Join(t.TempDir(), "sent")}
	}
	for reason, change := range map[string]func(*pod.Deposits){
		"signed for fork version 00000000": func(d *pod.Deposits) { d.Entries[0].Fork = [4]byte{} },
		"not to your EigenPod": func(d *pod.Deposits) {
			d.Entries[0].Credentials = beaconchain.Credentials(1, [20]byte{7})
		},
		"no validator begins below 32 ETH": func(d *pod.Deposits) { d.Entries[0].Gwei = 1e9 },
		"only 32 ETH of a validator count": func(d *pod.Deposits) { d.Entries[0].Gwei = 64e9 },
		"2,048 ETH count":                  func(d *pod.Deposits) { d.Entries = w.deposits(p, 2, 3000e9, 21) },
		"two deposits of validator":        func(d *pod.Deposits) { d.Entries = append(d.Entries, d.Entries[0]) },
		"a beacon node is needed":          func(d *pod.Deposits) { d.Node = nil },
	} {
		d := good()
		change(&d)
		_, err := p.Stake(ctx, d, true)
		w.refuses(err, reason)
	}
	w.stakesElsewhere(21)
	_, err = p.Stake(ctx, good(), true)
	w.refuses(err, "exists already and withdraws to")
	if balance, err := w.l1.Client().BalanceAt(ctx, w.cfg.Wallet.Address, nil); err != nil ||
		balance.Cmp(new(big.Int).Sub(devl1.Balance, big.NewInt(1e18))) < 0 {
		t.Errorf("the owner has %s wei left: %v", balance, err)
	}
}

// stakesElsewhere creates a validator with the same key for another account's pod.
func (w *world) stakesElsewhere(key int64) {
	w.Helper()
	cfg := w.cfg
	cfg.Wallet = enroll.FromKey(w.l1.Account(owner + 1).Key)
	other, err := pod.Open(w.Context(), w.l1.Client(), cfg)
	must(w, err)
	_, err = other.Stake(w.Context(), pod.Deposits{Entries: w.deposits(other, 1, 32e9, key), Fork: devl1.GenesisFork,
		Node: w.node, Journal: filepath.Join(w.TempDir(), "sent")}, true)
	must(w, err)
	must(w, w.l1.Mine(1))
}

// If the local record of sent deposits is lost, the beacon chain still shows which deposits were made.
func TestStakeDoesNotDepositTwiceWithoutJournal(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	for _, want := range [][]pod.Kind{{pod.Stake}, nil} { // The first run also creates the pod.
		steps, err := p.Stake(ctx, pod.Deposits{Entries: w.deposits(p, 1, 32e9, 22), Fork: devl1.GenesisFork,
			Node:    w.node,
			Journal: filepath.Join(t.TempDir(), "sent")}, true)
		w.did(steps, err, want...)
		must(t, w.l1.Mine(1))
	}
}

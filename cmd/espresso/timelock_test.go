package main

import (
	"cmp"
	"encoding/hex"
	"errors"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// newTimelockShell returns a shell with the keystores proposer.json and anyone.json, and the flags for its chain.
func newTimelockShell(t *testing.T) (s *shell, w *avstest.Fixture, on string) {
	t.Helper()
	return newTimelockShellWith(t, avstest.Options{})
}

func newTimelockShellWith(t *testing.T, o avstest.Options) (s *shell, w *avstest.Fixture, on string) {
	t.Helper()
	o.Operators, o.Window = 1, cmp.Or(o.Window, 20)
	s, w = newShell(t), avstest.New(t, o)
	if err := errors.Join(w.L1.Fast(true), w.Deployment.Save(s.path("deployment.json"))); err != nil {
		t.Fatal(err)
	}
	for i, name := range []string{"proposer", "anyone"} {
		s.write(name, hex.EncodeToString(crypto.FromECDSA(w.L1.Account(i).Key)))
		s.must("keys import --kind ecdsa --password-file @password --keystore @" + name +
			".json --secret-file @" + name)
	}
	return s, w, " --rpc " + w.L1.HTTP() + " --deployment @deployment.json"
}

func TestTimelockCommandsAreSafeToRepeat(t *testing.T) {
	s, w, on := newTimelockShell(t)
	by := func(name string) string {
		return on + " --broadcast --ecdsa-password-file @password --ecdsa-keystore @" + name + ".json"
	}
	const change = " --minimum-stake 0.5"
	nonce := w.Nonce(t, 0)
	s.prints("timelock propose --dry-run"+change+by("proposer"), "not proposed", "Nothing was sent")
	s.refused("timelock propose"+change+by("anyone"), "may not propose")
	s.refused("timelock execute"+change+by("anyone"), "is not proposed")
	s.prints("timelock show"+on, "No operation is pending")

	proposed := decode[timelockResult](t, s.must("timelock propose --json"+change+by("proposer")))
	if !proposed.Sent || proposed.Operation.State != timelock.Waiting {
		t.Fatalf("proposed %+v", proposed)
	}
	id := " --id " + proposed.Operation.ID.Hex()
	s.prints("timelock propose"+change+by("proposer"), "waiting until", "Nothing to do")
	s.refused("timelock execute"+id+by("anyone"), "is not ready")
	s.refused("timelock cancel"+id+by("anyone"), "may not cancel")
	s.prints("timelock cancel"+id+by("proposer"), "not proposed")
	s.prints("timelock cancel"+change+by("proposer"), "Nothing to do")
	s.must("timelock propose" + change + by("proposer"))
	if sent := w.Nonce(t, 0) - nonce; sent != 3 {
		t.Fatalf("the proposer sent %d transactions, want two proposals and one cancellation", sent)
	}

	w.Mine(t, 30)
	s.prints("timelock show"+on, "ready to execute\n  EspressoAVS.setMinimumStake(gweiWeight: 500000000)\n")
	s.prints("timelock execute"+id+by("anyone"), ": done")
	for _, again := range []string{"execute" + id, "execute" + change, "propose" + change} {
		s.prints("timelock "+again+by("proposer"), ": done", "Nothing to do")
	}
	s.refused("timelock cancel"+id+by("proposer"), "already in effect")
	avs, err := bindings.NewEspressoAVSCaller(w.Deployment.EspressoAVS, w.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	if minimum, err := avs.MinimumStake(nil); err != nil || minimum != 5e8 {
		t.Fatalf("minimum stake %d, %v", minimum, err)
	}
}

func TestTimelockCalldataWorksWithoutAKey(t *testing.T) {
	s, w, on := newTimelockShell(t)
	proposer, err := w.L1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	calls := decode[txplan.Calldata](t,
		s.must("timelock propose --capacity 9 --json --safe-file @safe.json --account "+proposer.From.Hex()+on))
	call := calls.Transactions[0]
	if !strings.Contains(s.read("safe.json"), call.Data.String()) {
		t.Errorf("the Safe file lacks the call: %s", s.read("safe.json"))
	}
	steps := []deploy.Step{{Name: call.Text, To: &call.To, Data: call.Data, Gas: 500_000}}
	if err := deploy.Send(t.Context(), w.L1.Client(), proposer, steps); err != nil {
		t.Fatal(err)
	}
	s.prints("timelock show --capacity 9"+on, "waiting until", "setCapacity(capacity: 9)")
	s.prints("timelock deploy-implementation --account "+proposer.From.Hex()+on, "Nothing to do")

	for flags, want := range map[string]string{
		"--id 0x12":                          "64 hex digits",
		"--id 0x12 --capacity 1":             "not both",
		"--capacity 4294967297":              "too large",
		"--minimum-stake ten":                "not an amount",
		"--protocol-fee yes":                 "on or off",
		"--retire-strategy " + call.To.Hex(): "--set is required",
		"--weight 1":                         "--weight is required",
		"--add-strategy " + call.To.Hex() + " --weight 1": "--set is required",
		"--steward 0x" + strings.Repeat("0", 40):          "zero address",
	} {
		s.refused("timelock show "+flags+on, want)
	}
}

func TestTimelockRemovesARewardsAppointeeWithoutADelay(t *testing.T) {
	s, w, on := newTimelockShell(t)
	by := on + " --broadcast --ecdsa-password-file @password --ecdsa-keystore @"
	appointee := w.L1.Account(2).Address.Hex()
	change := " --protocol-fee on --add-rewards-appointee " + appointee + by + "proposer.json"
	s.prints("timelock propose"+change, "addRewardsAppointee(appointee: "+appointee, "setProtocolFeeOptIn(optIn: true)")
	s.prints("timelock incentives"+on, "protocol fee       off", "rewards appointee  none")
	w.Mine(t, 30)
	s.must("timelock execute" + change)
	got := decode[timelock.Incentives](t, s.must("timelock incentives --json"+on))
	if !got.ProtocolFee || len(got.Appointees) != 1 || got.Appointees[0].Hex() != appointee {
		t.Fatalf("after the operation: %+v", got)
	}

	remove := "timelock remove-rewards-appointee --appointee " + appointee + by
	s.refused(remove+"anyone.json", "may not revoke appointees")
	s.prints(remove+"proposer.json", "rewards appointee  none")
	s.prints(remove+"proposer.json", "is not a rewards appointee", "Nothing to do")
}

func TestTimelockRetiresAStrategyAndWarnsOfOtherWays(t *testing.T) {
	testsize.Slow(t)
	s, w, on := newTimelockShell(t)
	by, strategy := on+" --ecdsa-password-file @password --ecdsa-keystore @proposer.json", w.Strategy.Hex()
	warns := func(line, want string) {
		t.Helper()
		if _, notes, err := s.run("timelock " + line); err != nil || !strings.Contains(notes, want) {
			t.Errorf("%s: got %q and %v, want %q", line, notes, err, want)
		}
	}
	lower := " --weight 0.5 --update-strategy " + strategy
	warns("propose --dry-run"+lower+by, "is also the price")
	warns("propose --set 0 --remove-strategy "+strategy+by, "is not retired")
	s.must("timelock propose --broadcast" + lower + by)
	warns("show"+on, "is also the price")
	for _, change := range []string{"retire", "reinstate"} {
		flags := " --broadcast --set 0 --" + change + "-strategy " + strategy + by
		s.prints("timelock propose"+flags, "setRetired(id: 0, strategy: "+strategy)
		w.Mine(t, 30)
		s.prints("timelock execute"+flags, ": done")
	}
	warns("execute"+lower+by, "is also the price")
	s.refused("timelock show --set 0 --retire-strategy "+strategy+" --reinstate-strategy "+strategy+on, "different")
}

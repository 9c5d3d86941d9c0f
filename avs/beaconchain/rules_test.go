package beaconchain_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

var (
	withdrawalAddress = [20]byte{1}
	firstKey          = beaconchain.Pubkey{1}
	secondKey         = beaconchain.Pubkey{2}
)

// twoValidators returns a snapshot with two compounding validators that have just become old enough to exit.
func twoValidators() *beaconchain.Snapshot {
	s := &beaconchain.Snapshot{Spec: beaconchain.MainnetSpec(), Slot: (10 + 256) * 32}
	for i, key := range []beaconchain.Pubkey{firstKey, secondKey} {
		s.Validators = append(s.Validators, beaconchain.Listed{Index: uint64(i), Balance: 40e9,
			Validator: beaconchain.Validator{Pubkey: key, Credentials: beaconchain.Credentials(2, withdrawalAddress),
				EffectiveBalance: 40e9, Active: 10, Exit: beaconchain.Never}})
	}
	return s
}

func TestSnapshotAppliesElectraRules(t *testing.T) {
	type snapshot = beaconchain.Snapshot
	pending := func(gwei uint64) func(*snapshot) {
		return func(s *snapshot) { s.Withdrawals = []beaconchain.PartialWithdrawal{{Gwei: gwei}} }
	}
	// In each case, accepted lists the requests that the beacon chain would accept for the first validator. The
	// candidates are an exit, a partial withdrawal, a switch to compounding credentials and a consolidation.
	for name, c := range map[string]struct {
		change   func(*snapshot)
		accepted string
	}{
		"0x02 credentials":      {func(*snapshot) {}, "exit partial consolidate"},
		"0x01 credentials":      {func(s *snapshot) { s.Validators[0].Credentials[0] = 1 }, "exit switch consolidate"},
		"0x00 credentials":      {func(s *snapshot) { s.Validators[0].Credentials[0] = 0 }, ""},
		"different address":     {func(s *snapshot) { s.Validators[0].Credentials[31] = 9 }, ""},
		"unknown":               {func(s *snapshot) { s.Validators = s.Validators[1:] }, ""},
		"not active":            {func(s *snapshot) { s.Validators[0].Active = beaconchain.Never }, ""},
		"exiting":               {func(s *snapshot) { s.Validators[0].Exit = 999 }, ""},
		"one slot too young":    {func(s *snapshot) { s.Slot-- }, ""},
		"young with 0x01":       {func(s *snapshot) { s.Slot, s.Validators[0].Credentials[0] = 320, 1 }, "switch"},
		"pending withdrawal":    {pending(1e9), "partial"},
		"all excess is pending": {pending(8e9), ""},
		"no excess":             {func(s *snapshot) { s.Validators[0].Balance = 32e9 }, "exit consolidate"},
		"low effective balance": {func(s *snapshot) { s.Validators[0].EffectiveBalance = 31e9 }, "exit consolidate"},
		"withdrawals full":      {func(s *snapshot) { s.Spec.WithdrawalQueueLimit = 0 }, "exit consolidate"},
		"consolidations full":   {func(s *snapshot) { s.Spec.ConsolidationQueueLimit = 0 }, "exit partial"},
		"0x01 target":           {func(s *snapshot) { s.Validators[1].Credentials[0] = 1 }, "exit partial"},
		"exiting target":        {func(s *snapshot) { s.Validators[1].Exit = 999 }, "exit partial"},
		"inactive target":       {func(s *snapshot) { s.Validators[1].Active = 999 }, "exit partial"},
		"young target":          {func(s *snapshot) { s.Validators[1].Active = 266 }, "exit partial consolidate"},
	} {
		s := twoValidators()
		c.change(s)
		_, exit := s.CheckWithdrawal(withdrawalAddress, firstKey, 0)
		_, partial := s.CheckWithdrawal(withdrawalAddress, firstKey, 1e9)
		var accepted []string
		for i, err := range []error{exit, partial, s.CheckSwitch(withdrawalAddress, firstKey),
			s.CheckConsolidation(withdrawalAddress, firstKey, secondKey)} {
			if err == nil {
				accepted = append(accepted, []string{"exit", "partial", "switch", "consolidate"}[i])
			}
		}
		if got := strings.Join(accepted, " "); got != c.accepted {
			t.Errorf("%s: accepted %q, want %q", name, got, c.accepted)
		}
	}
}

func TestCheckWithdrawalGrantsOnlyTheExcess(t *testing.T) {
	s := twoValidators()
	s.Withdrawals = []beaconchain.PartialWithdrawal{{Validator: 0, Gwei: 3e9}, {Validator: 1, Gwei: 1e9}}
	if granted, err := s.CheckWithdrawal(withdrawalAddress, firstKey, 100e9); err != nil || granted != 5e9 {
		t.Errorf("granted %d gwei: %v", granted, err)
	}
}

func TestEffectiveWithAppliesHysteresis(t *testing.T) {
	v := beaconchain.Validator{Credentials: beaconchain.Credentials(1, withdrawalAddress), EffectiveBalance: 31e9}
	cases := map[uint64]uint64{30.74e9: 30e9, 30.75e9: 31e9, 32.25e9: 31e9, 32.26e9: 32e9, 64e9: 32e9}
	for balance, want := range cases {
		if got := v.EffectiveWith(balance); got != want {
			t.Errorf("balance %d: effective balance %d, want %d", balance, got, want)
		}
	}
}

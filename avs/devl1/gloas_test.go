package devl1_test

import (
	"testing"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

func TestGloasDefersRequestsAcrossARestart(t *testing.T) {
	cfg := manual()
	cfg.DataDir = t.TempDir()
	s := staker{t, start(t, cfg)}
	s.deposit(1, 1, 32e9)
	s.check(s.l1.ForkToGloas())
	first, _ := registry(t, s.l1, nil)
	key := s.deposit(2, 1, 32e9)
	if now := s.snapshot(key); len(now.Validators)+len(now.Deposits) != 0 || now.Spec.GloasEpoch != 0 {
		t.Fatalf("in the deposit's own block: %+v", now)
	}
	s.check(s.l1.Close())
	s.l1 = start(t, cfg)
	for range 2 {
		s.check(s.l1.Mine(1))
		s.want(key, "active_ongoing", 32e9)
	}
	_, before := registry(t, s.l1, first.Number)
	if _, after := registry(t, s.l1, nil); before.Fork() != "fulu" || after.Fork() != "gloas" {
		t.Errorf("the fork changed from %s to %s", before.Fork(), after.Fork())
	}
}

func TestLookaheadAcceptsProposersBeforeAndAfterGloas(t *testing.T) {
	cfg := manual()
	cfg.SlotSeconds, cfg.Amsterdam = 1, true
	s := staker{t, start(t, cfg)}
	signer, err := s.l1.Signer(0)
	s.check(err)
	_, _, lookahead, err := bindings.DeployLookahead(signer, s.l1.Client())
	s.check(err)
	s.check(s.l1.Mine(1))
	const validators = 6
	for i := range int64(validators) {
		s.deposit(i+1, 1, 32e9)
	}
	node, err := beaconchain.NewNode(s.l1.Beacon(), nil)
	s.check(err)
	for _, gloas := range []bool{false, true} {
		s.check(s.l1.Mine(1))
		head, err := s.l1.Client().HeaderByNumber(t.Context(), nil)
		s.check(err)
		schedule, err := marketplace.ReadSchedule(t.Context(), node, head)
		s.check(err)
		for slot := schedule.Header.Slot + 1; slot <= schedule.Header.Slot+validators; slot++ {
			proof, err := schedule.Prove(slot, false)
			s.check(err)
			got, err := lookahead.WithdrawalAddress(nil, *head.ParentBeaconRoot, slot, proof)
			if err != nil || got != signer.From || proof.Progressive != gloas {
				t.Errorf("slot %d of %s: got %s, %v", slot, schedule.State.Fork(), got, err)
			}
		}
		s.check(s.l1.ForkToGloas())
	}
}

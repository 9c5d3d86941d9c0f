package model

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// TestRules checks the same invariants for the steady views of the next epoch.
func TestProofsHoldInEveryLaneOfTheNextEpoch(t *testing.T) {
	all := map[string]Instance{
		"after steady views": {Views: 4, Last: 2, Next: 2, nextFallback: true},
		"after a fallback":   {Views: 1, Fallback: 1, Last: 1, nextFallback: true},
	}
	for name, size := range all {
		res, err := Explore(instance(None, size), readersAgree)
		if err != nil || len(res.Broken) > 0 {
			t.Errorf("%s: %v %v", name, err, res.Example)
		}
		t.Logf("%s: %d states", name, res.States)
	}
}

func TestProofsThatConflictConvictAThird(t *testing.T) {
	all := map[string]Instance{
		"closing blocks": half(None, Instance{Views: testsize.Choose(4, 3), Last: 1, Next: 1}),
		"lanes":          half(None, Instance{Views: 2, Last: 1, nextFallback: true}),
		"three of seven": {Honest: 4, Need: 2, coalition: 3, Views: 2, Last: 1, Next: 1},
	}
	if testsize.Full() {
		all["a handover in a lane"] = half(None, Instance{Fallback: 2, Last: 1, Next: 1})
	}
	for name, in := range all {
		res, err := Explore(in, Accountability)
		if err != nil || res.Broken[readersAgree] == 0 {
			t.Fatalf("%s: no false proof in %d states: %v", name, res.States, err)
		}
		for _, law := range []Law{Accountability, Framing, provenIsFinal} {
			if res.Broken[law] > 0 {
				t.Errorf("%s: %s is violated: %s", name, law, res.Example[law])
			}
		}
		t.Logf("%s: %d states, %d with a false proof", name, res.States, res.Broken[readersAgree])
	}
}

func TestProofMutants(t *testing.T) {
	lanes := Instance{Views: 2, Last: 1, nextFallback: true}
	for name, c := range map[string]struct {
		in  Instance
		law Law
	}{
		"a QC proves its block":      {instance(ownBlockProven, Instance{Views: 2, Last: 1, Next: 3}), readersAgree},
		"a QC proves its whole tree": {instance(wholeTreeProven, lanes), readersAgree},
		"any lane commits":           {instance(laneQCProves, lanes), readersAgree},
		"a closing block is enough":  {instance(closingQCProves, Instance{Views: 5, Last: 1}), readersAgree},
		"votes before the handover": {instance(HandOverUncommitted, Instance{Views: 3, Last: 1, Next: 1}),
			readersAgree},
		"proven too early": {instance(closingQCProves, Instance{Views: 3, Last: 1}), provenIsFinal},
		"handover unread":  {half(handOverUnread, Instance{Views: 2, Last: 1, Next: 1}), Accountability},
	} {
		t.Run(name, func(t *testing.T) {
			res, err := Explore(c.in, c.law)
			if err != nil || res.Broken[c.law] == 0 {
				t.Fatalf("%s holds in %d states: %v", c.law, res.States, err)
			}
			t.Log(res.Example[c.law])
			c.in.Mutant = None
			if res, err = Explore(c.in, c.law); err != nil || res.Broken[c.law] > 0 {
				t.Fatalf("without the mutation: %v %v", err, res.Example)
			}
		})
	}
}

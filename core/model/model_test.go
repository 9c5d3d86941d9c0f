package model

import (
	"os"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// instance returns an instance of the given size with n = 4 and one Byzantine replica.
func instance(m Mutant, size Instance) Instance {
	in := Four(m)
	size.Honest, size.Need, size.Mutant = in.Honest, in.Need, m
	return size
}

// TestRules visits every state of the default instances and expects no violation. MODEL_FULL=1 adds the larger
// instances listed in doc.go.
func TestRules(t *testing.T) {
	for name, in := range sizes(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			began := time.Now()
			res, err := Explore(in, Agreement)
			if err != nil {
				t.Fatal(err)
			}
			for law, times := range res.Broken {
				t.Errorf("%s is broken in %d states, such as %s", law, times, res.Example[law])
			}
			if res.States < 100 {
				t.Errorf("%d states: the instance is asleep", res.States)
			}
			t.Logf("%d states, widest layer %d, %s", res.States, res.Widest, time.Since(began).Round(time.Millisecond))
		})
	}
}

func sizes(t *testing.T) map[string]Instance {
	t.Helper()
	all := map[string]Instance{
		"four views":                        instance(None, Instance{Views: 4}),
		"a fallback, two views around it":   instance(None, Instance{Views: 2, Fallback: 2}),
		"two epochs":                        instance(None, Instance{Views: 5, Last: 2, Next: 3}),
		"a hand-over out of a fallback era": instance(None, Instance{Views: 1, Fallback: 1, Last: 1, Next: 2}),
	}
	if !testsize.Full() {
		delete(all, "a fallback, two views around it")
		return all
	}
	seven := Seven()
	seven.Views = 4
	all["n=7, four views"] = seven
	all["a fallback after three views"] = instance(None, Instance{Views: 3, Fallback: 1})
	if os.Getenv("MODEL_FULL") != "" {
		all["nine views"] = instance(None, Instance{Views: 9})
		all["a fallback, three and four views around it"] = instance(None, Instance{Views: 3, Fallback: 4})
		all["a fallback, four and two views around it"] = instance(None, Instance{Views: 4, Fallback: 2})
		all["a fallback, one and four views around it"] = instance(None, Instance{Views: 1, Fallback: 4})
		all["two epochs, a fallback between"] = instance(None, Instance{Views: 2, Fallback: 1, Last: 1, Next: 3})
		seven.Views = 6
		all["n=7, six views"] = seven
	}
	return all
}

// TestMutants checks that each mutant violates the expected invariant. If the mutant can cause a fork, the test expects
// one.
func TestMutants(t *testing.T) {
	for name, c := range map[string]struct {
		mutant Mutant
		size   Instance
		law    Law
	}{
		"no TC-max check":            {NoTCMax, Instance{Views: 4}, Agreement},
		"vote after timeout":         {VoteAfterTimeout, Instance{Views: 4}, Agreement},
		"no lane lock":               {NoLaneLock, Instance{Views: 1, Fallback: 2}, Agreement},
		"lane certificate forgotten": {LaneQCNotMerged, Instance{Views: 1, Fallback: 2}, Agreement},
		"two votes in a lane":        {LaneTwice, Instance{Views: 1, Fallback: 1}, Agreement},
		"any lane":                   {AnyLane, Instance{Views: 1, Fallback: 1}, Agreement},
		"two coins":                  {TwoCoins, Instance{Views: 1, Fallback: 1}, Agreement},
		"gap commit":                 {GapCommit, Instance{Views: 4}, Agreement},
		"light client without eras":  {EraIgnored, Instance{Views: 1, Fallback: 4}, Agreement},
		"low timeout":                {LowTimeout, Instance{Views: 4}, Agreement},
		"low timeout frames":         {LowTimeout, Instance{Views: 3}, Framing},
		"high QC not raised":         {HighNotRaised, Instance{Views: 4}, Agreement},
		"quorum 2f":                  {QuorumTwoF, Instance{Views: 2}, Agreement},
		"no era-entry TC":            {NoEntryTC, Instance{Views: 1, Fallback: 2}, Agreement},
		"unendorsed lane":            {UnendorsedLane, Instance{Views: 1, Fallback: 2}, Lock},
		"E3 counts every lane vote":  {LaneTwoCounts, Instance{Views: 1, Fallback: 1}, Framing},
		"hand-over by one QC":        {HandOverUncommitted, Instance{Views: 3, Last: 1, Next: 2}, Agreement},
		"hand-over ranked by a pair": {HandOverByPair, Instance{Views: 5, Last: 1, Next: 2}, Progress},
	} {
		if !testsize.Full() && c.size.Fallback > 0 {
			continue // these take several seconds each
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := instance(c.mutant, c.size)
			res, err := Explore(in, c.law)
			if err != nil {
				t.Fatal(err)
			}
			if res.Broken[c.law] == 0 {
				t.Fatalf("the mutant lives: %s holds in %d states", c.law, res.States)
			}
			t.Logf("%s: %s", c.law, res.Example[c.law])
			if c.size.Fallback > 2 && os.Getenv("MODEL_FULL") == "" {
				return // Skip the slow run without the mutant. TestRules covers this instance if MODEL_FULL is set.
			}
			in.Mutant = None
			in.Need = Four(None).Need
			if res, err = Explore(in, c.law); err != nil || len(res.Broken) > 0 {
				t.Fatalf("without the mutation: %v %v", err, res.Broken)
			}
		})
	}
}

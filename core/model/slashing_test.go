package model

import (
	"os"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// half returns an instance in which two of four replicas are Byzantine, so a quorum needs one honest replica.
func half(m Mutant, size Instance) Instance {
	size.Honest, size.Need, size.coalition, size.Mutant = 2, 1, 2, m
	return size
}

func TestSlashingConvictsEveryForkAndNoHonestReplica(t *testing.T) {
	all := map[string]Instance{
		"four views":     half(None, Instance{Views: 4}),
		"a fallback":     half(None, Instance{Fallback: 2}),
		"closing blocks": half(None, Instance{Views: 4, Last: 1}),
		"two epochs":     half(None, Instance{Views: 2, Last: 1, Next: 2}),
		"four of seven":  {Honest: 3, Need: 1, coalition: 4, Views: 2},
		"three of seven": {Honest: 4, Need: 2, coalition: 3, Views: 3},
	}
	if testsize.Full() {
		all["a commit in each of three eras"] = half(None, Instance{Views: 2, Fallback: 2, untilConvicted: true})
		all["two fallbacks"] = half(None, Instance{Fallback: 1, Again: 2, untilConvicted: true})
		all["a handover"] = half(None, Instance{Views: 1, Fallback: 1, Last: 1, Next: 2, untilConvicted: true})
		all["three of seven, a fallback"] = Instance{Honest: 4, Need: 2, coalition: 3, Fallback: 2,
			untilConvicted: true}
	}
	if os.Getenv("MODEL_FULL") != "" {
		all["views around a fallback"] = half(None, Instance{Views: 1, Fallback: 2})
	}
	for name, in := range all {
		t.Run(name, func(t *testing.T) {
			res, err := Explore(in, Accountability)
			if err != nil || res.Broken[Agreement]+res.Broken[Lock] == 0 {
				t.Fatalf("no conflict in %d states: %v", res.States, err)
			}
			for _, law := range []Law{Accountability, Framing} {
				if res.Broken[law] > 0 {
					t.Errorf("%s is violated: %s", law, res.Example[law])
				}
			}
			t.Logf("%d states, %d with a fork", res.States, res.Broken[Agreement])
		})
	}
}

// A Byzantine quorum can build any TC. The second replica's votes stand for the QCs that it builds without the first.
func TestSlashingSparesHonestReplicaAgainstQuorum(t *testing.T) {
	res, err := Explore(Instance{Honest: 2, Need: 0, Fallback: 2}, Framing)
	if err != nil || res.Broken[Agreement] == 0 || res.Broken[Framing] > 0 {
		t.Fatalf("want forks and no framing, got %v: %v", res.Example, err)
	}
}

func TestSlashingMutants(t *testing.T) {
	for name, c := range map[string]struct {
		in  Instance
		law Law
	}{
		"groups not merged":     {half(groupsNotMerged, Instance{Views: 5, untilConvicted: true}), Accountability},
		"checkpoints only":      {half(checkpointsOnly, Instance{Views: 4}), Accountability},
		"closing blocks unread": {half(closingBlocksUnread, Instance{Views: 4, Last: 1}), Accountability},
		"high QC not raised":    {half(HighNotRaised, Instance{Views: 4}), Accountability},
		"handover by one QC":    {half(HandOverUncommitted, Instance{Views: 2, Last: 1, Next: 2}), Accountability},
		"quorum 2f":             {Instance{Honest: 3, Need: 1, coalition: 1, Views: 2}, Accountability},
		"protocol 3":            {half(NoLanesNamed, Instance{Fallback: 2}), Accountability},
		"lanes not compared":    {half(LanesUnchecked, Instance{Fallback: 2}), Accountability},
		"only the latest lane":  {half(LatestLaneNamed, Instance{Fallback: 1, Again: 2}), Accountability},
		"wrong lane named":      {half(WrongLaneNamed, Instance{Fallback: 1}), Framing},
		"lane QC not merged":    {half(LaneQCNotMerged, Instance{Fallback: 1}), Framing},
	} {
		if c.in.Again > 0 && !testsize.Full() {
			continue
		}
		t.Run(name, func(t *testing.T) {
			c.in.untilConvicted = c.in.untilConvicted || c.law == Accountability && c.in.Fallback > 0
			res, err := Explore(c.in, c.law)
			if err != nil || res.Broken[c.law] == 0 {
				t.Fatalf("%s holds in %d states: %v", c.law, res.States, err)
			}
			t.Log(res.Example[c.law])
		})
	}
}

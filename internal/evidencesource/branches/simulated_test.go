package branches_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simfork"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// This test needs no real signatures, so it covers many more forks than the one in package contracts.
func TestEverySimulatedForkContradictsOneQC(t *testing.T) {
	operators, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	for name, cfg := range simfork.Scenarios(operators, 0, 1) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simfork.EachFork(t, cfg, func(t *testing.T, r *simfork.Run) {
				for _, f := range r.Evidence(t) {
					if got := offenders(f.Certificates); got.Count() != len(cfg.Twins) {
						t.Errorf("%d operators contradict one QC: %s", got.Count(), r.Violation)
					}
				}
			})
		})
	}
}

// In these schedules, a replica stops at the second commit, and no two chains differ. Only the conflict that it stores
// shows the fork. A change of the consensus rules changes the schedules, and then needs new seeds of that kind.
func TestForkThatOnlyStopsAReplicaContradictsOneQC(t *testing.T) {
	operators, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	scenarios := simfork.Scenarios(operators, 0, 1)
	for name, seeds := range map[string][]uint64{"leaderless": {83, 162, 175, 244, 262, 265, 444},
		"after two epochs without leaders": {3, 33, 66, 67, 74}} {
		for _, seed := range seeds {
			r := simfork.Simulate(t, scenarios[name], seed)
			for _, f := range r.Evidence(t) {
				if got := offenders(f.Certificates); got.Count() != 2 {
					t.Errorf("%s, seed %d: %d operators contradict one QC: %s", name, seed, got.Count(), r.Violation)
				}
			}
		}
	}
}

// offenders returns the largest set of operators whose certificates contradict one of the QCs.
func offenders(messages []types.Message) (most types.Bitmap) {
	for _, m := range slices.Clone(messages) {
		if h, ok := m.(*types.HandOverMsg); ok {
			messages = append(messages, &types.QCMsg{QC: h.HandOver.First}, &types.QCMsg{QC: h.HandOver.Second})
		}
	}
	for _, qc := range messages {
		if _, ok := qc.(*types.QCMsg); !ok {
			continue
		}
		var found types.Bitmap
		for _, other := range messages {
			if kind := other.Kind(); kind != types.KindQC && kind != types.KindTC {
				continue
			}
			cases, _ := evidence.FromMessages(types.Domain{}, qc, other) // Most pairs are no offense.
			for _, e := range cases {
				found = found.With(e.Operator)
			}
		}
		if found.Count() > most.Count() {
			most = found
		}
	}
	return most
}

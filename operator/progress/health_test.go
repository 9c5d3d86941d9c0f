package progress

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// healthy holds the conditions of a node without any problem.
var healthy = Conditions{Quorum: true, Signing: true, Protocol: true, Member: true, TableLasts: true}

// wantDown checks which services are not up, in order, and that each gives a reason.
func wantDown(t *testing.T, s *Progress, when string, now Conditions, want string) {
	t.Helper()
	services, down := s.Health.Services(now), ""
	s.NoteServices(services)
	for _, one := range services {
		if (one.Status == api.Up) != (one.Reason == "") {
			t.Errorf("%s is %s because %q", one.ID, one.Status, one.Reason)
		}
		if one.Status != api.Up {
			down += one.ID + " "
		}
	}
	if healthy := Overall(services) == api.Healthy; healthy != (down == "") {
		t.Errorf("healthy %t with %q", healthy, down)
	}
	if down != want {
		t.Fatalf("%s %q is not up, want %q", when, down, want)
	}
}

// The health check must report an Ethereum outage. It must also report that this node alone has timed out the era (a
// run of views), and so has stopped voting.
func TestHealthReportsEachProblem(t *testing.T) {
	clock := time.Unix(1_000_000, 0)
	s := New(func() time.Time { return clock })
	wantDown(t, s, "while it asks and listens", healthy, "signing ethereum ")
	s.EnterRank(types.Rank{Epoch: 1, View: 7})
	wantDown(t, s, "before Ethereum was read", healthy, "ethereum ")
	s.Health.NoteFinalizedL1(6)
	now := healthy
	now.Member = false
	wantDown(t, s, "before it is in the stake table", now, "membership ")
	now.Joins, now.JoinsIn = 3, 40
	if text := s.Health.Services(now)[3].Reason; !strings.Contains(text, "epoch 3, which begins in 40 blocks") {
		t.Errorf("a node that waits for its epoch reports %q", text)
	}
	wantDown(t, s, "at work", healthy, "")
	now = healthy
	now.Signing = false
	wantDown(t, s, "without its record", now, "signing ")
	s.Health.NoteGaveUp(types.Rank{Epoch: 1, View: 7})
	s.EnterRank(types.Rank{Epoch: 1, View: 8})
	clock = clock.Add(l1Timeout)
	wantDown(t, s, "alone and without news", healthy, "ethereum era ")
	s.Health.NoteFinalizedL1(7)
	s.EnterRank(types.Rank{Epoch: 1, Era: 1})
	wantDown(t, s, "afterwards", healthy, "")
	var status api.Status
	s.FillStatus(&status)
	var faults []string
	for _, f := range status.Faults {
		faults = append(faults, f.Reason)
	}
	if got := strings.Join(faults, " "); got != "era ethereum signing" {
		t.Fatalf("the status tells of the faults %q", got)
	}
}

// The expiry warning starts when an eighth of the stake table's lifetime is left.
func TestTableLastsIsFalseNearExpiry(t *testing.T) {
	seed := types.Keccak([]byte{1})
	seed[0] = 0
	key, err := bls.SecretKeyFromBytes(seed[:])
	if err != nil {
		t.Fatal(err)
	}
	c, err := committee.New(2, types.Hash{}, []committee.Member{{Operator: types.Address{1}, Key: key.Public(),
		Weight: 1}})
	if err != nil {
		t.Fatal(err)
	}
	h := &Health{now: time.Now}
	if h.NoteFinalizedL1(1 << 40); !h.TableLasts(c) {
		t.Fatal("a table without an end")
	}
	c = c.WithTerms(committee.Terms{ReadAt: types.L1Ref{Number: 1000}, Expires: 1800})
	if h.NoteFinalizedL1(1700); !h.TableLasts(c) {
		t.Fatal("a hundred blocks of eight hundred are left")
	}
	if h.NoteFinalizedL1(1701); h.TableLasts(c) {
		t.Fatal("less than an eighth is left, and nobody hears of it")
	}
	for left, want := range map[uint64]bool{10: true, 200: false, 1000: false} {
		h := &Health{now: time.Now}
		h.NoteFinalizedL1(1000)
		h.NoteEpochProgress(2, 1000)
		h.NoteFinalizedL1(1750)
		if h.NoteEpochProgress(2, left); h.TableLasts(c) != want {
			t.Errorf("TableLasts is %v with %d of 1000 blocks left and 50 L1 blocks to go", !want, left)
		}
		if h.NoteFinalizedL1(1801); h.TableLasts(c) {
			t.Errorf("TableLasts is true for an expired table, with %d blocks left", left)
		}
	}
}

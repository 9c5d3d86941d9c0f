package slasher_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

var (
	withoutReward = slasher.Settings{Broadcast: true}
	withReward    = slasher.Settings{Broadcast: true, Reward: true}
)

// The subtests share one chain. Each accuses different operators and pays from a different account.
func TestSlasher(t *testing.T) {
	shared := avstest.New(t, avstest.Options{Operators: 10, Window: 700})
	for _, scenario := range []struct {
		name string
		test func(*testing.T, *slasherFixture)
	}{
		{"AStrangerSlashesExactlyTheShare", anyAccountSlashesTheConfiguredFraction},
		{"SecondSubmissionIsRefused", secondSubmissionIsRefused},
		{"OfTwoSlashersOneWins", ofTwoSlashersOneWins},
		{"KilledAtEveryStepSlashesOnce", killedAtEveryStepSlashesOnce},
		{"WithoutBroadcastNothingIsSent", withoutBroadcastNothingIsSent},
		{"ForgedEvidenceIsNotStored", forgedEvidenceIsNotStored},
		{"ALyingTimeoutIsSlashed", aLyingTimeoutIsSlashed},
		{"RunTakesEvidenceFromAnOperator", runTakesEvidenceFromAnOperator},
		{"WhoCommittedFirstIsPaid", firstCommitterIsPaid},
		{"AnOrphanedSlashEndsNothing", orphanedSlashDoesNotCloseCase},
		{"ASlashThatVanishedIsDoneAgain", reorgedSlashIsSentAgain},
		{"CertificatesAreACaseOfMany", certificatesSlashAllCommonSigners},
		{"AForkTakesEverything", forkSlashesEntireAllocation},
	} {
		t.Run(scenario.name, func(t *testing.T) { scenario.test(t, newSlasherFixture(t, shared)) })
	}
}

func anyAccountSlashesTheConfiguredFraction(t *testing.T, w *slasherFixture) {
	w.open(withoutReward)
	defer w.kill()
	before := w.magnitude(2)
	others := w.magnitude(3)
	id := w.offer(w.twoVotes(2, 5))
	w.want(id, cases.Found)
	w.step()
	w.want(id, cases.Revealed)
	w.steps(1)
	w.want(id, cases.Included)
	w.steps(int(w.L1.Finality()))
	c := w.want(id, cases.Final)
	after := w.magnitude(2)
	if before == 0 || after != before-before/10 {
		t.Fatalf("allocation %d -> %d, want exactly a tenth less", before, after)
	}
	cuts := []slasher.Cut{{Strategy: w.Strategy, Before: before, After: after}, {Strategy: deploy.NativeETH}}
	slices.SortFunc(cuts, func(a, b slasher.Cut) int { return a.Strategy.Cmp(b.Strategy) })
	if w.slash == nil || !slices.Equal(w.slash.Cuts, cuts) ||
		w.slash.Operator != common.Address(w.Start.Table[2].Operator) {
		t.Fatalf("reported %+v", w.slash)
	}
	if !strings.Contains(c.Detail, "-10.00%") {
		t.Errorf("detail: %s", c.Detail)
	}
	t.Logf("slashed with %d gas: %s", w.slash.GasUsed, c.Detail)
	if fresh, err := w.s.Offer(t.Context(), w.twoVotes(2, 5)); fresh || err != nil {
		t.Errorf("the same case again: fresh %v, %v", fresh, err)
	}
	if w.magnitude(3) != others {
		t.Error("another operator was slashed too")
	}
	convicted, err := slasher.Convictions(t.Context(), w.L1.Client(), slasher.Contracts{Slasher: w.Deployment.Slasher},
		1, common.Address(w.Start.Table[2].Operator))
	if err != nil || len(convicted) != 1 {
		t.Errorf("%d convictions on L1, %v", len(convicted), err)
	}
}

func secondSubmissionIsRefused(t *testing.T, w *slasherFixture) {
	w.open(withoutReward)
	id := w.offer(w.twoVotes(1, 5))
	w.step()
	w.steps(3)
	w.want(id, cases.Final)
	once := w.magnitude(1)
	w.kill()

	// A second slasher does not know about the first. Its simulation reverts, so it pays nothing.
	w.dir = t.TempDir()
	w.open(withoutReward)
	defer w.kill()
	again := w.offer(w.twoVotes(1, 5))
	w.until(4, func() bool { return w.state(again).Ended() })
	if c := w.want(again, cases.Refused); !strings.Contains(c.Detail, "AlreadyPunished") {
		t.Errorf("refused because of %s", c.Detail)
	}
	// An operator is not slashed again for a second offense of the same kind in the same epoch, but it is for a
	// different kind.
	capped := w.offer(w.twoVotes(1, 6))
	w.until(4, func() bool { return w.state(capped).Ended() })
	if c := w.want(capped, cases.Refused); !strings.Contains(c.Detail, "EpochCapReached") {
		t.Errorf("refused because of %s", c.Detail)
	}
	if w.magnitude(1) != once {
		t.Fatal("slashed twice for one offence")
	}
	other := w.offer(w.proposalsIn(0, 1, 5))
	w.step()
	w.steps(3)
	w.want(other, cases.Final)
	if got := w.magnitude(1); got != once-once/10 {
		t.Errorf("allocation %d after the second kind, want %d", got, once-once/10)
	}
}

// Two slashers submit the same evidence in one block. One succeeds. The other's transaction reverts, and it records the
// reason and stops.
func ofTwoSlashersOneWins(t *testing.T, w *slasherFixture) {
	other := newSlasherFixture(t, w.Fixture)
	before := w.magnitude(3)
	var id types.Hash
	for _, x := range []*slasherFixture{w, other} {
		x.open(withoutReward)
		defer x.kill()
		id = x.offer(w.twoVotes(3, 5))
		x.step()
		x.want(id, cases.Revealed)
	}
	for range 4 {
		w.Mine(t, 1)
		w.step()
		other.step()
	}
	states := map[cases.State]int{}
	for _, x := range []*slasherFixture{w, other} {
		c, _ := x.stored.Case(id)
		states[c.State]++
		if c.State == cases.Refused && !strings.Contains(c.Detail, "AlreadyPunished") {
			t.Errorf("refused because of %s", c.Detail)
		}
	}
	if states[cases.Final] != 1 || states[cases.Refused] != 1 || w.magnitude(3) != before-before/10 {
		t.Fatalf("states %v, allocation %d -> %d", states, before, w.magnitude(3))
	}
}

// A slash takes exactly two transactions, the commitment that reserves the reward and the proof, regardless of when the
// process is killed.
func killedAtEveryStepSlashesOnce(t *testing.T, w *slasherFixture) {
	w.open(withReward)
	before := w.magnitude(0)
	id := w.offer(w.twoVotes(0, 9))
	for range 10 {
		w.kill()
		w.open(withReward)
		w.step()
		w.kill()
		w.open(withReward)
		w.Mine(t, 1)
	}
	w.step()
	w.want(id, cases.Final)
	defer w.kill()
	// At most three transactions may be sent: the commitment, the slash and the claim of the reward.
	if n := w.Nonce(t, w.payer); n > 3 || w.magnitude(0) != before-before/10 {
		t.Fatalf("%d transactions, allocation %d -> %d", n, before, w.magnitude(0))
	}
}

func withoutBroadcastNothingIsSent(t *testing.T, w *slasherFixture) {
	w.open(slasher.Settings{Reward: true})
	defer w.kill()
	id := w.offer(w.twoVotes(4, 5))
	w.step()
	w.steps(3)
	w.want(id, cases.Found)
	if n := w.Nonce(t, w.payer); n != 0 {
		t.Fatalf("%d transactions", n)
	}
}

func forgedEvidenceIsNotStored(t *testing.T, w *slasherFixture) {
	w.open(withoutReward)
	defer w.kill()
	e := w.twoVotes(4, 5)
	e.A.Sig = e.B.Sig
	if _, err := w.s.Offer(t.Context(), e); err == nil {
		t.Fatal("forged evidence was taken")
	}
	if n := len(w.stored.Cases()); n != 0 {
		t.Fatalf("%d cases stored", n)
	}
}

func aLyingTimeoutIsSlashed(t *testing.T, w *slasherFixture) {
	w.open(withoutReward)
	defer w.kill()
	before := w.magnitude(4)
	id := w.offer(w.lieIn(0, 4, 7))
	w.until(6, func() bool { return w.state(id) == cases.Final })
	if after := w.magnitude(4); after != before-before/10 {
		t.Fatalf("allocation %d -> %d", before, after)
	}
}

// Run must slash on the basis of an operator's API alone. It uses evidence from the stream immediately, and finds the
// rest by polling.
func runTakesEvidenceFromAnOperator(t *testing.T, w *slasherFixture) {
	listed, streamed := w.twoVotes(5, 5), w.votesIn(1, 5, 5)
	node := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v0/evidence":
			_ = json.NewEncoder(rw).Encode([]map[string]any{{"bytes": "0xdead"},
				{"id": "0x00", "bytes": fmt.Sprintf("0x%x", listed.Encode())}})
		case "/v0/evidence/stream":
			_, _ = fmt.Fprintf(rw, "\n{\"id\": \"0x00\", \"bytes\": \"0x%x\"}\n", streamed.Encode())
			_ = http.NewResponseController(rw).Flush()
			<-r.Context().Done()
		default:
			http.NotFound(rw, r)
		}
	}))
	defer node.Close()
	at := func(url string) slasher.Source {
		return slasher.Node{Node: &operatorapi.Node{URL: url, Client: node.Client()}}
	}
	w.open(withoutReward, at(node.URL), at("http://127.0.0.1:1"))
	defer w.kill()
	done := make(chan error, 1)
	ctx, stop := contextUntil(t)
	go func() { done <- w.s.Run(ctx) }()
	avstest.Until(t, func() bool {
		w.Mine(t, 1)
		accused := w.Start.Table[5].Operator
		return w.state(listed.ID(accused)) == cases.Final && w.state(streamed.ID(accused)) == cases.Final
	})
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

// The reporter commits to a hash of the evidence, slashes, and claims the reward. After the claim period, the treasury
// owes it a part of the slashed stake. An account that copies the evidence without its own commitment gets nothing.
func firstCommitterIsPaid(t *testing.T, w *slasherFixture) {
	w.open(withReward)
	defer w.kill()
	id := w.offer(w.votesIn(1, 6, 5))
	w.step()
	w.want(id, cases.Committed)
	w.until(8, func() bool { return w.state(id) == cases.Final })
	contract, err := bindings.NewEquivocationSlasherCaller(w.Deployment.Slasher, w.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	at := &bind.CallOpts{Context: t.Context()}
	claimed := func() bool {
		pot, err := contract.Pots(at, id)
		return err == nil && pot.Reporter == w.poster.Address()
	}
	w.until(20, claimed)
	copier := newSlasherFixture(t, w.Fixture)
	copier.open(withReward)
	defer copier.kill()
	copier.offer(w.votesIn(1, 6, 5))
	copier.until(4, func() bool { return copier.state(id).Ended() })
	copier.want(id, cases.Refused)
	copier.steps(6)
	if !claimed() || w.Nonce(t, copier.payer) != 0 {
		t.Fatal("a copier claimed, or paid for nothing")
	}
	treasury, err := bindings.NewBountyTreasuryCaller(w.Deployment.Treasury, w.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	w.Mine(t, 300)
	w.until(12, func() bool {
		owed, err := treasury.Owed(at, w.poster.Address())
		return err == nil && owed.Sign() > 0
	})
	if n := w.Nonce(t, w.payer); n != 4 {
		t.Errorf("%d transactions, want commit, slash, claim and settle", n)
	}
}

// A certificate and a group of conflicting votes count as one offense, for which every operator that signed both is
// slashed in one batch. These offenders have less than a third of the weight.
func certificatesSlashAllCommonSigners(t *testing.T, w *slasherFixture) {
	w.open(withReward)
	defer w.kill()
	v := types.Vote{Slot: types.Slot{View: 70}, Block: types.Hash{1}, Justify: types.Rank{View: 69}}
	other := v
	other.Block = types.Hash{2}
	a, b := w.certificate(v, 0, 1, 2, 3, 7, 8, 9), w.certificate(other, 3, 4, 8, 9)
	guilty := []types.OperatorIndex{8, 9} // Operator 3 was already slashed for this offense in this epoch.
	before := map[types.OperatorIndex]uint64{}
	for _, i := range append(guilty, 3) {
		before[i] = w.magnitude(i)
	}
	stored := w.cases(&types.QCMsg{QC: a}, &types.QCMsg{QC: b})
	if len(stored) != 3 {
		t.Fatalf("%d cases", len(stored))
	}
	w.offer(stored[0]) // Evidence against one operator is enough to slash all of them.
	w.until(12, func() bool {
		for _, c := range w.stored.Cases() {
			if c.Operator == (types.Address{}) && c.State == cases.Final {
				return true
			}
		}
		return false
	})
	for _, i := range guilty {
		if got := w.magnitude(i); got != before[i]-before[i]/10 {
			t.Errorf("operator %d: allocation %d -> %d", i, before[i], got)
		}
	}
	if w.magnitude(3) != before[3] {
		t.Error("operator 3 was punished twice for one kind in one epoch")
	}
}

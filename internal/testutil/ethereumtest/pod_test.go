package ethereumtest

import (
	"encoding/json"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/common"
)

// proposerStake is the balance of the validator that stays in the pod, in ETH. It proposes about one block in three.
const proposerStake = 2000

// pod is the staker's EigenPod.
type pod struct {
	address common.Address
	manager *EigenPodManager.EigenPodManagerCaller
	// These are the validators' public keys. The guide consolidates and exits the first two.
	validator, other, proposer string
	// These commands of the guide are repeated under Gloas.
	status, checkpoint, partialExit, fullExit, withdraw command
	// withdrawableAt is the block at which the queued withdrawal can be completed.
	withdrawableAt uint64
}

func (s *scenario) restake() {
	p := &s.pod
	s.staker.run(s.podGuide.next("operator pod create"))
	var err error
	p.manager, err = EigenPodManager.NewEigenPodManagerCaller(s.deployment.EigenPodManager, s.l1.client)
	must(s.t, err)
	p.address, err = p.manager.OwnerToPod(nil, s.staker.Address)
	must(s.t, err)

	s.writeDepositData()
	s.staker.run(s.podGuide.next("operator pod stake"))
	s.skipUntilStatus(p.proposer, "active_ongoing")
	s.staker.run(s.podGuide.next("operator pod verify"))
	s.requireRestaked(proposerStake + 64)

	s.staker.run(s.podGuide.next("operator register"))
	p.status, p.checkpoint = s.podGuide.next("operator pod status"), s.podGuide.next("operator pod checkpoint")
	s.staker.run(p.status, "ETH, restaked")
	s.l1.skipBlocks("the validators to be old enough to exit", 2*slotsPerEpoch)
	s.staker.run(p.checkpoint)
}

// writeDepositData does the job of a deposit tool.
func (s *scenario) writeDepositData() {
	p := &s.pod
	small := map[string]any{"prefix": 1, "address": p.address, "eth": 32}
	large := map[string]any{"prefix": 2, "address": p.address, "eth": proposerStake}
	var file json.RawMessage
	must(s.t, s.l1.beacon.request("/driver/deposit-data", []any{small, small, large}, &file))
	s.staker.write("keys/deposit_data.json", file)
	var deposits [3]struct{ Pubkey string }
	must(s.t, json.Unmarshal(file, &deposits))
	p.validator, p.other, p.proposer = "0x"+deposits[0].Pubkey, "0x"+deposits[1].Pubkey, "0x"+deposits[2].Pubkey
	s.staker.set("validator", p.validator)
	s.staker.set("other", p.other)
}

func (s *scenario) consolidate() {
	s.staker.run(s.podGuide.next("operator pod compound"))
	s.staker.run(s.podGuide.next("operator pod consolidate"))
	s.skipUntilStatus(s.pod.other, "withdrawal_done")
	s.requirePodBalance(0) // The balance went to the target.
}

func (s *scenario) exitAndQueueWithdrawal() {
	p := &s.pod
	p.partialExit, p.fullExit = s.podGuide.next("operator pod exit"), s.podGuide.next("operator pod exit")
	s.staker.run(p.partialExit)
	s.skipPartialWithdrawals()
	s.requirePodBalance(1)

	s.staker.run(p.fullExit)
	s.skipUntilStatus(p.validator, "withdrawal_done")
	s.requirePodBalance(64)

	s.staker.run(s.podGuide.next("operator pod checkpoint"))
	before := s.restaked()
	if before <= proposerStake+64 {
		s.t.Errorf("%d ETH is restaked after the checkpoint, which does not include the rewards", before)
	}
	p.withdraw = s.podGuide.next("operator pod withdraw").with("--amount", "64")
	s.staker.run(p.withdraw)
	s.requireRestaked(before - 64)
	p.withdrawableAt = s.l1.head() + window + 1
}

func (s *scenario) watchPods() {
	s.staker.run(s.podGuide.next("operator pod watch")+" --once", "no operator has an unproven loss")
}

// forkToGloas also checks that commands which would lock ETH in the pod send nothing.
func (s *scenario) forkToGloas() {
	p := &s.pod
	s.staker.set("validator", p.proposer)
	nonce := s.stakerNonce()
	epoch := s.l1.scheduleGloas()
	s.staker.expect(1, p.fullExit, "--allow-locked")

	s.l1.skipUntil("Gloas", func() bool { return s.l1.beacon.forkEpoch() == epoch })
	s.l1.finalize()
	s.staker.expect(1, p.fullExit, "--allow-locked")
	s.staker.expect(1, s.podGuide.next("operator pod exit"), "--allow-locked") // This one is for all validators.
	s.staker.expect(1, p.withdraw.with("--amount", "200"), "--allow-locked")
	s.staker.expect(1, p.checkpoint, "the beacon chain is at fork gloas")
	if sent := s.stakerNonce() - nonce; sent != 0 {
		s.t.Errorf("the rejected commands sent %d transactions", sent)
	}
	s.staker.run(p.status, "ETH, restaked")
}

// retryExitUnderGloas repeats a request at once, as a script would. Under Gloas, the beacon state only shows a request
// one block after its transaction, so the chain is slowed down to give a premature retry time to run.
func (s *scenario) retryExitUnderGloas() {
	exit := s.pod.partialExit.with("--amount", "100") + " --allow-locked"
	s.l1.setInterval(2 * idleInterval)
	s.staker.run(exit)
	s.staker.run(exit)
	s.l1.setInterval(idleInterval)
	s.l1.skipBlocks("deferred requests", 2)
	s.skipPartialWithdrawals()
	s.requirePodBalance(164)
}

func (s *scenario) completeWithdrawal() {
	s.l1.skipUntil("EigenLayer's withdrawal delay", func() bool { return s.l1.head() >= s.pod.withdrawableAt })
	s.staker.run(s.podGuide.next("operator pod withdraw"))
	s.requirePodBalance(100)
}

// skipUntilStatus skips one further block, because proofs use the state of the head's parent.
func (s *scenario) skipUntilStatus(key, status string) {
	s.l1.skipUntil("the status "+status, func() bool { return s.l1.beacon.status(key) == status })
	s.l1.skipBlocks("a block that commits to it", 1)
}

func (s *scenario) skipPartialWithdrawals() {
	s.l1.skipUntil("the withdrawal", func() bool { return s.l1.beacon.queued("pending_partial_withdrawals") == 0 })
}

func (s *scenario) stakerNonce() uint64 {
	nonce, err := s.l1.client.PendingNonceAt(s.t.Context(), s.staker.Address)
	must(s.t, err)
	return nonce
}

// restaked returns the staker's shares in whole ETH.
func (s *scenario) restaked() int64 {
	shares, err := s.pod.manager.PodOwnerDepositShares(nil, s.staker.Address)
	must(s.t, err)
	return shares.Div(shares, ether(1)).Int64()
}

func (s *scenario) requireRestaked(want int64) {
	s.t.Helper()
	if got := s.restaked(); got != want {
		s.t.Errorf("%d ETH is restaked, want %d", got, want)
	}
}

// requirePodBalance compares whole ETH, because the pod also receives small rewards.
func (s *scenario) requirePodBalance(want int64) {
	s.t.Helper()
	if got := s.l1.wholeEther(s.pod.address); got != want {
		s.t.Errorf("the pod holds %d ETH, want %d", got, want)
	}
}

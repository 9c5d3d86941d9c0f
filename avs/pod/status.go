package pod

import (
	"context"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Status is the state of a pod on Ethereum.
type Status struct {
	Owner       common.Address  `json:"owner"`
	Pod         common.Address  `json:"pod"`
	Exists      bool            `json:"exists"`
	Submitter   *common.Address `json:"proof_submitter,omitempty"`
	Validators  uint64          `json:"restaked_validators"`
	Shares      *Wei            `json:"restaked_wei"`    // Net of all slashes.
	Withdrawing []Withdrawal    `json:"withdrawals"`     // Queued withdrawals.
	InPod       *Wei            `json:"pod_balance_wei"` // Includes ETH that no EigenPod checkpoint has counted.
	Payable     *Wei            `json:"payable_wei"`     // The ETH that can pay withdrawals.
	Checkpoint  uint64          `json:"open_checkpoint,omitempty"`
	Remaining   uint64          `json:"proofs_remaining,omitempty"`
	Last        uint64          `json:"last_checkpoint,omitempty"` // Unix time of the last EigenPod checkpoint.
	Block       uint64          `json:"block"`
	OnBeacon    []Standing      `json:"validators,omitempty"` // Only set if a beacon node was used.
	Warning     string          `json:"warning,omitempty"`    // Set if a fork limits what the pod can do.
}

// Status reads the pod's state. If node is not nil, it also downloads a beacon state to list the pod's validators.
func (p *Pod) Status(ctx context.Context, node *beaconchain.Node) (*Status, error) {
	s := &Status{Owner: p.cfg.Owner, Pod: p.Address, Exists: p.Exists, Withdrawing: []Withdrawal{}, Payable: new(Wei)}
	balance, err := p.chain.BalanceAt(ctx, p.Address, nil)
	if err != nil {
		return nil, fmt.Errorf("read the pod's ether: %w", err)
	}
	s.InPod = (*Wei)(balance)
	if s.Block, err = p.chain.BlockNumber(ctx); err != nil {
		return nil, fmt.Errorf("read the newest block number: %w", err)
	}
	shares, err := p.delegation.GetWithdrawableShares(&bind.CallOpts{Context: ctx}, p.cfg.Owner,
		[]common.Address{Strategy})
	if err != nil {
		return nil, fmt.Errorf("read the pod's shares: %w", revert.Explain(err))
	}
	s.Shares = (*Wei)(shares.WithdrawableShares[0])
	if p.Exists {
		if err := p.readPod(ctx, s); err != nil {
			return nil, fmt.Errorf("read the pod %s: %w", p.Address, revert.Explain(err))
		}
	}
	fork, err := p.readGloas(ctx, node)
	if err != nil {
		return nil, err
	}
	if fork.scheduled() {
		s.Warning = fork.String() + ". After the fork, no validator or balance can be proven until EigenLayer " +
			"upgrades its pods"
	}
	if node != nil {
		now, err := p.newProofs(ctx, node, Verify)
		if err != nil {
			return nil, err
		}
		found, err := p.find(ctx, Source{Node: node}, beaconchain.Root(now.Block))
		if err != nil {
			return nil, err
		}
		ready, others, err := p.sort(ctx, found.validators)
		if err != nil {
			return nil, err
		}
		text := "not restaked yet: run `espresso operator pod verify`"
		if fork.active() {
			text = "not restaked"
		}
		for _, v := range ready {
			s.OnBeacon = append(s.OnBeacon, Standing{Index: &v.Index, Pubkey: v.Pubkey[:], Gwei: v.Balance, Text: text})
		}
		s.OnBeacon = append(append(s.OnBeacon, others...), found.others...)
	}
	return s, nil
}

func (p *Pod) readPod(ctx context.Context, s *Status) error {
	opts := &bind.CallOpts{Context: ctx}
	submitter, err := p.pod.ProofSubmitter(opts)
	if err != nil {
		return err
	}
	if submitter != (common.Address{}) {
		s.Submitter = &submitter
	}
	validators, err := p.pod.ActiveValidatorCount(opts)
	if err != nil {
		return err
	}
	s.Validators = validators.Uint64()
	gwei, err := p.pod.WithdrawableRestakedExecutionLayerGwei(opts)
	if err != nil {
		return err
	}
	s.Payable = (*Wei)(new(big.Int).Mul(new(big.Int).SetUint64(gwei), big.NewInt(1e9)))
	if s.Last, err = p.pod.LastCheckpointTimestamp(opts); err != nil {
		return err
	}
	if s.Checkpoint, err = p.pod.CurrentCheckpointTimestamp(opts); err != nil {
		return err
	}
	if s.Checkpoint != 0 {
		open, err := p.pod.CurrentCheckpoint(opts)
		if err != nil {
			return err
		}
		s.Remaining = open.ProofsRemaining.Uint64()
	}
	s.Withdrawing, err = p.withdrawals(opts)
	return err
}

// String formats the status for a terminal.
func (s *Status) String() string {
	b := new(strings.Builder)
	line := func(name, text string, a ...any) { fmt.Fprintf(b, "%-12s %s\n", name, fmt.Sprintf(text, a...)) }
	ether := func(w *Wei) string { return enroll.FormatUnits(w.Int(), 18) + " ETH" }
	if !s.Exists {
		line("pod", "%s, not created yet: run `espresso operator pod create`", s.Pod)
	} else {
		line("pod", "%s of %s", s.Pod, s.Owner)
	}
	line("restaked", "%s, from %s and the ETH in the pod", ether(s.Shares), countValidators(int(s.Validators)))
	line("in the pod", "%s, of which %s can pay withdrawals; a checkpoint adds the rest", ether(s.InPod),
		ether(s.Payable))
	if s.Submitter != nil {
		line("submitter", "%s can also send proofs and request exits and consolidations", s.Submitter)
	}
	if s.Checkpoint != 0 {
		line("checkpoint", "open, %d proofs remain: `espresso operator pod checkpoint` sends them", s.Remaining)
	}
	for _, w := range s.Withdrawing {
		if w.Ready > s.Block {
			line("withdrawal", "%s in %d blocks (block %d)", ether(w.Wei), w.Ready-s.Block, w.Ready)
		} else {
			line("withdrawal", "%s is due: `espresso operator pod withdraw` pays it out", ether(w.Wei))
		}
	}
	if s.Warning != "" {
		line("warning", "%s", s.Warning)
	}
	b.WriteString(Describe(s.OnBeacon))
	return b.String()
}

// Describe formats validators for a terminal, one per line.
func Describe(list []Standing) string {
	b := new(strings.Builder)
	for _, v := range list {
		fmt.Fprintf(b, "%-12s %s… %s ETH, %s\n", "validator", v.Pubkey.String()[:14],
			enroll.FormatUnits(new(big.Int).SetUint64(v.Gwei), 9), v.Text)
	}
	return b.String()
}

package beaconchain

import (
	"errors"
	"fmt"
	"strconv"
)

// Balance limits of the beacon chain since Electra, in gwei. They are the same on every network.
const (
	MinDeposit           = 1_000_000_000
	MinActivationBalance = 32_000_000_000
	MaxCompoundingGwei   = 2048_000_000_000

	effectiveIncrement = 1_000_000_000
	hysteresisDown     = effectiveIncrement / 4
	hysteresisUp       = effectiveIncrement * 5 / 4
)

// Compounds reports whether the validator has compounding (0x02) withdrawal credentials.
func (v *Validator) Compounds() bool { return v.Credentials[0] == 2 }

// Exiting reports whether the validator has an exit epoch, which may be in the past.
func (v *Validator) Exiting() bool { return v.Exit != Never }

// MaxEffective returns the highest effective balance that the validator can have, in gwei.
func (v *Validator) MaxEffective() uint64 {
	if v.Compounds() {
		return MaxCompoundingGwei
	}
	return MinActivationBalance
}

// EffectiveWith returns the effective balance that the validator gets if its balance changes to the given one. The
// effective balance only follows once the balance is 0.25 ETH below it or 1.25 ETH above it
// (process_effective_balance_updates in the consensus specification).
func (v *Validator) EffectiveWith(balance uint64) uint64 {
	if balance+hysteresisDown < v.EffectiveBalance || balance > v.EffectiveBalance+hysteresisUp {
		return min(balance-balance%effectiveIncrement, v.MaxEffective())
	}
	return v.EffectiveBalance
}

// CheckWithdrawal returns the reason why the beacon chain would ignore a withdrawal request (EIP-7002) from the given
// address. An amount of 0 requests a full exit. If a partial withdrawal would be accepted, granted is the amount that
// would be queued, which can be less than requested. It follows process_withdrawal_request.
func (s *Snapshot) CheckWithdrawal(from [20]byte, key Pubkey, gwei uint64) (granted uint64, err error) {
	v, err := s.controlled(from, key)
	if err == nil {
		err = s.checkAge(v)
	}
	if err != nil {
		return 0, err
	}
	pending := s.PendingWithdrawal(v.Index)
	switch {
	case gwei == 0 && pending > 0:
		return 0, errPendingWithdrawal(pending)
	case gwei == 0:
		return 0, nil
	case !v.Compounds():
		return 0, errors.New("it has 0x01 credentials, and partial withdrawals need compounding (0x02) credentials")
	case v.EffectiveBalance < MinActivationBalance || v.Balance <= MinActivationBalance+pending:
		return 0, fmt.Errorf("it has %s ETH, of which %s ETH are being withdrawn already and 32 ETH must remain",
			formatETH(v.Balance), formatETH(pending))
	case uint64(len(s.Withdrawals)) >= s.Spec.WithdrawalQueueLimit:
		return 0, errors.New("the queue of partial withdrawals is full")
	}
	return min(gwei, v.Balance-MinActivationBalance-pending), nil
}

// CheckSwitch returns the reason why the beacon chain would ignore a request from the given address to switch a
// validator to compounding credentials. It follows is_valid_switch_to_compounding_request.
func (s *Snapshot) CheckSwitch(from [20]byte, key Pubkey) error {
	v, err := s.controlled(from, key)
	if err == nil && v.Compounds() {
		return errors.New("it already has compounding (0x02) credentials")
	}
	return err
}

// CheckConsolidation returns the reason why the beacon chain would ignore a request (EIP-7251) from the given address
// to move the balance of source to target. It follows process_consolidation_request, except for one rule that depends
// on the whole registry: a network with less than about 19 million ETH at stake ignores all consolidations.
func (s *Snapshot) CheckConsolidation(from [20]byte, source, target Pubkey) error {
	if source == target {
		return errors.New("the source and the target are the same validator")
	}
	if uint64(len(s.Consolidations)) >= s.Spec.ConsolidationQueueLimit {
		return errors.New("the queue of consolidations is full")
	}
	to, err := s.running(target)
	if err == nil && !to.Compounds() {
		err = errors.New("it does not have compounding (0x02) credentials")
	}
	if err != nil {
		return fmt.Errorf("the target cannot receive a balance: %w", err)
	}
	v, err := s.controlled(from, source)
	if err == nil {
		err = s.checkAge(v)
	}
	if err == nil && s.PendingWithdrawal(v.Index) > 0 {
		err = errPendingWithdrawal(s.PendingWithdrawal(v.Index))
	}
	if err != nil {
		return fmt.Errorf("the source cannot exit: %w", err)
	}
	return nil
}

// running returns the validator if it is active and has not started to exit.
func (s *Snapshot) running(key Pubkey) (*Listed, error) {
	v := s.Validator(key)
	switch {
	case v == nil:
		return nil, errors.New("it is not in the validator registry")
	case v.Exiting():
		return nil, fmt.Errorf("it is already exiting or has exited (exit epoch %d)", v.Exit)
	case v.Active > s.Epoch():
		return nil, errors.New("it is not active yet")
	}
	return v, nil
}

// controlled returns the validator if it is active, is not exiting, and withdraws to the given address.
func (s *Snapshot) controlled(by [20]byte, key Pubkey) (*Listed, error) {
	v, err := s.running(key)
	if err == nil && !WithdrawsTo(v.Credentials, by) {
		return nil, fmt.Errorf("its withdrawal credentials are 0x%x, which do not point to 0x%x", v.Credentials, by)
	}
	return v, err
}

func (s *Snapshot) checkAge(v *Listed) error {
	if first := v.Active + s.Spec.MinActiveEpochs; s.Epoch() < first {
		return fmt.Errorf("it has been active for fewer than %d epochs; try again in epoch %d (now: %d)",
			s.Spec.MinActiveEpochs, first, s.Epoch())
	}
	return nil
}

func errPendingWithdrawal(gwei uint64) error {
	return fmt.Errorf("it has a pending partial withdrawal of %s ETH; try again after that is paid", formatETH(gwei))
}

func formatETH(gwei uint64) string { return strconv.FormatFloat(float64(gwei)/1e9, 'f', -1, 64) }

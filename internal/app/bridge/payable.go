package bridge

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// maxQueued is how many of the most recent withdrawals are checked for whether they still have to be paid. Each one
// costs a request.
const maxQueued = 50

// checkPayable returns an error if the contract could not pay a withdrawal.
func (s *Session) checkPayable(ctx context.Context, to common.Address, wei *big.Int) error {
	if s.Contract == nil {
		return fmt.Errorf("chain %d is Ethereum, not a partner rollup: use `espresso rollup withdraw`",
			s.Bridge.Status.L1Chain)
	}
	status, err := s.Contract.state(ctx)
	if err != nil {
		return err
	}
	if !status.Quorum {
		if err := s.Contract.checkQuorum(ctx); err != nil {
			return err
		}
	}
	available, err := s.afterQueuedWithdrawals(ctx, status.Balance.ToInt())
	if err != nil {
		return err
	}
	if wei.Cmp(available) > 0 {
		return fmt.Errorf("the bridge cannot pay %s ETH: it holds %s ETH, of which %s ETH is not needed for earlier "+
			"withdrawals. Nothing was burned. ETH from the rollup's genesis may not be backed, and ETH from a partner "+
			"is backed only once that partner has paid (docs/rollups/bridge.md)", inETH(wei),
			inETH(status.Balance.ToInt()),
			inETH(available))
	}
	if status.Stalled() {
		s.Note("warning: the attesters have stopped. The withdrawal is paid only after they resume or are replaced")
	}
	return s.checkRecipient(ctx, to, wei)
}

// afterQueuedWithdrawals returns what remains of a balance once the recent withdrawals to Ethereum have been paid. It
// skips a withdrawal that the balance does not cover, because the contract cannot pay that one first.
func (s *Session) afterQueuedWithdrawals(ctx context.Context, balance *big.Int) (*big.Int, error) {
	head, err := s.Bridge.Node.BlockNumber(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the rollup's newest block: %w", err)
	}
	read := func(from, to uint64) (sent []bindings.OutboxSent, err error) {
		events, err := s.Bridge.Outbox.FilterSent(&bind.FilterOpts{Start: from, End: &to, Context: ctx}, nil,
			[]*big.Int{new(big.Int).SetUint64(s.Bridge.Status.L1Chain)}, nil)
		if err != nil {
			return nil, err
		}
		for events.Next() {
			sent = append(sent, *events.Event)
		}
		return sent, errors.Join(events.Error(), events.Close())
	}
	sent, first, err := ethlogs.Newest(ctx, 0, head, read)
	if first > head { // Only the newest withdrawals are needed, so fail only if no block's logs could be read.
		return nil, fmt.Errorf("read earlier withdrawals: %w", err)
	}
	remaining := new(big.Int).Set(balance)
	for _, w := range sent[max(0, len(sent)-maxQueued):] {
		paid, err := s.Contract.shared.Withdrawn(at(ctx), w.Id)
		if err != nil {
			return nil, fmt.Errorf("read whether withdrawal %s was paid: %w", w.Id, err)
		}
		wei := new(big.Int).Mul(new(big.Int).SetUint64(w.AmountGwei), big.NewInt(params.GWei))
		if !paid && wei.Cmp(remaining) <= 0 {
			remaining.Sub(remaining, wei)
		}
	}
	return remaining, nil
}

// checkRecipient simulates the contract's payment, because a recipient that rejects ETH can never be paid. It also
// rejects recipients that would accept the ETH without anyone being able to spend it.
func (s *Session) checkRecipient(ctx context.Context, to common.Address, wei *big.Int) error {
	if to == (common.Address{}) {
		return errors.New("the recipient is the zero address, so the ETH would be lost. Nothing was burned")
	}
	if isBridge, err := isRollupContract(ctx, s.Contract.l1, to); err != nil {
		return err
	} else if isBridge {
		return fmt.Errorf("the recipient %s is a rollup's bridge contract, which would credit the ETH to no "+
			"account. Nothing was burned", to)
	}
	_, err := s.Contract.l1.CallContract(ctx, ethereum.CallMsg{From: s.Contract.address, To: &to, Value: wei}, nil)
	switch {
	case poster.Reverts(err):
		return fmt.Errorf("the recipient %s is a contract on Ethereum that rejects ETH. Nothing was burned", to)
	case err != nil:
		return fmt.Errorf("simulate the payment to %s: %w", to, err)
	}
	return nil
}

func inETH(wei *big.Int) string { return enroll.FormatUnits(wei, 18) }

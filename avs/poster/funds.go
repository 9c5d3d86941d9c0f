package poster

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
)

// ErrInsufficientFunds means that the account's balance does not cover a transaction's value and its maximum fee.
var ErrInsufficientFunds = errors.New("insufficient funds")

// CheckFunds returns ErrInsufficientFunds if the account cannot pay the value of all calls plus their Gas at the
// current price. Use it in a dry run, and before the first of several calls.
func CheckFunds(ctx context.Context, chain Chain, from common.Address, calls []Call) error {
	head, err := chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return fmt.Errorf("read the newest block: %w", err)
	}
	price, err := chain.SuggestGasTipCap(ctx)
	if err != nil {
		return fmt.Errorf("read the suggested tip: %w", err)
	}
	if head.BaseFee != nil {
		price = new(big.Int).Add(price, head.BaseFee)
	}
	total := new(big.Int)
	for i := range calls {
		job := calls[i].job(common.Hash{})
		total.Add(total, job.cost(calls[i].Gas, price))
	}
	balance, err := balanceAt(ctx, chain, from, nil)
	if errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	if err != nil {
		return err
	}
	return covers(from, balance, total)
}

// checkBalance returns ErrInsufficientFunds unless the account can pay cost in addition to its pending transactions.
// replaced is the nonce whose pending transaction is about to be replaced and therefore does not count, or nil.
func (p *Poster) checkBalance(ctx context.Context, v *chainState, replaced *nonceEntry, cost *big.Int) error {
	if v.balance == nil {
		ctx, cancel := context.WithTimeout(ctx, p.cfg.CallTimeout)
		defer cancel()
		balance, err := balanceAt(ctx, p.chain, p.signer.Address, v.head.Number)
		if errors.Is(err, errors.ErrUnsupported) {
			return nil // The chain client cannot read balances. The transaction pool still checks the balance.
		}
		if err != nil {
			return err
		}
		v.balance = balance
		p.health.recordBalance(p.signer.Address, balance, v)
	}
	total := new(big.Int).Set(cost)
	for _, s := range p.j.Nonces {
		if s != replaced && s.Nonce >= v.used && s.pooled != nil && !s.Abandoned {
			total.Add(total, s.Job.cost(s.Gas, s.pooled.Cap.ToInt()))
		}
	}
	return covers(p.signer.Address, v.balance, total)
}

// balanceReader is a Chain that reads the balance of an account at a block.
type balanceReader interface {
	BalanceAt(ctx context.Context, account common.Address, block *big.Int) (*big.Int, error)
}

var (
	_ balanceReader = (*Endpoints)(nil)
	_ balanceReader = (*ethclient.Client)(nil)
)

// balanceAt reads a balance. It returns errors.ErrUnsupported if the chain has no method for that, because Chain does
// not require one.
func balanceAt(ctx context.Context, chain Chain, account common.Address, block *big.Int) (*big.Int, error) {
	reader, ok := chain.(balanceReader)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	balance, err := reader.BalanceAt(ctx, account, block)
	if err != nil {
		return nil, fmt.Errorf("read the balance of %s: %w", account, err)
	}
	return balance, nil
}

func covers(account common.Address, balance, cost *big.Int) error {
	if balance.Cmp(cost) >= 0 {
		return nil
	}
	return fmt.Errorf("%w: account %s has %s ETH and needs %s ETH; send it more ETH", ErrInsufficientFunds, account,
		decimal(balance, 18), decimal(cost, 18))
}

// decimal formats an amount of wei in a unit with this many decimals: 9 for gwei, and 18 for ETH.
func decimal(wei *big.Int, decimals int) string {
	unit := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(decimals)), nil)
	text := new(big.Rat).SetFrac(wei, unit).FloatString(decimals)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

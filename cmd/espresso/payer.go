package main

import (
	"context"
	"errors"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// payer is a command's account on one chain. It sends single calls that a contract binding encodes.
type payer struct {
	chain   *ethclient.Client
	address common.Address
	sender  *poster.Sender // nil in a dry run
}

// encoder calls one method of a contract binding with opts. The binding then only encodes the call.
type encoder func(opts *bind.TransactOpts) (*types.Transaction, error)

// plannedCall is a call that has passed simulation.
type plannedCall struct {
	Name  string         `json:"name"`
	To    common.Address `json:"to"`
	Value *hexutil.Big   `json:"value"`
	Data  hexutil.Bytes  `json:"data"`
	Gas   uint64         `json:"gas"`
}

// newPayer returns the wallet's account on a chain. See newSenderFor for contracts.
func newPayer(c *cli.Context, chain *ethclient.Client, wallet enroll.Wallet, contracts string) (payer, error) {
	sender, err := newSenderFor(c, chain, wallet, contracts)
	return payer{chain: chain, address: wallet.Address, sender: sender}, err
}

// plan encodes and simulates a call. If an interrupted run has already sent the call with this name, plan returns that
// call instead.
func (p payer) plan(ctx context.Context, name string, encode encoder) (plannedCall, error) {
	return poster.Plan(ctx, p.sender, name, func() (plannedCall, error) {
		// With a nonce, a price and a gas limit, the binding makes no requests.
		tx, err := encode(&bind.TransactOpts{
			From:     p.address,
			Context:  ctx,
			Nonce:    common.Big0,
			GasPrice: common.Big0,
			GasLimit: 1,
			NoSend:   true,
			Signer:   func(_ common.Address, tx *types.Transaction) (*types.Transaction, error) { return tx, nil },
		})
		if err != nil {
			return plannedCall{}, revert.Explain(err)
		}
		if tx.Value().Sign() > 0 {
			if err := poster.CheckFunds(ctx, p.chain, p.address, []poster.Call{{Value: tx.Value()}}); err != nil {
				return plannedCall{}, err
			}
		}
		call := plannedCall{Name: name, To: *tx.To(), Value: (*hexutil.Big)(tx.Value()), Data: tx.Data()}
		call.Gas, err = p.chain.EstimateGas(ctx,
			ethereum.CallMsg{From: p.address, To: &call.To, Value: tx.Value(), Data: call.Data})
		return call, revert.Explain(err)
	})
}

// send executes a planned call at most once, and returns its receipt. onSend may be nil.
func (p payer) send(ctx context.Context, call plannedCall, onSend func(*types.Transaction)) (*types.Receipt, error) {
	receipts, err := p.sender.Send(ctx,
		poster.Call{ID: call.Name, To: &call.To, Value: call.Value.ToInt(), Data: call.Data, OnSend: onSend})
	if err != nil {
		return nil, err
	}
	return receipts[0], nil
}

// fail ends the command's action with an error that a second run could not fix, so that the next run starts anew.
func (p payer) fail(ctx context.Context, err error) error {
	return errors.Join(err, p.sender.Finish(ctx))
}

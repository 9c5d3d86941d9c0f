package txplan

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Account is a command's account on one chain.
type Account struct {
	Chain   *ethclient.Client
	Address common.Address
	Sender  *poster.Sender // nil in a dry run and in an export
	// Export is set if another wallet, such as a multisig, will send the transactions and pay for their gas.
	Export bool
	// Note receives progress messages and warnings. It may be nil.
	Note func(message string)
}

// Encoder calls one method of a contract binding with opts. The binding then only encodes the call.
type Encoder func(opts *bind.TransactOpts) (*types.Transaction, error)

// Call is one contract call of a plan.
type Call struct {
	// Name identifies the call in the transaction journal, from which an interrupted command resumes. A call without a
	// name is not remembered once it has been mined.
	Name  string         `json:"name"`
	To    common.Address `json:"to"`
	Value *hexutil.Big   `json:"value"`
	Data  hexutil.Bytes  `json:"data"`
	Gas   uint64         `json:"gas"`
	// Dependent is set if the call only succeeds after the earlier ones of its plan, so that it is not simulated.
	Dependent bool `json:"dependent,omitempty"`

	// Text describes the call to the user. It defaults to Name.
	Text string `json:"-"`
	// Receipt is set once Run has sent the call.
	Receipt *types.Receipt `json:"-"`
	// GasLimit is optional. Set it if other accounts' transactions can make the call much more expensive than Gas.
	GasLimit uint64 `json:"-"`
}

// Plan is like Simulate, but if an interrupted run has already sent the call with this name, it returns that call.
func (a Account) Plan(ctx context.Context, name string, encode Encoder) (Call, error) {
	return poster.Plan(ctx, a.Sender, name, func() (Call, error) {
		call, err := a.Simulate(ctx, encode)
		call.Name = name
		return call, err
	})
}

// Simulate encodes a call and estimates its gas. It returns an error if the call reverts or the account lacks its
// value.
func (a Account) Simulate(ctx context.Context, encode Encoder) (Call, error) {
	call, err := a.Encode(ctx, encode)
	if err == nil {
		err = a.estimate(ctx, &call)
	}
	return call, err
}

// Encode returns the call that encode makes, without simulating it.
func (a Account) Encode(ctx context.Context, encode Encoder) (Call, error) {
	// These values are set so that the contract binding only encodes the call, and makes no RPC requests.
	tx, err := encode(&bind.TransactOpts{
		From:     a.Address,
		Context:  ctx,
		Nonce:    common.Big0,
		GasPrice: common.Big0,
		GasLimit: 1,
		NoSend:   true,
		Signer:   func(_ common.Address, tx *types.Transaction) (*types.Transaction, error) { return tx, nil },
	})
	if err != nil {
		return Call{}, revert.Explain(err)
	}
	return Call{To: *tx.To(), Value: (*hexutil.Big)(tx.Value()), Data: tx.Data()}, nil
}

func (a Account) estimate(ctx context.Context, call *Call) (err error) {
	value := call.Value.ToInt()
	if value.Sign() > 0 {
		if err := poster.CheckFunds(ctx, a.Chain, a.Address, []poster.Call{{Value: value}}); err != nil {
			return err
		}
	}
	call.Gas, err = a.Chain.EstimateGas(ctx,
		ethereum.CallMsg{From: a.Address, To: &call.To, Value: value, Data: call.Data})
	return revert.Explain(err)
}

// Send executes a call at most once, and returns its receipt. onSend may be nil.
func (a Account) Send(ctx context.Context, call Call, onSend func(*types.Transaction)) (*types.Receipt, error) {
	receipts, err := a.Sender.Send(ctx, poster.Call{
		ID:     call.Name,
		To:     &call.To,
		Value:  call.Value.ToInt(),
		Data:   call.Data,
		Gas:    call.GasLimit,
		OnSend: onSend,
	})
	if err != nil {
		return nil, err
	}
	return receipts[0], nil
}

// Fail marks the command as finished in the transaction journal and returns err, so that the next run starts anew
// instead of resuming. Use it for errors that resuming could not fix.
func (a Account) Fail(ctx context.Context, err error) error {
	return errors.Join(err, a.Sender.Finish(ctx))
}

// Notef passes a formatted message to Note, if that is set.
func (a Account) Notef(format string, args ...any) {
	if a.Note != nil {
		a.Note(fmt.Sprintf(format, args...))
	}
}

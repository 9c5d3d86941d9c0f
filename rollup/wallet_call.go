package rollup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/state"
	"github.com/ethereum/go-ethereum/core/tracing"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/core/vm"
	"github.com/ethereum/go-ethereum/eth/gasestimator"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/holiman/uint256"

	"github.com/espresso-avs/espresso/internal/configfile"
)

// callArgs is the transaction in eth_call and eth_estimateGas.
type callArgs struct {
	From                 common.Address                   `json:"from"`
	To                   *common.Address                  `json:"to"`
	Gas                  hexutil.Uint64                   `json:"gas"`
	GasPrice             *hexutil.U256                    `json:"gasPrice"`
	MaxFeePerGas         *hexutil.U256                    `json:"maxFeePerGas"`
	MaxPriorityFeePerGas *hexutil.U256                    `json:"maxPriorityFeePerGas"`
	Value                *hexutil.U256                    `json:"value"`
	Data                 *hexutil.Bytes                   `json:"data"`
	Input                *hexutil.Bytes                   `json:"input"`
	AccessList           gethtypes.AccessList             `json:"accessList"`
	AuthorizationList    []gethtypes.SetCodeAuthorization `json:"authorizationList"`
}

func (a *callArgs) message(h *gethtypes.Header, gasCap uint64) *core.Message {
	zero := new(hexutil.U256)
	m := &core.Message{
		From:                  a.From,
		To:                    a.To,
		Value:                 (*uint256.Int)(cmp.Or(a.Value, zero)),
		GasLimit:              min(cmp.Or(uint64(a.Gas), gasCap), gasCap),
		GasFeeCap:             (*uint256.Int)(cmp.Or(a.GasPrice, a.MaxFeePerGas, zero)),
		GasTipCap:             (*uint256.Int)(cmp.Or(a.GasPrice, a.MaxPriorityFeePerGas, zero)),
		Data:                  *cmp.Or(a.Input, a.Data, new(hexutil.Bytes)),
		AccessList:            a.AccessList,
		SetCodeAuthorizations: a.AuthorizationList,
	}
	price, overflow := new(uint256.Int).AddOverflow(m.GasTipCap, uint256.MustFromBig(h.BaseFee))
	if m.GasPrice = price; overflow || price.Gt(m.GasFeeCap) {
		m.GasPrice = m.GasFeeCap
	}
	return m.SkipNonceCheck().SkipEOACheck().SkipGasLimitCapCheck()
}

// accountOverride replaces parts of an account for one call.
type accountOverride struct {
	Nonce     *hexutil.Uint64             `json:"nonce"`
	Code      *hexutil.Bytes              `json:"code"`
	Balance   *hexutil.U256               `json:"balance"`
	State     map[common.Hash]common.Hash `json:"state"`
	StateDiff map[common.Hash]common.Hash `json:"stateDiff"`
}

func (o *accountOverride) apply(db *state.StateDB, account common.Address) {
	if o.Nonce != nil {
		db.SetNonce(account, uint64(*o.Nonce), tracing.NonceChangeUnspecified)
	}
	if o.Code != nil {
		db.SetCode(account, *o.Code, tracing.CodeChangeUnspecified)
	}
	if o.Balance != nil {
		db.SetBalance(account, (*uint256.Int)(o.Balance), tracing.BalanceChangeUnspecified)
	}
	if o.State != nil {
		db.SetStorage(account, o.State)
	}
	for slot, value := range o.StateDiff {
		db.SetState(account, slot, value)
	}
}

// prepare returns a call and the open block's state for it.
func (w *walletAPI) prepare(call json.RawMessage,
	overrides *json.RawMessage) (*core.Message, *state.StateDB, *gethtypes.Header, error) {
	var args callArgs
	var accounts map[common.Address]accountOverride
	err := json.Unmarshal(call, &args)
	if err == nil && overrides != nil {
		err = configfile.StrictJSON(*overrides, &accounts)
	}
	if err != nil {
		return nil, nil, nil, &rpcError{code: -32602, text: "invalid argument: " + err.Error()}
	}
	db, h, err := w.s.latest()
	if err != nil {
		return nil, nil, nil, err
	}
	for account, override := range accounts {
		override.apply(db, account)
	}
	return args.message(h, w.limits.CallGas), db, h, nil
}

// Call is eth_call. go-ethereum executes a call with block overrides, after the barrier.
func (w *walletAPI) Call(ctx context.Context, call json.RawMessage, at *blockTag,
	overrides, blockOverrides *json.RawMessage) (any, error) {
	if !at.isOpen() || blockOverrides != nil {
		return w.delegate(ctx, "eth_call", call, at, overrides, blockOverrides)
	}
	message, db, h, err := w.prepare(call, overrides)
	if err != nil {
		return nil, err
	}
	chain := w.s.d.own()
	block := core.NewEVMBlockContext(h, chain, nil)
	if message.GasPrice.IsZero() {
		block.BaseFee = common.Big0 // as in go-ethereum, so that the base fee never exceeds the gas price
	}
	evm := vm.NewEVM(block, db, chain.Config(), vm.Config{NoBaseFee: true})
	ctx, cancel := context.WithTimeout(ctx, w.limits.CallTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, evm.Cancel)
	result, err := core.ApplyMessage(evm, message, nil)
	if !stop() {
		return nil, fmt.Errorf("execution aborted (timeout = %v)", w.limits.CallTimeout)
	}
	evm.Release()
	if err = cmp.Or(db.Error(), err); err != nil {
		return nil, err
	}
	return hexutil.Bytes(result.Return()), executionError(result.Err, result.Revert())
}

// EstimateGas is eth_estimateGas. Like Call, it leaves block overrides to go-ethereum.
func (w *walletAPI) EstimateGas(ctx context.Context, call json.RawMessage, at *blockTag,
	overrides, blockOverrides *json.RawMessage) (any, error) {
	if !at.isOpen() || blockOverrides != nil {
		return w.delegate(ctx, "eth_estimateGas", call, at, overrides, blockOverrides)
	}
	message, db, h, err := w.prepare(call, overrides)
	if err != nil {
		return nil, err
	}
	chain := w.s.d.own()
	options := &gasestimator.Options{Config: chain.Config(), Chain: chain, Header: h, State: db, ErrorRatio: 0.015}
	gas, revert, err := gasestimator.Estimate(ctx, message, options, w.limits.CallGas)
	return hexutil.Uint64(gas), executionError(err, revert)
}

// FillTransaction is eth_fillTransaction. It takes the nonce and the gas limit from the open block, and leaves the fees
// to go-ethereum. A wallet that uses it does not read the latest block, for which it would have to wait.
func (w *walletAPI) FillTransaction(ctx context.Context, call json.RawMessage) (any, error) {
	var args callArgs
	var fields map[string]any
	err := cmp.Or(json.Unmarshal(call, &args), json.Unmarshal(call, &fields))
	if err != nil || fields == nil {
		return w.delegate(ctx, "eth_fillTransaction", call) // go-ethereum describes the error
	}
	if fields["nonce"] == nil {
		fields["nonce"], err = w.GetTransactionCount(ctx, args.From, &blockTag{number: rpc.PendingBlockNumber})
	}
	if err == nil && fields["gas"] == nil {
		fields["gas"], err = w.EstimateGas(ctx, call, nil, nil, nil)
	}
	if err != nil {
		return nil, err
	}
	return w.delegate(ctx, "eth_fillTransaction", fields)
}

// executionError adds the revert data to an error, in the form that wallets decode.
func executionError(err error, revert []byte) error {
	if !errors.Is(err, vm.ErrExecutionReverted) {
		return err
	}
	text := vm.ErrExecutionReverted.Error()
	if reason, err := abi.UnpackRevert(revert); err == nil {
		text += ": " + reason
	}
	return &rpcError{code: 3, text: text, data: hexutil.Encode(revert)}
}

package rollup

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/state"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"
)

// flexibleUint is a number that JSON has either in decimal or as a hexadecimal string.
type flexibleUint uint64

// UnmarshalJSON accepts both forms.
func (n *flexibleUint) UnmarshalJSON(raw []byte) error {
	if raw[0] == '"' {
		return (*hexutil.Uint64)(n).UnmarshalJSON(raw)
	}
	return json.Unmarshal(raw, (*uint64)(n))
}

// blockTag is the block parameter of a request, in its original form.
type blockTag struct {
	raw    json.RawMessage
	number rpc.BlockNumber // 0 if the parameter is a hash
}

// UnmarshalJSON accepts what go-ethereum accepts.
func (t *blockTag) UnmarshalJSON(raw []byte) error {
	var parsed rpc.BlockNumberOrHash
	if err := parsed.UnmarshalJSON(raw); err != nil {
		return err
	}
	if t.raw = slices.Clone(raw); parsed.BlockNumber != nil {
		t.number = *parsed.BlockNumber
	}
	return nil
}

// MarshalJSON returns the original parameter.
func (t *blockTag) MarshalJSON() ([]byte, error) { return t.raw, nil }

// isOpen reports whether the parameter refers to a block that is not final. A missing parameter means latest.
func (t *blockTag) isOpen() bool {
	return t == nil || t.number == rpc.LatestBlockNumber || t.number == rpc.PendingBlockNumber
}

// delegate passes a request to the server that only knows final blocks. It returns nil for the result null.
func (w *walletAPI) delegate(ctx context.Context, method string, args ...any) (any, error) {
	var result json.RawMessage
	if err := w.final.CallContext(ctx, &result, method, args...); err != nil || string(result) == "null" {
		return nil, err
	}
	return result, nil
}

// read returns a value from the open block's state if at refers to it, and otherwise delegates the request.
func (w *walletAPI) read(ctx context.Context, at *blockTag, value func(*state.StateDB) any, method string,
	args ...any) (any, error) {
	if !at.isOpen() {
		return w.delegate(ctx, method, append(args, at)...)
	}
	db, _, err := w.s.latest()
	if err != nil {
		return nil, err
	}
	result := value(db)
	return result, db.Error()
}

// BlockNumber is eth_blockNumber. It counts the blocks of the receipts that the port has shown, and does not wait for
// them, because wallets call it together with eth_sendRawTransaction.
func (w *walletAPI) BlockNumber(ctx context.Context) hexutil.Uint64 {
	newest := w.barrier.newest()
	requestOf(ctx).saw(newest)
	return hexutil.Uint64(newest)
}

// GetBalance is eth_getBalance.
func (w *walletAPI) GetBalance(ctx context.Context, account common.Address, at *blockTag) (any, error) {
	return w.read(ctx, at, func(db *state.StateDB) any { return (*hexutil.Big)(db.GetBalance(account).ToBig()) },
		"eth_getBalance", account)
}

// GetCode is eth_getCode.
func (w *walletAPI) GetCode(ctx context.Context, account common.Address, at *blockTag) (any, error) {
	return w.read(ctx, at, func(db *state.StateDB) any { return hexutil.Bytes(db.GetCode(account)) },
		"eth_getCode", account)
}

// GetStorageAt is eth_getStorageAt.
func (w *walletAPI) GetStorageAt(ctx context.Context, account common.Address, slot string, at *blockTag) (any, error) {
	key, valid := new(big.Int).SetString("0"+trimHexPrefix(slot[:min(len(slot), 67)]), 16)
	if !valid || key.BitLen() > 256 || len(slot) > 66 {
		return nil, fmt.Errorf("the storage slot %.70q is not a hexadecimal number of at most 32 bytes", slot)
	}
	return w.read(ctx, at, func(db *state.StateDB) any { return db.GetState(account, common.BigToHash(key)) },
		"eth_getStorageAt", account, slot)
}

func trimHexPrefix(text string) string {
	if len(text) >= 2 && (text[:2] == "0x" || text[:2] == "0X") {
		return text[2:]
	}
	return text
}

// GetTransactionCount is eth_getTransactionCount. The pending nonce also counts the transactions in the pool.
func (w *walletAPI) GetTransactionCount(ctx context.Context, account common.Address, at *blockTag) (any, error) {
	return w.read(ctx, at, func(db *state.StateDB) any {
		nonce := db.GetNonce(account)
		if at == nil || at.number != rpc.PendingBlockNumber {
			return hexutil.Uint64(nonce)
		}
		for _, tx := range w.pooled(account, nonce) {
			if tx.Nonce() == nonce {
				nonce++
			}
		}
		return hexutil.Uint64(nonce)
	}, "eth_getTransactionCount", account)
}

// GetTransactionReceipt is eth_getTransactionReceipt. The block hash of a preconfirmed receipt is zero.
func (w *walletAPI) GetTransactionReceipt(ctx context.Context, hash common.Hash) (any, error) {
	p := w.barrier.show(ctx, 0, hash)
	if p == nil {
		return w.delegate(ctx, "eth_getTransactionReceipt", hash)
	}
	r, logs := p.receipt, make([]gethtypes.Log, len(p.receipt.Logs))
	for i, log := range r.Logs {
		logs[i] = *log
		logs[i].BlockHash = common.Hash{}
	}
	out := map[string]any{
		"transactionHash":   hash,
		"to":                p.tx.To(),
		"gasUsed":           hexutil.Uint64(r.GasUsed),
		"cumulativeGasUsed": hexutil.Uint64(r.CumulativeGasUsed),
		"logs":              logs,
		"logsBloom":         r.Bloom,
		"type":              hexutil.Uint(r.Type),
		"status":            hexutil.Uint(r.Status),
		"contractAddress":   nil,
	}
	if p.tx.To() == nil {
		out["contractAddress"] = r.ContractAddress
	}
	return out, w.describe(out, p, "effectiveGasPrice")
}

// GetTransactionByHash is eth_getTransactionByHash. The block hash of a preconfirmed transaction is zero.
func (w *walletAPI) GetTransactionByHash(ctx context.Context, hash common.Hash) (any, error) {
	p := w.barrier.show(ctx, 0, hash)
	if p == nil && w.isReplaced(hash) {
		return json.RawMessage("null"), nil
	}
	if p == nil {
		return w.delegate(ctx, "eth_getTransactionByHash", hash)
	}
	var out map[string]any
	raw, err := p.tx.MarshalJSON()
	if err == nil {
		err = json.Unmarshal(raw, &out)
	}
	if err != nil {
		return nil, fmt.Errorf("encode the transaction: %w", err)
	}
	for key, value := range out {
		if value == nil && key != "to" {
			delete(out, key)
		}
	}
	out["blockTimestamp"] = hexutil.Uint64(p.header.Time)
	return out, w.describe(out, p, "gasPrice")
}

// describe adds the fields that a preconfirmed transaction and its receipt have in common.
func (w *walletAPI) describe(out map[string]any, p *preconfirmedTx, priceKey string) error {
	from, err := gethtypes.Sender(w.signer, p.tx)
	if err != nil {
		return fmt.Errorf("recover the sender: %w", err)
	}
	price := p.tx.EffectiveGasTipValue(p.header.BaseFee)
	out["from"], out[priceKey] = from, (*hexutil.Big)(price.Add(price, p.header.BaseFee))
	out["blockHash"], out["blockNumber"] = common.Hash{}, (*hexutil.Big)(p.header.Number)
	out["transactionIndex"] = hexutil.Uint(p.receipt.TransactionIndex)
	return nil
}

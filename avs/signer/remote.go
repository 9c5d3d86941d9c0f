package signer

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"net/http"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

// remoteTimeout leaves a person the time to say yes on a device.
const remoteTimeout = 5 * time.Minute

// Remote asks the JSON-RPC method eth_signTransaction at url.
func Remote(url string, account common.Address) Func {
	return func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		raw, err := ask(ctx, url, account, tx)
		if err != nil {
			return nil, fmt.Errorf("ask the signer at %s: %w", ethrpc.Redact(url), err)
		}
		signed := new(types.Transaction)
		if err := signed.UnmarshalBinary(raw); err != nil {
			return nil, fmt.Errorf("read the signer's answer: %w", err)
		}
		return signed, check(tx, signed, chainID, account)
	}
}

func ask(ctx context.Context, url string, account common.Address, tx *types.Transaction) (hexutil.Bytes, error) {
	client, err := rpc.DialOptions(ctx, url, rpc.WithHTTPClient(&http.Client{Timeout: remoteTimeout}))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	var answer json.RawMessage
	if err := client.CallContext(ctx, &answer, "eth_signTransaction", map[string]any{
		"from": account, "to": tx.To(), "nonce": hexutil.Uint64(tx.Nonce()), "gas": hexutil.Uint64(tx.Gas()),
		"maxFeePerGas": (*hexutil.Big)(tx.GasFeeCap()), "maxPriorityFeePerGas": (*hexutil.Big)(tx.GasTipCap()),
		"value": (*hexutil.Big)(tx.Value()), "data": hexutil.Bytes(tx.Data()),
	}); err != nil {
		return nil, err
	}
	var raw hexutil.Bytes // web3signer answers with the transaction, Ethereum nodes with an object that has it
	if json.Unmarshal(answer, &raw) == nil {
		return raw, nil
	}
	var object struct {
		Raw hexutil.Bytes `json:"raw"`
	}
	return object.Raw, json.Unmarshal(answer, &object)
}

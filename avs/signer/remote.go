package signer

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
)

// remoteTimeout is long enough for a person to confirm the transaction on a hardware wallet.
const remoteTimeout = 5 * time.Minute

// Remote returns a signing function that calls the JSON-RPC method eth_signTransaction at url.
func Remote(url string, account common.Address) Func {
	return func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		raw, err := requestSignature(ctx, url, account, tx)
		if err != nil {
			return nil, fmt.Errorf("request a signature from %s: %w", httpx.Redact(url), err)
		}
		signed := new(types.Transaction)
		if err := signed.UnmarshalBinary(raw); err != nil {
			return nil, fmt.Errorf("read the signer's response: %w", err)
		}
		return signed, check(tx, signed, chainID, account)
	}
}

func requestSignature(ctx context.Context, url string, account common.Address, tx *types.Transaction) (hexutil.Bytes,
	error) {
	client, err := ethdial.RPC(ctx, url, remoteTimeout)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	var response json.RawMessage
	if err := client.CallContext(ctx, &response, "eth_signTransaction", map[string]any{
		"from": account, "to": tx.To(), "nonce": hexutil.Uint64(tx.Nonce()), "gas": hexutil.Uint64(tx.Gas()),
		"maxFeePerGas": (*hexutil.Big)(tx.GasFeeCap()), "maxPriorityFeePerGas": (*hexutil.Big)(tx.GasTipCap()),
		"value": (*hexutil.Big)(tx.Value()), "data": hexutil.Bytes(tx.Data()),
	}); err != nil {
		return nil, err
	}
	var raw hexutil.Bytes // Web3Signer returns the raw transaction, and Ethereum nodes wrap it in an object.
	if json.Unmarshal(response, &raw) == nil {
		return raw, nil
	}
	var object struct {
		Raw hexutil.Bytes `json:"raw"`
	}
	return object.Raw, json.Unmarshal(response, &object)
}

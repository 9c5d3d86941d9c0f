package signer

import (
	"crypto/ecdsa"
	"encoding/json"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
)

var chainID = big.NewInt(7)

func newKey(t *testing.T) (*ecdsa.PrivateKey, common.Address) {
	t.Helper()
	key, err := crypto.ToECDSA(common.BigToHash(big.NewInt(5)).Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return key, crypto.PubkeyToAddress(key.PublicKey)
}

func transaction() *types.Transaction {
	return types.NewTx(&types.DynamicFeeTx{ChainID: chainID, Nonce: 3, GasTipCap: big.NewInt(1),
		GasFeeCap: big.NewInt(9), Gas: 21_000, To: &common.Address{1}, Value: big.NewInt(32), Data: []byte{1, 2}})
}

// web3signer starts a fake remote signer. The callback builds the response to eth_signTransaction.
func web3signer(t *testing.T, response func(types.DynamicFeeTx) any) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct {
			ID     json.RawMessage
			Method string
			Params []struct {
				To                   common.Address
				Nonce, Gas           hexutil.Uint64
				MaxFeePerGas         hexutil.Big
				MaxPriorityFeePerGas hexutil.Big
				Value                hexutil.Big
				Data                 hexutil.Bytes
			}
		}
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil || request.Method != "eth_signTransaction" {
			t.Errorf("asked for %s: %v", request.Method, err)
		}
		p := request.Params[0]
		w.Header().Set("Content-Type", "application/json")
		result := response(types.DynamicFeeTx{ChainID: chainID, Nonce: uint64(p.Nonce), Gas: uint64(p.Gas),
			GasFeeCap: p.MaxFeePerGas.ToInt(), GasTipCap: p.MaxPriorityFeePerGas.ToInt(), To: &p.To,
			Value: p.Value.ToInt(), Data: p.Data})
		_ = json.NewEncoder(w).Encode(map[string]any{"jsonrpc": "2.0", "id": request.ID, "result": result})
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// A response is only accepted if it is the requested transaction, signed by the account.
func TestRemoteVerifiesResponse(t *testing.T) {
	key, account := newKey(t)
	sign := func(tx types.DynamicFeeTx, chain *big.Int) hexutil.Bytes {
		tx.ChainID = chain
		raw, err := types.MustSignNewTx(key, types.LatestSignerForChainID(chain), &tx).MarshalBinary()
		if err != nil {
			t.Error(err)
		}
		return raw
	}
	for name, c := range map[string]struct {
		account  common.Address
		response func(types.DynamicFeeTx) any
		want     string // Empty if signing succeeds.
	}{
		"web3signer": {account, func(tx types.DynamicFeeTx) any { return sign(tx, chainID) }, ""},
		"clef": {account, func(tx types.DynamicFeeTx) any {
			return map[string]any{"raw": sign(tx, chainID)}
		}, ""},
		"another value": {account, func(tx types.DynamicFeeTx) any {
			tx.Value = new(big.Int)
			return sign(tx, chainID)
		}, "different transaction"},
		"another chain": {account, func(tx types.DynamicFeeTx) any { return sign(tx, big.NewInt(1)) }, "chain ID"},
		"another account": {common.Address{9}, func(tx types.DynamicFeeTx) any {
			return sign(tx, chainID)
		}, "signed as"},
		"nothing": {account, func(types.DynamicFeeTx) any { return nil }, "read the signer's response"},
	} {
		signed, err := Remote(web3signer(t, c.response), c.account)(t.Context(), chainID, transaction())
		if c.want != "" {
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: got %v, want %q", name, err, c.want)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if from, err := types.Sender(types.LatestSignerForChainID(chainID), signed); err != nil || from != account {
			t.Errorf("%s: signed by %s, %v", name, from, err)
		}
	}
}

package main

import (
	"encoding/json"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// web3signer starts a mock web3signer that signs every request with the key in a keystore.
func (s *shell) web3signer(file string, chainID uint64) (url string, account common.Address) {
	s.t.Helper()
	key, err := keystore.LoadECDSA(s.path(file), mustPassword(s.t))
	if err != nil {
		s.t.Fatal(err)
	}
	wallet := enroll.FromKey(key)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct {
			ID     json.RawMessage
			Params []struct {
				To                                 common.Address
				Nonce, Gas                         hexutil.Uint64
				MaxFeePerGas, MaxPriorityFeePerGas hexutil.Big
				Data                               hexutil.Bytes
			}
		}
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil || len(request.Params) != 1 {
			s.t.Errorf("asked for %+v: %v", request, err)
			return
		}
		p, id := request.Params[0], new(big.Int).SetUint64(chainID)
		tx, err := wallet.Sign(r.Context(), id, types.NewTx(&types.DynamicFeeTx{ChainID: id, Nonce: uint64(p.Nonce),
			Gas: uint64(p.Gas), GasFeeCap: p.MaxFeePerGas.ToInt(), GasTipCap: p.MaxPriorityFeePerGas.ToInt(), To: &p.To,
			Data: p.Data}))
		if err != nil {
			s.t.Error(err)
			return
		}
		raw, err := tx.MarshalBinary()
		if err != nil {
			s.t.Error(err)
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]any{"jsonrpc": "2.0", "id": request.ID, "result": hexutil.Bytes(raw)})
	}))
	s.t.Cleanup(server.Close)
	return server.URL, wallet.Address
}

// An operator whose Ethereum key is in web3signer registers, checks its status and withdraws part of its stake.
func TestOperatorCommandsSignWithWeb3Signer(t *testing.T) {
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	l1 := s.chainFor("eth.json")
	url, account := s.web3signer("eth.json", l1.ChainID())
	on := " --rpc " + l1.HTTP() + " --deployment @deployment.json"
	by := on + " --broadcast --web3signer " + url + " --account " + account.Hex()
	s.must("operator register" + by + " --bls-keystore @bls.json --bls-password-file @password --socket " +
		"127.0.0.1:9470 --deposit 10")
	s.must("operator withdrawal queue --amount 4" + by)
	s.refused("operator withdrawal queue --amount 7"+by, "can withdraw 6 STAKE at most")
	s.refused("operator withdrawal queue --all"+by+" --strategy 0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0",
		"pod withdraw")

	who := on + " --operator " + account.Hex()
	for command, want := range map[string]string{
		"operator withdrawal status": "4 STAKE",
		"operator allocations":       "(100.00 %) in strategy",
		"operator rewards show":      "has published no rewards",
		"operator admin list":        account.Hex() + " admin",
		"operator appointee list":    "no account has any of the rights",
	} {
		if text := s.must(command + who); !strings.Contains(text, want) {
			t.Errorf("%s printed %s", command, text)
		}
	}
}

//go:build unix

package servicetest

import (
	"crypto/ecdsa"
	"math/big"
	"net/http"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/signer/kmstest"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const keystorePassword = "a password for tests"

// account is a funded Ethereum account with a keystore.
type account struct {
	devl1.Account
	keystore, passwordFile string
}

func (w *workspace) saveAccount(a devl1.Account) *account {
	out := &account{Account: a, keystore: w.newPath(), passwordFile: w.write([]byte(keystorePassword))}
	must(w.t, keystore.CreateECDSA(out.keystore, a.Key, w.password(), keystore.Light))
	return out
}

func (w *workspace) password() keystore.Password {
	password, err := keystore.NewPassword(keystorePassword)
	must(w.t, err)
	return password
}

func (a *account) keyFiles() object {
	return object{"keystore": a.keystore, "password_file": a.passwordFile}
}

// sending appends the flags that make a command send from the account.
func (a *account) sending(args ...string) []string {
	return append(args, "--broadcast", "--ecdsa-keystore", a.keystore, "--ecdsa-password-file", a.passwordFile)
}

// accountSettings returns the account section of a configuration file, with the dependency under test.
func (r *trial) accountSettings() object {
	a := r.lane.account
	key := a.keyFiles()
	switch r.dependency.name {
	case web3signer.name:
		key = object{"web3signer": r.fronts[0].url, "address": a.Address}
	case kms.name:
		key = object{"kms_key": kmstest.Alias}
	}
	return with(key, object{"private_relay": r.url(privateRelay.name), "max_cost_gwei": 1_000_000_000})
}

// sending appends the flags of a service that has no configuration file, with the dependency under test.
func (r *trial) sending(args ...string) []string {
	args = append(args, "--listen", r.listen, "--journal-dir", r.path("journal"))
	switch r.dependency.name {
	case web3signer.name:
		return append(args, "--broadcast", "--web3signer", r.fronts[0].url, "--account", r.lane.account.Address.Hex())
	case kms.name:
		return append(args, "--broadcast", "--kms-key", kmstest.Alias)
	}
	return r.lane.account.sending(args...)
}

func connectKMS(r *trial, f *front) {
	f.withoutPassword()
	f.http = func(state) http.Handler { return kmstest.Handler(r.t, r.lane.account.Key) }
	r.env = append(r.env, "AWS_ENDPOINT_URL="+f.url, "AWS_EC2_METADATA_DISABLED=true", "AWS_REGION=eu-west-1",
		"AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY="+secret)
}

func connectWeb3Signer(r *trial, f *front) {
	f.http = func(s state) http.Handler {
		signer := mockSigner{r.lane.account.Key, big.NewInt(devl1.DefaultChainID)}
		if s == foreign {
			signer.chainID = big.NewInt(foreignChainID)
		}
		server := rpc.NewServer()
		must(r.t, server.RegisterName("eth", signer))
		return server
	}
}

// mockSigner serves the methods of Web3Signer, which signs for the chain in its own configuration.
type mockSigner struct {
	key     *ecdsa.PrivateKey
	chainID *big.Int
}

func (s mockSigner) Accounts() []common.Address {
	return []common.Address{crypto.PubkeyToAddress(s.key.PublicKey)}
}

func (s mockSigner) SignTransaction(args struct {
	To                                        *common.Address
	Nonce, Gas                                hexutil.Uint64
	MaxFeePerGas, MaxPriorityFeePerGas, Value hexutil.Big
	Data                                      hexutil.Bytes
}) (hexutil.Bytes, error) {
	return gethtypes.MustSignNewTx(s.key, gethtypes.LatestSignerForChainID(s.chainID), &gethtypes.DynamicFeeTx{
		ChainID:   s.chainID,
		To:        args.To,
		Nonce:     uint64(args.Nonce),
		Gas:       uint64(args.Gas),
		GasFeeCap: args.MaxFeePerGas.ToInt(),
		GasTipCap: args.MaxPriorityFeePerGas.ToInt(),
		Value:     args.Value.ToInt(),
		Data:      args.Data,
	}).MarshalBinary()
}

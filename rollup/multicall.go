package rollup

import (
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/core/vm/runtime"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
)

// multicallAddress is where wallets and libraries expect Multicall3 on every chain.
var multicallAddress = common.HexToAddress("0xcA11bde05977b3631167028862bE2a173976CA11")

// multicallAccount returns the deployed Multicall3 contract.
func multicallAccount() (gethtypes.Account, error) {
	code, _, _, err := runtime.Create(common.FromHex(bindings.Multicall3MetaData.Bin),
		&runtime.Config{ChainConfig: evmnode.OsakaRules(1)})
	if err != nil {
		return gethtypes.Account{}, fmt.Errorf("run the constructor of Multicall3: %w", err)
	}
	return gethtypes.Account{Nonce: 1, Code: code, Balance: new(big.Int)}, nil
}

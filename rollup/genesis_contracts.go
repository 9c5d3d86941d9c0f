package rollup

import (
	"math/big"

	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/rollup/derive"
)

// systemContracts returns the contracts that a new genesis contains.
func systemContracts(terms *Terms) (gethtypes.GenesisAlloc, error) {
	outbox, err := outboxCode()
	if err != nil {
		return nil, err
	}
	alloc := core.SystemContractAllocs() // Ethereum's system contracts, which every block since Prague calls
	alloc[OutboxAddress] = gethtypes.Account{Code: outbox, Balance: new(big.Int), Storage: terms.outboxStorage()}
	if terms.Version >= derive.Version2 { // NewGenesis must keep returning the same version 1 genesis
		if alloc[multicallAddress], err = multicallAccount(); err != nil {
			return nil, err
		}
	}
	return alloc, nil
}

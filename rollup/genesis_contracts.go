package rollup

import (
	"math/big"

	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
)

// systemContracts returns the contracts that a new genesis contains.
func systemContracts(terms *Terms) (gethtypes.GenesisAlloc, error) {
	outbox, err := outboxCode()
	if err != nil {
		return nil, err
	}
	alloc := core.SystemContractAllocs() // every block since Prague calls them
	alloc[OutboxAddress] = gethtypes.Account{Code: outbox, Balance: new(big.Int), Storage: terms.outboxStorage()}
	return alloc, nil
}

package enroll

import (
	"context"
	"errors"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// metadataSearchDepth is the number of blocks that are searched for an operator's metadata URI, which is two weeks.
const metadataSearchDepth = 10 * ethlogs.MaxRange

// lastMetadataURI returns the metadata URI that the operator set within metadataSearchDepth blocks, or "" if it set
// none.
func (o *Operator) lastMetadataURI(ctx context.Context, head uint64) (uri string, err error) {
	events, err := DelegationManager.NewDelegationManagerFilterer(o.cfg.Deployment.DelegationManager, o.chain)
	if err != nil {
		return "", err
	}
	err = ethlogs.SearchBackwards(ctx, o.chain, head, metadataSearchDepth, func(from, to uint64) (bool, error) {
		it, err := events.FilterOperatorMetadataURIUpdated(&bind.FilterOpts{Context: ctx, Start: from, End: &to},
			[]common.Address{o.cfg.operator()})
		if err != nil {
			return false, err
		}
		for it.Next() {
			uri = it.Event.MetadataURI
		}
		return uri != "", errors.Join(it.Error(), it.Close())
	})
	return uri, err
}

// Package trade plans the transactions of the marketplace's sellers, buyers, proposers and users, and reads its status.
// Each Action holds the parameters of one `espresso marketplace` command.
package trade

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Session is a connection to the marketplace of a verified deployment.
type Session struct {
	Chain    *ethclient.Client
	Contract *marketplace.Contract

	head *gethtypes.Header // The latest L1 block when the command started to plan.
	on   txplan.Account    // The account for which Run plans.
}

// Open connects to the marketplace at an address. It returns an error if that belongs to a different deployment.
func Open(ctx context.Context, chain *ethclient.Client, d *deploy.Deployment, at common.Address) (*Session, error) {
	contract, err := marketplace.Open(ctx, chain, d.ChainID, at)
	if err != nil {
		return nil, err
	}
	if contract.AVS != d.EspressoAVS {
		return nil, fmt.Errorf("the marketplace %s belongs to the AVS %s, but the deployment file has %s", at,
			contract.AVS, d.EspressoAVS)
	}
	return &Session{Chain: chain, Contract: contract}, nil
}

func (s *Session) readHead(ctx context.Context) (err error) {
	if s.head, err = s.Chain.HeaderByNumber(ctx, nil); err != nil {
		return fmt.Errorf("read Ethereum's latest block: %w", err)
	}
	return nil
}

// openPeriod returns the period for which the contract accepts bids.
func (s *Session) openPeriod() uint32 { return s.Contract.OpenAt(s.head.Time) }

// group returns the group with this number, or an error if it does not exist.
func (s *Session) group(ctx context.Context, id uint32) (marketplace.Group, error) {
	g, err := s.Contract.Group(ctx, nil, id)
	if err == nil && len(g.Sellers) == 0 {
		err = fmt.Errorf("group %d does not exist: create it with `espresso marketplace group`", id)
	}
	return g, err
}

func inUTC(timestamp uint64) string {
	return time.Unix(int64(timestamp), 0).UTC().Format(time.DateTime) + " UTC"
}

func joinAddresses(addresses []common.Address) string {
	texts := make([]string, len(addresses))
	for i, a := range addresses {
		texts[i] = a.Hex()
	}
	return strings.Join(texts, ", ")
}

func valueOr[T any](value *T, otherwise T) T {
	if value == nil {
		return otherwise
	}
	return *value
}

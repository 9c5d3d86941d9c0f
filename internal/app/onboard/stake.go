package onboard

import (
	"context"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// AcceptedStake lists the kinds of stake that count in either of the network's operator sets.
type AcceptedStake struct {
	NativeETH bool     `json:"native_eth"`
	Tokens    []string `json:"tokens"` // Their symbols.
}

func (n *network) acceptedStake(ctx context.Context) AcceptedStake {
	stake, all := AcceptedStake{Tokens: []string{}}, n.strategiesWithWeight(ctx)
	for i, strategy := range all {
		switch {
		case strategy == deploy.NativeETH:
			stake.NativeETH = true
		case !slices.Contains(all[:i], strategy):
			stake.Tokens = append(stake.Tokens, n.tokenName(ctx, strategy))
		}
	}
	return stake
}

// strategiesWithWeight returns the strategies of the deployment file, without those that are known to be retired.
func (n *network) strategiesWithWeight(ctx context.Context) (all []common.Address) {
	avs, bindErr := bindings.NewEspressoAVSCaller(n.deployment.EspressoAVS, n.client)
	for set, strategies := range [][]common.Address{n.deployment.Strategies, n.deployment.Redistributing} {
		for _, strategy := range strategies {
			retired := false
			if bindErr == nil { // The list is only a hint, and registration checks the strategy again.
				retired, _ = position.IsRetired(&bind.CallOpts{Context: ctx}, avs, uint32(set), strategy)
			}
			if !retired {
				all = append(all, strategy)
			}
		}
	}
	return all
}

// tokenName returns the symbol of a strategy's token. If that cannot be read, it names the strategy instead.
func (n *network) tokenName(ctx context.Context, at common.Address) string {
	var token common.Address
	var unit enroll.Unit
	strategy, err := StrategyBase.NewStrategyBaseCaller(at, n.client)
	if err == nil {
		token, err = strategy.UnderlyingToken(&bind.CallOpts{Context: ctx})
	}
	if err == nil {
		unit, err = enroll.TokenUnit(ctx, n.client, token)
	}
	if err != nil || unit.Symbol == "" || strings.HasPrefix(unit.Symbol, "of ") { // For example, "of token 0x…".
		return "the token of strategy " + at.Hex()
	}
	return unit.Symbol
}

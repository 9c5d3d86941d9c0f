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
)

// AcceptedStake lists the kinds of stake that count in either of the network's operator sets.
type AcceptedStake struct {
	NativeETH bool     `json:"native_eth"`
	Tokens    []string `json:"tokens"` // Their symbols.
}

func (n *network) acceptedStake(ctx context.Context) AcceptedStake {
	stake, all := AcceptedStake{Tokens: []string{}}, slices.Concat(n.deployment.Strategies, n.deployment.Redistributing)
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

package fees

import (
	"cmp"
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/eth/fundgas"
)

// Terms holds changes to the terms of a checkpoint fund. A nil field leaves its term unchanged.
type Terms struct {
	IntervalSeconds *uint32
	// Operators sets both gas terms for a committee of this size. ExtraGas and MaxGas override the result.
	Operators           *uint64
	ExtraGas, MaxGas    *uint32
	MaxGasPrice, MaxTip *uint64
}

func (c Terms) applyTo(t bindings.CheckpointFundTerms) bindings.CheckpointFundTerms {
	if c.Operators != nil {
		t.ExtraGas, t.MaxGas = fundgas.For(*c.Operators)
	}
	t.Interval = *cmp.Or(c.IntervalSeconds, &t.Interval)
	t.ExtraGas = *cmp.Or(c.ExtraGas, &t.ExtraGas)
	t.MaxGas = *cmp.Or(c.MaxGas, &t.MaxGas)
	t.MaxGasPrice = *cmp.Or(c.MaxGasPrice, &t.MaxGasPrice)
	t.MaxTip = *cmp.Or(c.MaxTip, &t.MaxTip)
	return t
}

// NewFund describes a checkpoint fund to deploy. It has an AVS on Ethereum, and a LightClient on a second chain.
type NewFund struct {
	AVS, LightClient common.Address
	Owner            common.Address
	// Terms without gas terms get ones that fit the AVS's operators, or a small committee on a second chain.
	Terms Terms
}

// Deploy runs the plan that creates the fund. Its only step has the fund's address.
func (n NewFund) Deploy(ctx context.Context, on txplan.Account) ([]deploy.Step, error) {
	return on.RunSteps(ctx, func() ([]deploy.Step, error) {
		operators, err := n.countOperators(ctx, on.Chain)
		if err != nil {
			return nil, err
		}
		n.Terms.Operators = cmp.Or(n.Terms.Operators, &operators)
		terms := n.Terms.applyTo(bindings.CheckpointFundTerms{})
		on.Notef("The fund pays the light client's gas plus %d, and at most %d gas for one checkpoint.", terms.ExtraGas,
			terms.MaxGas)
		return deploy.Standalone(ctx, on.Chain, on.Address, "CheckpointFund", bindings.CheckpointFundMetaData, n.AVS,
			n.LightClient, terms, n.Owner)
	})
}

func (n NewFund) countOperators(ctx context.Context, chain bind.ContractCaller) (uint64, error) {
	if n.AVS == (common.Address{}) {
		return 0, nil
	}
	contract, err := bindings.NewEspressoAVSCaller(n.AVS, chain)
	if err != nil {
		return 0, err
	}
	count, err := contract.Memberships(&bind.CallOpts{Context: ctx})
	if err != nil {
		return 0, fmt.Errorf("read the number of operators from EspressoAVS: %w", err)
	}
	return count.Joins - count.Leaves, nil
}

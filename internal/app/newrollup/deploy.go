package newrollup

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/rollup"
)

// Created is a rollup whose contract has been deployed.
type Created struct {
	Chain
	Contract common.Address  `json:"contract"`
	Tx       common.Hash     `json:"tx"`
	L1Block  uint64          `json:"l1_block"`
	Genesis  *rollup.Genesis `json:"-"`
}

// Simulate checks that every attester has stake, and that the account can deploy the contracts and pay for them. It
// sets p.Gas.
func (p *Plan) Simulate(ctx context.Context, l1 *ethclient.Client, from common.Address) error {
	if err := p.checkStake(ctx, l1); err != nil {
		return err
	}
	calls, err := p.calls()
	if err != nil {
		return err
	}
	// Check the balance first, because an Ethereum node rejects a gas estimate with an unhelpful error if the account
	// cannot pay the transaction's value.
	if p.Backing.Sign() > 0 {
		if err := poster.CheckFunds(ctx, l1, from, calls); err != nil {
			return err
		}
	}
	p.Gas = 0
	for i := range calls {
		message := ethereum.CallMsg{From: from, Data: calls[i].Data, Value: calls[i].Value}
		if calls[i].Gas, err = l1.EstimateGas(ctx, message); err != nil {
			return fmt.Errorf("simulate the deployment for chain %d: %w", p.Chains[i].ID, revert.Explain(err))
		}
		p.Gas += calls[i].Gas
	}
	return poster.CheckFunds(ctx, l1, from, calls)
}

func (p *Plan) checkStake(ctx context.Context, l1 *ethclient.Client) error {
	avs, err := bindings.NewEspressoAVSCaller(p.Network.AVS, l1)
	if err != nil {
		return err
	}
	weights, err := avs.Weights(&bind.CallOpts{Context: ctx}, p.Attesters)
	if err != nil {
		return fmt.Errorf("read the attesters' stake: %w", err)
	}
	var errs configfile.Faults
	for i, weight := range weights[:min(len(weights), len(p.Attesters))] {
		errs.Check(weight > 0, "--attester %s has no stake in the AVS; an attester must be a registered operator",
			p.Attesters[i])
	}
	return errs.Err()
}

// Deploy deploys the contract of each chain, and returns the rollups with their genesis. If the sender has a journal,
// a second call after an interruption only sends the transactions that are still missing.
func (p *Plan) Deploy(ctx context.Context, sender *poster.Sender) ([]Created, error) {
	calls, err := p.calls()
	if err != nil {
		return nil, err
	}
	receipts, err := sender.Send(ctx, calls...)
	if err != nil {
		return nil, fmt.Errorf("deploy the bridge contract: %w", err)
	}
	contracts := make([]common.Address, len(receipts))
	for i, receipt := range receipts {
		contracts[i] = receipt.ContractAddress
	}
	genesis, err := p.buildGenesis(contracts)
	if err != nil {
		return nil, err
	}
	created := make([]Created, len(receipts))
	for i, receipt := range receipts {
		created[i] = Created{
			Chain:    p.Chains[i],
			Contract: contracts[i],
			Tx:       receipt.TxHash,
			L1Block:  receipt.BlockNumber.Uint64(),
			Genesis:  genesis[i],
		}
	}
	return created, nil
}

// calls returns the transaction that creates each chain's RollupBridge.
func (p *Plan) calls() ([]poster.Call, error) {
	contract, err := bindings.RollupBridgeMetaData.GetAbi()
	if err != nil {
		return nil, err
	}
	calls := make([]poster.Call, len(p.Chains))
	for i, c := range p.Chains {
		args, err := contract.Pack("", p.Network.AVS, p.Network.Permissions, bindings.RollupBridgeSettings{
			ChainId:          c.ID,
			Attesters:        p.Attesters,
			Guardian:         p.Guardian,
			ExitDelay:        uint32(p.Delays.Exit.Blocks),
			StallDelay:       uint32(p.Delays.Stall.Blocks),
			ReplacementDelay: uint32(p.Delays.Replacement.Blocks),
		})
		if err != nil {
			return nil, fmt.Errorf("encode the contract's parameters: %w", err)
		}
		calls[i] = poster.Call{
			ID:    fmt.Sprint("deploy the bridge of chain ", c.ID),
			Data:  append(common.FromHex(bindings.RollupBridgeMetaData.Bin), args...),
			Value: p.Backing,
		}
	}
	return calls, nil
}

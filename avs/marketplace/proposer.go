package marketplace

import (
	"context"
	"fmt"
	"math/big"
	"regexp"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Schedule is a beacon state that names the proposers of the upcoming Ethereum slots.
type Schedule struct {
	Timestamp uint64 // The timestamp of the execution block that contains the root of Header.
	Header    beaconchain.Header
	State     *beaconchain.State
}

// ReadSchedule downloads the beacon state that an execution block refers to, and verifies it against that block.
func ReadSchedule(ctx context.Context, node *beaconchain.Node, block *gethtypes.Header) (*Schedule, error) {
	if block.ParentBeaconRoot == nil {
		return nil, fmt.Errorf("block %v has no beacon block root", block.Number)
	}
	h, state, err := node.Block(ctx, beaconchain.Root(*block.ParentBeaconRoot))
	if err != nil {
		return nil, err
	}
	return &Schedule{Timestamp: block.Time, Header: h, State: state}, nil
}

// Prove returns the proof of a slot's proposer. pod states whether its withdrawal address is an EigenPod whose owner
// appointed the agent.
func (s *Schedule) Prove(slot uint64, pod bool) (bindings.LookaheadProof, error) {
	p, err := s.State.ProveProposer(s.Header, slot)
	if err != nil {
		return bindings.LookaheadProof{}, err
	}
	return bindings.LookaheadProof{
		Timestamp:       s.Timestamp,
		StateSlot:       s.Header.Slot,
		Header:          p.Header,
		Progressive:     p.Progressive,
		Proposers:       p.Proposers,
		ProposersPath:   p.ProposersPath,
		Credentials:     p.Credentials,
		CredentialsPath: p.CredentialsPath,
		Pod:             pod,
	}, nil
}

// ActsFor reports whether an account is the agent of the validators with these withdrawal credentials. pod is true if
// they name an EigenPod, and the pod's owner appointed the agent.
func (c *Contract) ActsFor(ctx context.Context, agent common.Address, credentials beaconchain.Root) (acts, pod bool,
	err error) {
	owner := common.BytesToAddress(credentials[:])
	if !beaconchain.WithdrawsTo(credentials, owner) {
		return false, false, nil
	}
	appointed, err := c.Agent(ctx, owner)
	if err != nil || appointed == agent {
		return err == nil, false, err
	}
	if owner, err = c.podOwner(ctx, owner); err != nil || owner == (common.Address{}) {
		return false, false, err
	}
	appointed, err = c.Agent(ctx, owner)
	return err == nil && appointed == agent, true, err
}

// executionFailure matches the errors of a call that the endpoint ran, but that failed in the EVM.
var executionFailure = regexp.MustCompile(
	`(?i)revert|invalid (opcode|jump|instruction)|out of gas|stack (underflow|limit)|vm (execution )?error`)

// podOwner returns the owner of an EigenPod, or zero if the address is not one. Most withdrawal addresses are not.
func (c *Contract) podOwner(ctx context.Context, pod common.Address) (common.Address, error) {
	call := ethereum.CallMsg{To: &pod, Data: crypto.Keccak256([]byte("podOwner()"))[:4]}
	result, err := c.backend.CallContract(ctx, call, nil)
	if err != nil && !executionFailure.MatchString(err.Error()) {
		return common.Address{}, fmt.Errorf("check whether %s is an EigenPod: %w", pod, err)
	}
	var owner common.Address
	if err == nil && len(result) == common.HashLength {
		owner.SetBytes(result)
	}
	return owner, nil
}

// Agent returns the account that a withdrawal address or an EigenPod's owner has appointed, or zero.
func (c *Contract) Agent(ctx context.Context, owner common.Address) (common.Address, error) {
	lookahead, err := bindings.NewLookaheadCaller(c.Lookahead, c.backend)
	if err != nil {
		return common.Address{}, fmt.Errorf("bind the Lookahead contract: %w", err)
	}
	agent, err := lookahead.Agents(callOpts(ctx, nil), owner)
	return agent, failed("a validator's agent", err)
}

// Appoint encodes the appointment of an agent for the sender's validators. The zero address revokes it.
func (c *Contract) Appoint(agent common.Address) (poster.Call, error) {
	contract, err := bindings.LookaheadMetaData.GetAbi()
	if err != nil {
		return poster.Call{}, fmt.Errorf("read the ABI of the Lookahead contract: %w", err)
	}
	data, err := contract.Pack("appoint", agent)
	return poster.Call{To: &c.Lookahead, Data: data}, err
}

// Take encodes the purchase of a round by the agent of the proposer of Ethereum slot round+1. url is the endpoint of
// the agent's preconfer.
func (c *Contract) Take(right, round uint64, url string, proof bindings.LookaheadProof,
	price *big.Int) (poster.Call, error) {
	return c.call(price, "take", right, round, url, proof)
}

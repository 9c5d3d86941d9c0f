package bridge

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/rollup"
)

var (
	errFixedAttesters = errors.New("this rollup uses the Rollup contract, whose attesters cannot be replaced; see " +
		"\"Moving from the Rollup contract\" in docs/running/upgrading.md")
	errNoQuorum = errors.New("the attesters no longer have enough stake to accept a state root, so the bridge " +
		"cannot pay withdrawals; run `espresso rollup attesters show` for details")
)

// Contract is a rollup's contract on Ethereum.
type Contract struct {
	address common.Address
	l1      *ethclient.Client
	shared  *bindings.Rollup       // bindings that work with both Rollup and RollupBridge
	current *bindings.RollupBridge // nil for the older contract, which is named Rollup
	// fixedWeights is false for the contracts of release 0.4.0 and earlier, whose weights follow the attesters' stake.
	fixedWeights bool
}

// OpenContract detects whether the contract at an address is a Rollup or a RollupBridge, and opens it.
func OpenContract(ctx context.Context, l1 *ethclient.Client, address common.Address) (*Contract, error) {
	c := &Contract{address: address, l1: l1}
	var err error
	if c.shared, err = bindings.NewRollup(address, l1); err != nil {
		return nil, err
	}
	if found, err := isRollupContract(ctx, l1, address); err != nil {
		return nil, err
	} else if !found {
		return nil, fmt.Errorf("there is no rollup contract at %s on this chain", address)
	}
	current, err := bindings.NewRollupBridge(address, l1)
	if err != nil {
		return nil, err
	}
	switch _, err := current.BRIDGEID(at(ctx)); {
	case err == nil:
		c.current = current
	case !poster.Reverts(err):
		return nil, fmt.Errorf("read the rollup's contract %s: %w", address, err)
	}
	if c.fixedWeights, err = current.FIXEDWEIGHTS(at(ctx)); err != nil && !poster.Reverts(err) {
		return nil, fmt.Errorf("read the rollup's contract %s: %w", address, err)
	}
	return c, nil
}

// isRollupContract reports whether the account at an address returns an outbox, as both rollup contracts do. It returns
// an error only if Ethereum could not be asked.
func isRollupContract(ctx context.Context, l1 ethereum.ContractCaller, address common.Address) (bool, error) {
	selector := crypto.Keccak256([]byte("OUTBOX()"))[:4]
	result, err := l1.CallContract(ctx, ethereum.CallMsg{To: &address, Data: selector}, nil)
	if err != nil && !poster.Reverts(err) {
		return false, fmt.Errorf("check whether %s is a rollup's contract: %w", address, err)
	}
	return len(result) == common.HashLength, nil
}

// OpenContractOf opens the contract that a rollup node names. It returns an error if that contract was deployed for a
// different rollup.
func OpenContractOf(ctx context.Context, b *rollup.Bridge) (*Contract, error) {
	c, err := OpenContract(ctx, b.L1, b.Status.Contract)
	if err != nil || c.current == nil {
		return c, err
	}
	id, err := c.current.CHAINID(at(ctx))
	if err != nil {
		return nil, fmt.Errorf("read the contract's chain id: %w", err)
	}
	if id != b.Status.ChainID {
		return nil, fmt.Errorf("the contract %s belongs to rollup %d, but the node runs rollup %d: check the node's "+
			"genesis file", c.address, id, b.Status.ChainID)
	}
	return c, nil
}

// ChainIDOf returns the chain id of the first endpoint that responds.
func ChainIDOf(ctx context.Context, urls []string) (uint64, error) {
	name := func(url string) string { return "read the chain id from " + httpx.Redact(url) }
	return failover.First(ctx, failover.Of(failover.Options{}, urls, name), chainIDOf)
}

func chainIDOf(ctx context.Context, url string) (uint64, error) {
	endpoint, err := ethrpc.New(url, ethrpc.Options{})
	if err != nil {
		return 0, err
	}
	client := ethclient.NewClient(endpoint.RPC())
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return asUint64(client.ChainID(ctx))
}

// at returns the options for a call at the newest block.
func at(ctx context.Context) *bind.CallOpts { return &bind.CallOpts{Context: ctx} }

// weights returns the attesters with their voting weights, and the total weight against which a quorum is measured.
func (c *Contract) weights(ctx context.Context) (attesters []AttesterStatus, total *big.Int, err error) {
	if c.current == nil {
		return c.uncappedWeights(ctx)
	}
	all, err := c.current.AttesterWeights(at(ctx))
	if err != nil {
		return nil, nil, err
	}
	for i, address := range all.Operators {
		attesters = append(attesters, AttesterStatus{Address: address, Weight: all.Weights[i], Cap: all.Limits[i]})
	}
	total, err = c.current.TotalWeight(at(ctx))
	return attesters, total, err
}

// uncappedWeights implements weights for the older contract, Rollup, which does not limit an attester's weight. Its
// total is never less than the attesters' stake at its deployment.
func (c *Contract) uncappedWeights(ctx context.Context) (attesters []AttesterStatus, total *big.Int, err error) {
	addresses, err := c.shared.Attesters(at(ctx))
	if err != nil {
		return nil, nil, err
	}
	_, avs, err := c.avs(ctx)
	if err != nil {
		return nil, nil, err
	}
	stakes, err := avs.Weights(at(ctx), addresses)
	if err != nil {
		return nil, nil, err
	}
	for i, address := range addresses {
		attesters = append(attesters, AttesterStatus{Address: address, Weight: stakes[i]})
	}
	if total, err = c.shared.STAKE(at(ctx)); err != nil {
		return nil, nil, err
	}
	if sum := sumWeights(attesters); sum.Cmp(total) > 0 {
		total = sum
	}
	return attesters, total, nil
}

// avs returns the EspressoAVS contract in which the attesters have their stake.
func (c *Contract) avs(ctx context.Context) (common.Address, *bindings.EspressoAVSCaller, error) {
	address, err := c.shared.AVS(at(ctx))
	if err != nil {
		return address, nil, err
	}
	avs, err := bindings.NewEspressoAVSCaller(address, c.l1)
	return address, avs, err
}

func sumWeights(attesters []AttesterStatus) *big.Int {
	sum := new(big.Int)
	for _, a := range attesters {
		sum.Add(sum, new(big.Int).SetUint64(a.Weight))
	}
	return sum
}

// isQuorum reports whether weight is more than two thirds of total.
func isQuorum(weight, total *big.Int) bool {
	return new(big.Int).Mul(weight, common.Big3).Cmp(new(big.Int).Mul(total, common.Big2)) > 0
}

// checkQuorum returns errNoQuorum if the contract cannot accept any state root.
func (c *Contract) checkQuorum(ctx context.Context) error {
	attesters, total, err := c.weights(ctx)
	if err != nil {
		return fmt.Errorf("read the attesters' weights: %w", err)
	}
	if isQuorum(sumWeights(attesters), total) {
		return nil
	}
	if c.current == nil { // A Rollup contract with a proof verifier can accept roots without any attesters.
		if verifier, err := c.shared.PROOFS(at(ctx)); err != nil || verifier != (common.Address{}) {
			return err
		}
	}
	return errNoQuorum
}

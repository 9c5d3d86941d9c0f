package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
	"github.com/espresso-avs/espresso/internal/eth/operatorset"
)

// maxChunk is the highest number of operators in one call to a contract.
const maxChunk = 128

var errNoMembers = errors.New("operator set 0 has no members yet: register operators first")

// Genesis starts the light client with the registered operators like Deployer.Start, but takes a signer instead of a
// Deployer.
func Genesis(ctx context.Context, backend Backend, signer *bind.TransactOpts, d *Deployment, minTotal uint64) error {
	return DeployerFor(backend, signer).Start(ctx, d, minTotal)
}

// Start reads the registered operators into the light client, chunk by chunk, and starts it. It continues a snapshot
// that an interrupted run or another account began, and does nothing if the light client has already started. The
// contract reverts if the total weight is below minTotal, in gwei. The account must be the light client's owner.
func (de *Deployer) Start(ctx context.Context, d *Deployment, minTotal uint64) error {
	if err := de.Settle(ctx); err != nil {
		return err
	}
	steps, err := PlanStart(ctx, de.backend, d, minTotal)
	if err == nil {
		_, err = de.run(ctx, steps)
	}
	if err != nil {
		return fmt.Errorf("start the light client: %w", err)
	}
	return nil
}

// PlanStart returns the steps that Deployer.Start would send. There are none if the light client has already started.
func PlanStart(ctx context.Context, backend Backend, d *Deployment, minTotal uint64) ([]Step, error) {
	client, err := bindings.NewLightClientCaller(d.LightClient, backend)
	if err != nil {
		return nil, err
	}
	first, err := client.HistoryEntry(&bind.CallOpts{Context: ctx}, common.Big0)
	if err != nil || first != (common.Hash{}) {
		return nil, err // If the history has an entry, the light client has already started and no steps remain.
	}
	members, err := membersLeft(ctx, backend, client, d)
	if err != nil {
		return nil, err
	}
	head, err := backend.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read the head block: %w", err)
	}
	chunks, err := SnapshotChunks(ctx, backend, head, d.LightClient, members)
	if err != nil {
		return nil, err
	}
	var steps []Step
	for _, chunk := range chunks {
		step, err := call(fmt.Sprintf("LightClient.snapshot of %d members", len(chunk)), d.LightClient,
			bindings.LightClientMetaData, "snapshot", chunk)
		if err != nil {
			return nil, err
		}
		steps = append(steps, step)
	}
	start, err := call("LightClient.start", d.LightClient, bindings.LightClientMetaData, "start", minTotal)
	return append(steps, start), err
}

// SnapshotChunks splits members into chunks that each fit in one call of LightClient.snapshot. The cost of a member
// depends on the fork and on the number of strategies, so each chunk is tried on the node and shrunk until it fits.
func SnapshotChunks(ctx context.Context, l1 bind.ContractCaller, head *types.Header, light common.Address,
	members []common.Address) (chunks [][]common.Address, err error) {
	// Under Ethereum's Amsterdam fork, execution gas is still capped at 2^24, but eth_call does not enforce that. A
	// chunk may use 80% of the cap. The rest is for completing the stake snapshot, and for changes before the
	// transaction is mined.
	budget := min(gaslimit.Cap(head), params.MaxTxGas) / 5 * 4
	for size := maxChunk; len(members) > 0; {
		size = min(size, len(members))
		data, err := pack(bindings.LightClientMetaData, "snapshot", members[:size])
		if err != nil {
			return nil, err
		}
		_, err = l1.CallContract(ctx, ethereum.CallMsg{To: &light, Data: data, Gas: budget}, nil)
		// A revert with a reason is not a lack of gas. It is reported when the chunk is sent.
		switch reason, _ := revert.Data(err); {
		case err == nil || len(reason) > 0:
			chunks, members = append(chunks, members[:size]), members[size:]
		case size == 1 || ctx.Err() != nil:
			return nil, fmt.Errorf("try a snapshot of %s with %d gas: %w", members[0], budget, revert.Explain(err))
		default:
			size = size * 3 / 4
		}
	}
	return chunks, nil
}

// firstMembers returns the members of operator set 0, sorted by address. It returns an error if there are none.
func firstMembers(ctx context.Context, backend Backend, d *Deployment) ([]common.Address, error) {
	members, err := operatorset.NewLister(backend, d).Members(ctx, 0, nil)
	if err == nil && len(members) == 0 {
		return nil, errNoMembers
	}
	return members, err
}

// membersLeft returns the members of operator set 0 that the light client's unfinished stake snapshot does not include
// yet, sorted by address.
func membersLeft(ctx context.Context, backend Backend, client *bindings.LightClientCaller,
	d *Deployment) ([]common.Address, error) {
	members, err := firstMembers(ctx, backend, d)
	if err != nil {
		return nil, err
	}
	open, err := client.OpenSnapshotState(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the open snapshot: %w", err)
	}
	if open.Marked == 0 {
		return members, nil
	}
	return Unmarked(ctx, backend, d.LightClient, members)
}

// Unmarked returns the members that the light client's unfinished stake snapshot does not include yet. Any account may
// have added members in any order, and the contract has no getter for them, so Unmarked simulates a call for each
// member.
func Unmarked(ctx context.Context, l1 bind.ContractCaller, light common.Address,
	members []common.Address) (left []common.Address, err error) {
	for _, m := range members {
		data, err := pack(bindings.LightClientMetaData, "snapshot", []common.Address{m})
		if err != nil {
			return nil, err
		}
		_, err = l1.CallContract(ctx, ethereum.CallMsg{To: &light, Data: data}, nil)
		switch {
		case err == nil:
			left = append(left, m)
		case revert.Is(err, "AlreadyMarked"), revert.Is(err, "NotMember"):
		default:
			return nil, fmt.Errorf("check whether %s is in the snapshot: %w", m, revert.Explain(err))
		}
	}
	return left, nil
}

// Registered returns the number of members of operator set 0, and their total weight in gwei.
func Registered(ctx context.Context, backend Backend, d *Deployment) (members int, weight uint64, err error) {
	list, err := firstMembers(ctx, backend, d)
	if err != nil {
		return 0, 0, err
	}
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, backend)
	if err != nil {
		return 0, 0, err
	}
	for chunk := range slices.Chunk(list, maxChunk) {
		weights, err := avs.Weights(&bind.CallOpts{Context: ctx}, chunk)
		if err != nil {
			return 0, 0, fmt.Errorf("read the weights of operators: %w", err)
		}
		for _, w := range weights {
			weight += w
		}
	}
	return len(list), weight, nil
}

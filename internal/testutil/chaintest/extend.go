package chaintest

import (
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
)

// Extend sends a checkpoint with its consistency proof, which the strict light client requires. The chain must start at
// the genesis block, and include all blocks before the checkpoint's. Extend does not wait for the transaction.
func Extend(t testing.TB, l1 bind.ContractBackend, from *bind.TransactOpts, lightClient common.Address,
	call calldata.CheckpointCall, chain []types.Words) (*gethtypes.Transaction, error) {
	t.Helper()
	light, err := bindings.NewLightClient(lightClient, l1)
	must(t, err)
	latest, err := light.Finalized(&bind.CallOpts{Context: t.Context()})
	must(t, err)
	leaves := make([]types.Hash, call.Parent.Height)
	for i := range leaves {
		leaves[i] = chain[i].Hash()
	}
	proof := calldata.Below(0, &chain[latest.Height], types.TreeProof(leaves, latest.Height))
	return light.Extend(from, []bindings.LightClientCommit{call.Commit()}, proof.Anchor, [][][32]byte{proof.Path})
}

package simulation

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"math/big"
	"reflect"
	"slices"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This file models the contracts of simEthereum.

func newSimDeployment(w *wan) *deploy.Deployment {
	d := &deploy.Deployment{ChainID: w.start.Domain.ChainID, DeployedAtBlock: 1, Strategies: []common.Address{{1}}}
	for i, field := range reflect.VisibleFields(reflect.TypeOf(*d)) {
		if field.Type == reflect.TypeFor[common.Address]() {
			reflect.ValueOf(d).Elem().FieldByIndex(field.Index).Set(reflect.ValueOf(common.Address{0xc0, byte(i)}))
		}
	}
	d.EspressoAVS, d.Marketplace = common.Address(w.start.Domain.AVS), common.Address{}
	return d
}

// simContractCode returns code with the selectors by which nodes recognize current contracts.
func simContractCode() (code hexutil.Bytes) {
	const push4 = 0x63
	for _, function := range []string{"PROTOCOL()", "AUDITOR()"} {
		code = append(append(code, push4), crypto.Keccak256([]byte(function))[:4]...)
	}
	return code
}

func (e *simEthereum) startLightClient(members []committee.Member) {
	start, light := &e.w.start, e.deployment.LightClient
	start.Params = e.params
	table, err := committee.New(0, types.Hash{}, members)
	e.w.must(err)
	at := types.L1Ref{Number: 1, Hash: types.Hash(e.blocks[1].header.Hash())}
	g := types.GenesisParams{L1: at, TimestampMs: uint64(time.Now().UnixMilli()), Table: table.Commitment(),
		Seed: types.GenesisSeed(at.Hash, table.Commitment()), EmptyPayload: savoiardi.EmptyCommitment}
	start.Genesis, start.Tables = types.Genesis(g), []*committee.Committee{table.WithEpoch(0, g.Seed)}
	e.next.tables = []types.Hash{g.Table, g.Table}
	e.next.checkpoint = registry.Finality{Block: start.Genesis.Hash(), L1Block: 2}
	for i, m := range members {
		key := calldata.Key(m.Key)
		e.next.members[common.Address(m.Operator)] = m
		e.emit(light, bindings.LightClientMetaData, "MemberRead",
			[]common.Hash{{}, {31: byte(i)}, common.BytesToHash(m.Operator[:])}, key.G1, key.G2, uint64(m.Weight))
	}
	e.emit(light, bindings.LightClientMetaData, "Started", []common.Hash{common.Hash(start.Genesis.Hash()), {}},
		g.Table, g.Seed, at.Number, at.Hash, g.TimestampMs)
}

func (e *simEthereum) emit(from common.Address, meta *bind.MetaData, name string, topics []common.Hash, data ...any) {
	contract, err := meta.GetAbi()
	e.w.must(err)
	raw, err := contract.Events[name].Inputs.NonIndexed().Pack(data...)
	e.w.must(err)
	e.next.logs = append(e.next.logs,
		&gethtypes.Log{Address: from, Topics: append([]common.Hash{contract.Events[name].ID}, topics...), Data: raw})
}

func (e *simEthereum) call(b *simL1State, raw json.RawMessage) (hexutil.Bytes, error) {
	var call struct{ Input hexutil.Bytes }
	if err := json.Unmarshal(raw, &call); err != nil {
		return nil, err
	}
	for _, meta := range []*bind.MetaData{bindings.LightClientMetaData, bindings.EspressoAVSMetaData,
		AllocationManager.AllocationManagerMetaData, KeyRegistrar.KeyRegistrarMetaData,
		DelegationManager.DelegationManagerMetaData} {
		contract, err := meta.GetAbi()
		e.w.must(err)
		if method, err := contract.MethodById(call.Input); err == nil {
			args, err := method.Inputs.Unpack(call.Input[4:])
			e.w.must(err)
			return method.Outputs.Pack(e.results(b, method.Name, args)...)
		}
	}
	return nil, errors.New("execution reverted")
}

// results returns the results of a contract function. It returns none for a function that is not modeled, so that the
// call fails.
func (e *simEthereum) results(b *simL1State, function string, args []any) []any {
	switch p := &e.w.start.Params; function {
	case "parameters":
		return []any{bindings.ILightClientChainParameters{EpochBlocks: p.EpochBlocks, RootLag: p.RootLag,
			BeaconSteps: p.BeaconSteps, MinWeight: uint64(p.MinWeight), MaxPayload: p.MaxPayload, DaDraws: p.DADraws,
			DaPercent: p.DAPercent}}
	case "PROTOCOL":
		return []any{uint16(e.w.setup.protocol)}
	case "SNAPSHOT_BLOCKS":
		return []any{big.NewInt(1)}
	case "DEALLOCATION_DELAY", "minWithdrawalDelayBlocks":
		return []any{uint32(e.window)}
	case "LIGHT_CLIENT":
		return []any{e.deployment.LightClient}
	case "getSlasher":
		return []any{e.deployment.Slasher}
	case "epochAge":
		return []any{true, uint64(1), 1 + e.window/2}
	case "finalized":
		return []any{uint64(b.checkpoint.Height), b.checkpoint.Block, uint64(b.checkpoint.Epoch), b.checkpoint.L1Block}
	case "tableOf":
		if epoch := args[0].(uint64); epoch < uint64(len(b.tables)) {
			return []any{b.tables[epoch]}
		}
		return []any{types.Hash{}}
	case "getMembers":
		return []any{slices.Collect(maps.Keys(b.members))}
	case "getMemberCount":
		return []any{big.NewInt(int64(len(b.members)))}
	case "isMemberOfOperatorSet":
		_, isMember := b.members[args[0].(common.Address)]
		return []any{isMember}
	case "weights":
		var weights []uint64
		for _, operator := range args[0].([]common.Address) {
			weights = append(weights, uint64(b.members[operator].Weight))
		}
		return []any{weights}
	case "socketOf":
		return []any{e.w.start.Sockets[args[0].(common.Address)[2]]}
	case "currentKey":
		if m, ok := b.members[args[0].(common.Address)]; ok {
			return []any{m.Key.Hash()}
		}
	case "getBN254Key":
		if m, ok := b.members[args[1].(common.Address)]; ok {
			return []any{calldata.Key(m.Key).G1, calldata.Key(m.Key).G2}
		}
	}
	return nil
}

// postCheckpoints does the job of an aggregator.
func (s *sim) postCheckpoints() {
	for {
		if s.sleepSeconds(max(1, s.scenario.Checkpoint)); s.active["no-checkpoints"] == 0 {
			s.ethereum.postCheckpoint(s.height(), func(h types.Height) *types.Block { return s.blocks[h].Block })
		}
	}
}

// postCheckpoint gives the light client the block at height h, and the tables of the roots up to it.
func (e *simEthereum) postCheckpoint(h types.Height, blockAt func(types.Height) *types.Block) {
	e.change(func() {
		for epoch := types.Epoch(len(e.next.tables) - 2); e.params.Root(epoch) <= h; epoch++ {
			root := blockAt(e.params.Root(epoch))
			e.next.tables = append(e.next.tables, cmp.Or(root.Header.NextTable, e.next.tables[epoch+1]))
		}
		tip := blockAt(h)
		e.next.checkpoint = registry.Finality{Height: h, Block: tip.Hash(), Epoch: tip.Slot.Epoch,
			L1Block: uint64(len(e.blocks))}
	})
}

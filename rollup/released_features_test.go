package rollup

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"path/filepath"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// openReleasedChain opens the chain of a rollup node that a release ran, and checks its parameters and its head.
func openReleasedChain(t *testing.T, dir, genesisFile, dataDir string, version uint64) (*evmnode.Node, *Genesis) {
	t.Helper()
	genesis, err := LoadGenesis(filepath.Join(dir, genesisFile))
	ok(t, err)
	if genesis.Terms.Version != version {
		t.Errorf("the derivation rules have version %d, want %d", genesis.Terms.Version, version)
	}
	cfg := Config{DataDir: filepath.Join(dir, dataDir), Listen: "127.0.0.1:0"}
	ok(t, compareParameters(cfg.DataDir, genesis))
	n, err := openChain(cfg, "chain", genesis, nil)
	ok(t, err)
	t.Cleanup(func() { n.Close() })
	head := n.BlockChain().CurrentBlock()
	at, err := derive.CursorOf(head)
	if err != nil || at.Version != derive.Version2 || !n.BlockChain().HasState(head.Root) {
		t.Fatalf("block %d has no state, or the wrong cursor %+v: %v", head.Number, at, err)
	}
	return n, genesis
}

// recordsWithPrefix returns the values in a chain's database by the rest of their keys. It fails if there are none.
func recordsWithPrefix(t *testing.T, n *evmnode.Node, prefix string) map[string][]byte {
	t.Helper()
	records := n.ChainDb().NewIterator([]byte(prefix), nil)
	defer records.Release()
	out := map[string][]byte{}
	for records.Next() {
		out[string(records.Key()[len(prefix):])] = bytes.Clone(records.Value())
	}
	if len(out) == 0 {
		t.Errorf("no record begins with %s: %v", prefix, records.Error())
	}
	return out
}

// checkStoredSequencerBlocks decodes all records of the sequencer store, and returns the number of key heights.
func checkStoredSequencerBlocks(t *testing.T, n *evmnode.Node, sale *derive.Sale) (keyHeights int) {
	t.Helper()
	s := &sequencerStore{db: n.ChainDb(), sale: sale}
	for key := range recordsWithPrefix(t, n, sequencerPrefix) {
		r := types.NewReader([]byte(key))
		height, namespace := types.Height(r.U64()), types.NamespaceID(r.U64())
		switch {
		case r.Len() > 0:
			keyHeights++
			if got, err := s.keyHeight(height); err != nil || got <= height {
				t.Errorf("block %d has its keys at height %d: %v", height, got, err)
			}
		case sale != nil && namespace == sale.Namespace:
			if b, err := s.marketBlock(height); err != nil || b.Second < n.BlockChain().Genesis().Time() {
				t.Errorf("the marketplace's part of block %d is %+v: %v", height, b, err)
			}
		default:
			if b, err := s.get(height, namespace); err != nil || b.Block.IsZero() || b.L1.Number == 0 {
				t.Errorf("block %d is %+v: %v", height, b, err)
			}
		}
	}
	return keyHeights
}

func TestEncryptedRollupOfAReleaseOpens(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedEncryptedRollup(t, released.Encrypted, derive.Version2) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedEncryptedRollup(t, released.Encrypted040, derive.Version3) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedEncryptedRollup(t, released.Encrypted050, derive.Version3) })
}

func checkReleasedEncryptedRollup(t *testing.T, scenario released.Scenario, version uint64) {
	dir := scenario.Unpack(t, ".")
	n, genesis := openReleasedChain(t, dir, "rollup/genesis.json", "rollup/data", version)
	if !genesis.Terms.Encrypted || !genesis.Terms.FairOrder {
		t.Errorf("the terms are %+v", genesis.Terms)
	}
	if checkStoredSequencerBlocks(t, n, nil) == 0 {
		t.Error("no block has the height of its decryption keys")
	}

	synced, _ := openReleasedChain(t, dir, "rollup/genesis.json", "synced/data", version)
	raw, err := synced.ChainDb().Get(anchorsKey)
	var anchors []registry.StateRoot
	ok(t, errors.Join(err, json.Unmarshal(raw, &anchors)))
	if len(anchors) != 1 || anchors[0].Root != n.BlockChain().GetHeaderByNumber(anchors[0].Block).Root {
		t.Errorf("the state sync has the anchors %+v", anchors)
	}
}

func TestSoldRollupAndPreconferOfAReleaseOpen(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { checkReleasedSale(t, released.Market, derive.Version2, 1137) })
	t.Run("0.4.0", func(t *testing.T) { checkReleasedSale(t, released.Market040, derive.Version3, 1147) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedSale(t, released.Market050, derive.Version3, 1140) })
}

func checkReleasedSale(t *testing.T, scenario released.Scenario, version uint64, nextRound uint64) {
	dir := scenario.Unpack(t, "market")
	n, genesis := openReleasedChain(t, dir, "seller-1/rollup/genesis.json", "rollup-4251", version)
	if genesis.Terms.Sale == nil {
		t.Fatal("the rollup does not sell its sequencing rights")
	}
	checkStoredSequencerBlocks(t, n, genesis.Terms.Sale)
	for hash, value := range recordsWithPrefix(t, n, sealHeightPrefix) {
		at, err := derive.CursorOf(n.BlockChain().GetHeaderByHash(common.BytesToHash([]byte(hash))))
		if sealed := types.Height(binary.BigEndian.Uint64(value)); err != nil || sealed <= at.Height {
			t.Errorf("a block of height %d was sealed at %d: %v", at.Height, sealed, err)
		}
	}

	record, err := openPreconferRecord(filepath.Join(dir, "buyer/data/record"))
	ok(t, err)
	defer record.close()
	if record.nextRound != nextRound || record.coverGwei != 0 {
		t.Errorf("the preconfer continues in round %d with covers of %d gwei", record.nextRound, record.coverGwei)
	}
}

func TestBlobRollupOfAReleaseOpens(t *testing.T) {
	dir := released.Hubs050.Unpack(t, "blob-rollup")
	n, genesis := openReleasedChain(t, dir, "genesis.json", "data", derive.Version4)
	state, err := n.BlockChain().State()
	ok(t, err)
	received := state.GetBalance(common.HexToAddress("0x70997970c51812dc3a010c7d01b50e0d17dc79c8"))
	if !genesis.Terms.Blobs || received.Uint64() != 1e18 {
		t.Errorf("the terms are %+v, and the recipient of 1 ETH has %s wei", genesis.Terms, received)
	}
}

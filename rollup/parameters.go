package rollup

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// parametersFile records the parameters with which the chains in a data directory were derived. It is a separate file
// because it must be compared before go-ethereum opens a chain, which it may rewind if the configuration has changed.
const parametersFile = "parameters.json"

// parametersHash commits to the chain id and the rollup's parameters (Terms). It is the mixHash of a version 2 genesis
// block, so rollups with different parameters have no block hash in common. The encoding must never change.
func (g *Genesis) parametersHash() common.Hash {
	t := &g.Terms
	data := []byte("Espresso rollup parameters\n")
	for _, n := range []uint64{t.Version, g.chainID(), uint64(t.Namespace), t.L1Chain, t.Deadline, t.Silence,
		uint64(len(t.Submitters)), uint64(len(t.Partners))} {
		data = binary.BigEndian.AppendUint64(data, n)
	}
	for _, address := range append([]common.Address{t.Contract, t.FeeRecipient}, t.Submitters...) {
		data = append(data, address[:]...)
	}
	for _, p := range t.Partners {
		data = append(binary.BigEndian.AppendUint64(data, p.ChainID), p.Contract[:]...)
	}
	data = append(data, encodeSale(t.Sale)...)
	data = append(data, g.encodeProtection()...)
	if t.Blobs {
		data = append(data, "blobs"...)
	}
	return crypto.Keccak256Hash(data)
}

// parameters returns every value that affects the blocks of the rollup or its partners, by name.
func (g *Genesis) parameters() map[string]string {
	out := map[string]string{}
	for i, one := range g.withPartners() {
		prefix, t := "", &one.Terms
		if i > 0 {
			prefix = fmt.Sprintf("partner %d: ", one.chainID())
		}
		for name, value := range map[string]any{
			"version":       max(t.Version, 1),
			"chainId":       one.chainID(),
			"genesis block": one.Ethereum.ToBlock().Hash(),
			"namespace":     uint64(t.Namespace),
			"contract":      t.Contract,
			"l1_chain":      t.L1Chain,
			"deadline":      t.Deadline,
			"silence":       t.Silence,
			"fee_recipient": t.FeeRecipient,
			"submitters":    slices.Compact(slices.SortedFunc(slices.Values(t.Submitters), common.Address.Cmp)),
		} {
			out[prefix+name] = fmt.Sprint(value)
		}
	}
	return out
}

// compareParameters returns an error if the data directory was used with a different genesis. It accepts a directory
// without parametersFile, which is either new or was written by release 0.2.0.
func compareParameters(dir string, g *Genesis) error {
	if dir == "" {
		return nil
	}
	raw, err := os.ReadFile(filepath.Join(dir, parametersFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var stored map[string]string
	if err == nil {
		err = json.Unmarshal(raw, &stored)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", parametersFile, err)
	}
	current, names := g.parameters(), maps.Clone(stored)
	if names == nil {
		return fmt.Errorf("read %s: expected a JSON object", parametersFile)
	}
	maps.Copy(names, current)
	var changes []string
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if stored[name] != current[name] {
			changes = append(changes, fmt.Sprintf("%s was %q and is now %q", name, stored[name], current[name]))
		}
	}
	if len(changes) > 0 {
		return fmt.Errorf("the genesis differs from the one that this data directory was created with (%s); restore "+
			"the original genesis file, or use an empty data_dir", strings.Join(changes, ", "))
	}
	return nil
}

// storeParameters writes parametersFile unless it exists. Call it after go-ethereum has accepted the genesis blocks.
func storeParameters(dir string, g *Genesis) error {
	path := filepath.Join(dir, parametersFile)
	if _, err := os.Stat(path); dir == "" || err == nil {
		return nil
	}
	raw, err := json.MarshalIndent(g.parameters(), "", "  ")
	if err == nil {
		err = atomicfile.Write(path, append(raw, '\n'), 0o600)
	}
	if err != nil {
		return fmt.Errorf("store the rollup's parameters: %w", err)
	}
	return nil
}

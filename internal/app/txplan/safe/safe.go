// Package safe writes transactions as batch files for the Transaction Builder of a Safe multisig. It splits them so
// that each batch fits in one Ethereum transaction.
package safe

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/poster"
)

// Safe executes a batch as one transaction, which must fit the limits of a transaction pool. These limits leave room
// for Safe's own call and the owners' signatures.
const (
	maxBatchBytes = poster.MaxData
	maxBatchGas   = poster.MaxGas * 3 / 4
	// multiSendHeader is what Safe's MultiSend adds to each call: operation, target, value and length.
	multiSendHeader = 1 + 20 + 32 + 32
	// unsimulatedGas is assumed for a call whose gas is not known.
	unsimulatedGas = 500_000
)

// Call is one transaction of a batch.
type Call struct {
	Text  string // A description for the signers.
	To    common.Address
	Value string // The amount of ETH, as a decimal number of wei.
	Data  []byte
	Gas   uint64 // The simulated gas, or 0 if it is unknown.
}

// Batch is a file for Safe's Transaction Builder.
type Batch struct {
	Version      string `json:"version"`
	ChainID      string `json:"chainId"`
	CreatedAt    int64  `json:"createdAt"` // Unix time in milliseconds.
	Meta         Meta   `json:"meta"`
	Transactions []Tx   `json:"transactions"`
}

// Meta describes a batch and the Safe that it is for.
type Meta struct {
	Name             string         `json:"name"`
	Description      string         `json:"description"`
	TxBuilderVersion string         `json:"txBuilderVersion"`
	From             common.Address `json:"createdFromSafeAddress"`
	Owner            string         `json:"createdFromOwnerAddress"`
	Checksum         *common.Hash   `json:"checksum,omitempty"`
}

// Tx is a call in the format of the Transaction Builder.
type Tx struct {
	To     common.Address `json:"to"`
	Value  string         `json:"value"`
	Data   hexutil.Bytes  `json:"data"`
	Method *struct{}      `json:"contractMethod"`
	Values *struct{}      `json:"contractInputsValues"`
}

// Split divides calls, in order, into batches that each fit in one transaction.
func Split(calls []Call) (batches [][]Call) {
	var size, gas uint64
	for _, call := range calls {
		callSize, callGas := uint64(multiSendHeader+len(call.Data)), call.Gas
		if callGas == 0 {
			callGas = unsimulatedGas
		}
		if len(batches) == 0 || size+callSize > maxBatchBytes || gas+callGas > maxBatchGas {
			batches, size, gas = append(batches, nil), 0, 0
		}
		batches[len(batches)-1] = append(batches[len(batches)-1], call)
		size, gas = size+callSize, gas+callGas
	}
	return batches
}

// FileName returns the file of a batch: batch.json, batch.part2.json, batch.part3.json and so on.
func FileName(path string, index int) string {
	if index == 0 {
		return path
	}
	ext := filepath.Ext(path)
	return fmt.Sprintf("%s.part%d%s", strings.TrimSuffix(path, ext), index+1, ext)
}

// RemoveFiles removes the batches that an earlier run wrote to path, and returns their number. It leaves any other
// kind of file alone.
func RemoveFiles(path string) (removed int, err error) {
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return 0, fmt.Errorf("list the Safe files of an earlier run: %w", err)
	}
	ext := filepath.Ext(path)
	parts := strings.TrimSuffix(filepath.Base(path), ext) + ".part"
	for _, entry := range entries {
		number, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(entry.Name(), parts), ext)) // 0 if it has none
		if entry.Name() != FileName(filepath.Base(path), max(number-1, 0)) || !entry.Type().IsRegular() {
			continue
		}
		file := filepath.Join(filepath.Dir(path), entry.Name())
		var batch Batch
		if raw, err := os.ReadFile(file); err != nil || json.Unmarshal(raw, &batch) != nil ||
			batch.Meta.TxBuilderVersion == "" {
			continue
		}
		if err := os.Remove(file); err != nil {
			return removed, fmt.Errorf("remove the Safe file of an earlier run: %w", err)
		}
		removed++
	}
	return removed, nil
}

// Write creates or replaces the batch file at path. name is the title that Safe shows, and from is its address.
func Write(path, name, chainID string, from common.Address, list []Call) error {
	batch := Batch{
		Version:   "1.0",
		ChainID:   chainID,
		CreatedAt: time.Now().UnixMilli(),
		Meta:      Meta{Name: name, TxBuilderVersion: "1.16.5", From: from},
	}
	var texts []string
	for _, t := range list {
		texts = append(texts, t.Text)
		batch.Transactions = append(batch.Transactions, Tx{To: t.To, Value: t.Value, Data: t.Data})
	}
	// Go escapes the two Unicode line separators in JSON and JavaScript does not, which would change the checksum.
	batch.Meta.Description = strings.NewReplacer("\u2028", " ", "\u2029", " ").Replace(strings.Join(texts, "; "))
	sum, err := batch.Checksum()
	if err != nil {
		return err
	}
	batch.Meta.Checksum = &sum
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	encoder := json.NewEncoder(f)
	encoder.SetIndent("", "  ")
	return errors.Join(encoder.Encode(batch), f.Close())
}

// Checksum returns the hash that the Transaction Builder verifies when it imports a file. It covers everything except
// the checksum itself and the name, which counts as null.
func (b Batch) Checksum() (common.Hash, error) {
	b.Meta.Checksum = nil
	raw, err := json.Marshal(b)
	if err != nil {
		return common.Hash{}, err
	}
	var tree map[string]any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	if err := decoder.Decode(&tree); err != nil {
		return common.Hash{}, err
	}
	if meta, ok := tree["meta"].(map[string]any); ok {
		meta["name"] = nil
	}
	return crypto.Keccak256Hash([]byte(checksumText(tree))), nil
}

// checksumText serializes decoded JSON in the form that the checksum covers. An object is written as the array of its
// sorted keys, followed by each value and a comma.
func checksumText(value any) string {
	switch value := value.(type) {
	case map[string]any:
		keys := slices.Sorted(maps.Keys(value))
		text := "{" + checksumText(keys)
		for _, key := range keys {
			text += checksumText(value[key]) + ","
		}
		return text + "}"
	case []any:
		items := make([]string, len(value))
		for i, item := range value {
			items[i] = checksumText(item)
		}
		return "[" + strings.Join(items, ",") + "]"
	default:
		var text strings.Builder
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(value) // decoded JSON can always be encoded
		return strings.TrimSuffix(text.String(), "\n")
	}
}

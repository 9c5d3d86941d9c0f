package main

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
	"github.com/urfave/cli/v2"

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

// safeBatch is a file for Safe's Transaction Builder.
type safeBatch struct {
	Version      string   `json:"version"`
	ChainID      string   `json:"chainId"`
	CreatedAt    int64    `json:"createdAt"` // Unix time in milliseconds.
	Meta         safeMeta `json:"meta"`
	Transactions []safeTx `json:"transactions"`
}

type safeMeta struct {
	Name             string         `json:"name"`
	Description      string         `json:"description"`
	TxBuilderVersion string         `json:"txBuilderVersion"`
	From             common.Address `json:"createdFromSafeAddress"`
	Owner            string         `json:"createdFromOwnerAddress"`
	Checksum         *common.Hash   `json:"checksum,omitempty"`
}

type safeTx struct {
	To     common.Address `json:"to"`
	Value  string         `json:"value"`
	Data   hexutil.Bytes  `json:"data"`
	Method *struct{}      `json:"contractMethod"`
	Values *struct{}      `json:"contractInputsValues"`
}

// writeSafe writes the calls up to the first wait as batches for Safe. The first batch goes to path, and further ones
// to numbered files next to it. It removes the files of an earlier run, which could otherwise be executed again.
func (calls calldata) writeSafe(c *cli.Context, path string) error {
	removed, err := removeSafeFiles(path)
	if err != nil {
		return err
	}
	ready := calls.Transactions
	if i := slices.IndexFunc(ready, func(t plainCall) bool { return t.WaitBlocks > 0 }); i >= 0 {
		note(c, "%s has the first %d transactions: the next one has to wait %d blocks after them, run the command "+
			"again then\n", path, i, ready[i].WaitBlocks)
		ready = ready[:i]
	}
	batches := splitBatches(ready)
	if len(batches) == 0 && removed > 0 {
		note(c, "removed %s, which was left from an earlier run\n", path)
	}
	for i, batch := range batches {
		if err := calls.writeBatch(safeFileName(path, i), c.Command.HelpName, batch); err != nil {
			return fmt.Errorf("write the file for Safe: %w", err)
		}
		if len(batches) > 1 {
			note(c, "batch %d of %d, with %d transactions: %s\n", i+1, len(batches), len(batch), safeFileName(path, i))
		}
	}
	if len(batches) > 1 {
		note(c, "The transactions do not fit in one batch. Execute the files in this order.\n")
	}
	return nil
}

// splitBatches divides calls, in order, into batches that each fit in one transaction.
func splitBatches(calls []plainCall) (batches [][]plainCall) {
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

// safeFileName returns the file of a batch: batch.json, batch.part2.json, batch.part3.json and so on.
func safeFileName(path string, index int) string {
	if index == 0 {
		return path
	}
	ext := filepath.Ext(path)
	return fmt.Sprintf("%s.part%d%s", strings.TrimSuffix(path, ext), index+1, ext)
}

// removeSafeFiles removes the batches that an earlier run wrote to path, and returns their number. It leaves any other
// kind of file alone.
func removeSafeFiles(path string) (removed int, err error) {
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return 0, fmt.Errorf("--safe-file: %w", err)
	}
	ext := filepath.Ext(path)
	parts := strings.TrimSuffix(filepath.Base(path), ext) + ".part"
	for _, entry := range entries {
		number, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(entry.Name(), parts), ext)) // 0 if it has none
		if entry.Name() != safeFileName(filepath.Base(path), max(number-1, 0)) || !entry.Type().IsRegular() {
			continue
		}
		file := filepath.Join(filepath.Dir(path), entry.Name())
		var batch safeBatch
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

func (calls calldata) writeBatch(path, name string, list []plainCall) error {
	batch := safeBatch{
		Version:   "1.0",
		ChainID:   calls.ChainID,
		CreatedAt: time.Now().UnixMilli(),
		Meta:      safeMeta{Name: name, TxBuilderVersion: "1.16.5", From: calls.From},
	}
	var texts []string
	for _, t := range list {
		texts = append(texts, t.Text)
		batch.Transactions = append(batch.Transactions, safeTx{To: t.To, Value: t.Value, Data: t.Data})
	}
	// Go escapes the two Unicode line separators in JSON and JavaScript does not, which would change the checksum.
	batch.Meta.Description = strings.NewReplacer("\u2028", " ", "\u2029", " ").Replace(strings.Join(texts, "; "))
	sum, err := batch.checksum()
	if err != nil {
		return err
	}
	batch.Meta.Checksum = &sum
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(printJSON(f, batch), f.Close())
}

// checksum returns the hash that the Transaction Builder verifies when it imports a file. It covers everything except
// the checksum itself and the name, which counts as null.
func (batch safeBatch) checksum() (common.Hash, error) {
	batch.Meta.Checksum = nil
	raw, err := json.Marshal(batch)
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

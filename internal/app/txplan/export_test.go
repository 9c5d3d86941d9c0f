package txplan

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/internal/app/txplan/safe"
)

// writeSafeFiles writes the calls as Safe multisig batches to batch.json in dir, and returns all batches that are
// there.
func writeSafeFiles(t *testing.T, dir string, calls []Transaction) []safe.Batch {
	t.Helper()
	o := Output{SafeFile: filepath.Join(dir, "batch.json"), Note: func(string) {}}
	if err := o.writeSafe(Calldata{ChainID: "1", Transactions: calls}); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "batch*"))
	batches := make([]safe.Batch, len(files))
	for i, file := range files {
		raw, err := os.ReadFile(file)
		if err := errors.Join(err, json.Unmarshal(raw, &batches[i])); err != nil {
			t.Fatal(err)
		}
	}
	return batches
}

func TestSafeFileIsSplitAndLeavesNoStaleBatch(t *testing.T) {
	dir := t.TempDir()
	proofs := Transaction{Value: "0", Data: make([]byte, 96_000), Gas: 5_000_000}
	deposit := Transaction{Value: "32000000000000000000", Data: make([]byte, 260), Gas: 150_000}
	for _, c := range []struct {
		name  string
		calls []Transaction
		sizes []int
	}{
		{"by size", []Transaction{proofs, deposit, proofs, proofs}, []int{2, 1, 1}},
		{"by gas", slices.Repeat([]Transaction{deposit}, 100), []int{83, 17}},
		{"up to a wait", []Transaction{deposit, {WaitBlocks: 1}, deposit}, []int{1}},
		{"nothing to do", nil, nil},
	} {
		var sizes []int
		for _, batch := range writeSafeFiles(t, dir, c.calls) {
			sizes = append(sizes, len(batch.Transactions))
			if sum, err := batch.Checksum(); err != nil || batch.Meta.Checksum == nil || *batch.Meta.Checksum != sum {
				t.Errorf("%s: the checksum is %v, want %v (%v)", c.name, batch.Meta.Checksum, sum, err)
			}
		}
		if !slices.Equal(sizes, c.sizes) {
			t.Errorf("%s: the files have %v transactions, want %v", c.name, sizes, c.sizes)
		}
	}
}

func TestSafeFileRemovesNoOtherFile(t *testing.T) {
	dir := t.TempDir()
	files := map[string]string{
		"batch.json":           `{"address": "a keystore"}`,
		"batch.partner.json":   `{"meta": {"txBuilderVersion": "1.16.5"}}`,
		"batch.part2.json.bak": `{"meta": {"txBuilderVersion": "1.16.5"}}`,
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	writeSafeFiles(t, dir, nil)
	for name := range files {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}
}

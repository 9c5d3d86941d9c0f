package main

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/txplan/safe"
)

// writeSafeFiles writes the calls as Safe multisig batches to batch.json in the shell's directory, and returns all
// batches that are there.
func writeSafeFiles(s *shell, calls []plainCall) (batches []safe.Batch) {
	s.t.Helper()
	c := cli.NewContext(&cli.App{ErrWriter: io.Discard}, flag.NewFlagSet("", flag.ContinueOnError), nil)
	if err := (calldata{ChainID: "1", Transactions: calls}).writeSafe(c, s.path("batch.json")); err != nil {
		s.t.Fatal(err)
	}
	files, _ := filepath.Glob(s.path("batch*"))
	for _, file := range files {
		batches = append(batches, decode[safe.Batch](s.t, s.read(filepath.Base(file))))
	}
	return batches
}

func TestSafeFileIsSplitAndLeavesNoStaleBatch(t *testing.T) {
	s := newShell(t)
	proofs := plainCall{Value: "0", Data: make([]byte, 96_000), Gas: 5_000_000}
	deposit := plainCall{Value: "32000000000000000000", Data: make([]byte, 260), Gas: 150_000}
	for _, c := range []struct {
		name  string
		calls []plainCall
		sizes []int
	}{
		{"by size", []plainCall{proofs, deposit, proofs, proofs}, []int{2, 1, 1}},
		{"by gas", slices.Repeat([]plainCall{deposit}, 100), []int{83, 17}},
		{"up to a wait", []plainCall{deposit, {WaitBlocks: 1}, deposit}, []int{1}},
		{"nothing to do", nil, nil},
	} {
		var sizes []int
		for _, batch := range writeSafeFiles(s, c.calls) {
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
	s := newShell(t)
	s.write("batch.json", `{"address": "a keystore"}`)
	s.write("batch.partner.json", `{"meta": {"txBuilderVersion": "1.16.5"}}`)
	s.write("batch.part2.json.bak", `{"meta": {"txBuilderVersion": "1.16.5"}}`)
	writeSafeFiles(s, nil)
	for _, name := range []string{"batch.json", "batch.partner.json", "batch.part2.json.bak"} {
		if _, err := os.Stat(s.path(name)); err != nil {
			t.Error(err)
		}
	}
}

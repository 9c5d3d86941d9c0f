package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rs/zerolog"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/damagetest"
	"github.com/espresso-avs/espresso/node/archive"
)

func TestDamagedStoreExitsWithCode2AndNamesTheDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "chain")
	open := withExitCode(func(*cli.Context) error {
		kept, err := archive.OpenDisk(dir, zerolog.Nop(), endProgram)
		if err != nil {
			return err
		}
		return kept.Close()
	})
	// Open the store twice, because the database only writes an .sst file, which the test damages, on the second start.
	if err := errors.Join(open(nil), open(nil)); err != nil {
		t.Fatal(err)
	}
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatalf("no table: %v", err)
	}
	if err := damagetest.Corrupt(tables[0]); err != nil {
		t.Fatal(err)
	}
	if err = open(nil); err == nil {
		t.Fatal("the damaged store was opened")
	}
	message := err.Error() + advice(err)
	last := message[strings.LastIndex(message, "\n")+1:]
	if code := finish(err); code != exitRuntimeError || !strings.Contains(last, "remove the directory "+dir) ||
		strings.Count(message, "remove the directory") != 1 {
		t.Errorf("exit code %d, message:\n%s", code, message)
	}
}

func TestDamagedL1PositionExitsWithCode2(t *testing.T) {
	path := filepath.Join(t.TempDir(), "l1.position")
	if err := os.WriteFile(path, make([]byte, 61), 0o600); err != nil {
		t.Fatal(err)
	}
	err := new(chain.Chain).Resume(path)
	if err == nil || finish(daemon.InputError{Err: err}) != exitRuntimeError {
		t.Errorf("want exit code 2 for %v", err)
	}
}

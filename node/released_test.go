package node_test

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

func TestArchiveOpensDataOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		if !r.FullNodes {
			continue
		}
		t.Run(r.Release, func(t *testing.T) {
			a := openReleasedDisk(t, r.Unpack(t, "node-disk/data/chain"))
			checkReleasedArchive(t, r, a)
			checkPruningOfReleasedArchive(t, r, a)
			checkBlobsInReleasedArchive(t, a)
		})
	}
}

func TestArchiveOpensDatabaseOfEveryRelease(t *testing.T) {
	testsize.Slow(t)
	server := pgtest.Start(t)
	for _, r := range released.All {
		if !r.FullNodes {
			continue
		}
		t.Run(r.Release, func(t *testing.T) {
			a, url := openReleasedDump(t, server, r.Unpack(t, "node-postgres"))
			checkReleasedArchive(t, r, a)
			checkSchemaVersion(t, url, 2) // Version 0.2.0 can still open it.
			checkPruningOfReleasedArchive(t, r, a)
			checkSchemaVersion(t, url, 3)
			checkBlobsInReleasedArchive(t, a)
			checkSchemaVersion(t, url, 4)
		})
	}
}

// checkSchemaVersion opens the database again, and then compares its schema version.
func checkSchemaVersion(t *testing.T, url string, want int) {
	t.Helper()
	a, err := postgres.Open(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	var got int
	if err := conn.QueryRow(t.Context(), "select max(version) from schema_version").Scan(&got); err != nil ||
		got != want {
		t.Errorf("the schema version is %d, want %d: %v", got, want, err)
	}
}

// checkPruningOfReleasedArchive prunes old blocks, and checks that the proof of the first remaining one is unchanged.
func checkPruningOfReleasedArchive(t *testing.T, r released.Devnet, a archive.Partial) {
	t.Helper()
	tip, keep := types.Height(r.Height), types.Height(r.Height-20)
	want, err := a.Path(t.Context(), keep, tip)
	if err := errors.Join(err, a.PruneBlocks(t.Context(), keep)); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Block(t.Context(), keep-1); !errors.Is(err, archive.ErrNotFound) {
		t.Errorf("reading a pruned block: got %v, want ErrNotFound", err)
	}
	if got, err := a.Path(t.Context(), keep, tip); err != nil || !slices.Equal(got, want) {
		t.Errorf("the proof of block %d has changed: %v", keep, err)
	}
}

// restoreDump runs the output of pg_dump --inserts, without the commands that only psql understands.
func restoreDump(t *testing.T, url, file string) {
	t.Helper()
	dump, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	statements := regexp.MustCompile(`(?m)^\\.*$`).ReplaceAll(dump, nil)
	if _, err := conn.Exec(t.Context(), string(statements)); err != nil {
		t.Fatal(err)
	}
}

// checkReleasedArchive reads every block with its proof, its payload and the index entries of its transactions.
func checkReleasedArchive(t *testing.T, r released.Devnet, a archive.Archive) {
	t.Helper()
	tip, err := a.Tip(t.Context())
	if err != nil || tip == nil || uint64(tip.Height) != r.Height {
		t.Fatalf("the tip is %+v, want height %d: %v", tip, r.Height, err)
	}
	var parent types.Hash
	transactions := 0
	for h := range tip.Height + 1 {
		b, err := a.Block(t.Context(), h)
		if err != nil || h > 0 && b.Parent != parent {
			t.Fatalf("block %d is missing or does not follow its parent: %v", h, err)
		}
		parent = b.Hash()
		if path, err := a.Path(t.Context(), h, tip.Height); h < tip.Height && (err != nil || len(path) == 0) {
			t.Errorf("block %d has no proof: %v", h, err)
		}
		if b.Header.PayloadSize > 0 {
			transactions += checkReleasedPayload(t, a, b)
		}
	}
	if parent != tip.Hash || transactions != r.Transactions {
		t.Errorf("the chain ends in %s with %d transactions, want %s and %d", parent, transactions, tip.Hash,
			r.Transactions)
	}
}

func checkReleasedPayload(t *testing.T, a archive.Archive, b *types.Block) (transactions int) {
	t.Helper()
	data, err := a.Data(t.Context(), b)
	if err != nil {
		t.Fatalf("payload %d: %v", b.Height, err)
	}
	txs, err := (&archive.Entry{Block: b, Data: data}).Transactions()
	if err != nil {
		t.Fatal(err)
	}
	for _, tx := range txs {
		if at, err := a.Transaction(t.Context(), tx.Hash); err != nil || at.Height > b.Height {
			t.Errorf("transaction %s of block %d is indexed at %+v: %v", tx.Hash, b.Height, at, err)
		}
	}
	return len(txs)
}

package node_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/released"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

func TestArchiveOpensDataOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		if !r.FullNodes {
			continue
		}
		t.Run(r.Release+" on disk", func(t *testing.T) {
			a, err := archive.OpenDisk(r.Unpack(t, "node-disk/data/chain"), zerolog.Nop(),
				func(err error) { t.Error(err) })
			if err != nil {
				t.Fatal(err)
			}
			checkReleasedArchive(t, r, a)
		})
		t.Run(r.Release+" in PostgreSQL", func(t *testing.T) {
			url := pgtest.Start(t).New(t)
			restoreDump(t, url, filepath.Join(r.Unpack(t, "node-postgres"), "database.sql"))
			a, err := postgres.Open(t.Context(), url)
			if err != nil {
				t.Fatal(err)
			}
			checkReleasedArchive(t, r, a)
		})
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
	defer a.Close()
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

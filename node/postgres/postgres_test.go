package postgres_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// blocks returns archive entries in which each of two senders writes to two namespaces in every block.
func blocks(t testing.TB, count int) ([]archive.Entry, *types.Checkpoint) {
	t.Helper()
	c := apitest.NewChain(t, 1, 1)
	for i := range count {
		var txs []payload.Transaction
		for _, ns := range []types.NamespaceID{7, 42} {
			for _, sender := range []string{"alice", "robert"} {
				data := fmt.Appendf(nil, "%-40sblock %d", sender, i+1)
				txs = append(txs, payload.Transaction{Namespace: ns, Data: data})
			}
		}
		c.Append(txs...)
	}
	var out []archive.Entry
	for h := range c.Tip() + 1 {
		out = append(out, archive.Entry{Block: c.Blocks[h]})
		if len(c.Payloads[h]) > 0 {
			out[h].Data = &archive.Data{Raw: c.Payloads[h]}
		}
	}
	final, _ := c.Checkpoint(c.Tip())
	return out, final
}

func open(t testing.TB, url string) *postgres.Archive {
	t.Helper()
	a, err := postgres.Open(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.Close() })
	return a
}

// Transactions and their bytes can be found by namespace, sender, time and height.
func TestArchiveIsQueryableWithSQL(t *testing.T) {
	testsize.Slow(t)
	url := pgtest.Start(t).New(t)
	entries, final := blocks(t, 20)
	if err := open(t, url).Append(t.Context(), entries, final); err != nil {
		t.Fatal(err)
	}
	c, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close(t.Context()) }()
	found, err := c.Query(t.Context(), `select convert_from(data, 'UTF8') from transaction_data
		where namespace = 42 and sender = $1 and height >= 3 and time < (select time from blocks where height = 6)
		order by height`, fmt.Appendf(nil, "%-32s", "robert"))
	if err != nil {
		t.Fatal(err)
	}
	got, err := pgx.CollectRows(found, pgx.RowTo[string])
	var want []string
	for i := 3; i < 6; i++ {
		want = append(want, fmt.Sprintf("%-40sblock %d", "robert", i))
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, want %q; %v", got, want, err)
	}
}

// The second node gets ErrMoved, and can then read the block.
func TestAppendWritesEachBlockOnce(t *testing.T) {
	url := pgtest.Start(t).New(t)
	first, second := open(t, url), open(t, url)
	entries, final := blocks(t, 10)
	if err := first.Append(t.Context(), entries[:5], final); err != nil {
		t.Fatal(err)
	}
	if err := second.Append(t.Context(), entries[:7], final); !errors.Is(err, archive.ErrMoved) {
		t.Fatalf("the same blocks twice: %v", err)
	}
	if err := second.Append(t.Context(), entries[5:], final); err != nil {
		t.Fatal(err)
	}
	tip, err := first.Tip(t.Context())
	if last := entries[len(entries)-1].Block; err != nil || tip.Hash != last.Hash() {
		t.Errorf("the first one sees %+v, %v", tip, err)
	}
}

func TestOpenRejectsNewerSchema(t *testing.T) {
	testsize.Slow(t)
	url := pgtest.Start(t).New(t)
	if err := open(t, url).Close(); err != nil {
		t.Fatal(err)
	}
	c, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close(t.Context()) }()
	if _, err := c.Exec(t.Context(), "insert into schema_version (version) values (1000)"); err != nil {
		t.Fatal(err)
	}
	if _, err := postgres.Open(t.Context(), url); err == nil || !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("a schema of the future: %v", err)
	}
}

func TestOpenErrorsOmitPassword(t *testing.T) {
	for _, url := range []string{"postgres://me:hunter2@/db?host=/nowhere&sslmode=disable",
		"postgres://me:hunter2@%zz/db", "postgres://me:1/hunter2@/db?host=/nowhere",
		"host=/nowhere password=hunter2 port=x", "hunter2"} {
		if _, err := postgres.Open(t.Context(), url); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v", url, err)
		}
	}
}

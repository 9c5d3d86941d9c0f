package payload

import (
	"bytes"
	"encoding/hex"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// The test uses Espresso's reference vector (data/v1/transaction.json in espresso-network), whose hash is
// TX~EikfLslj3g6sIWRZYpN6ZuU1gadN77AHXmRA56yNnPrQ. The transaction is in namespace 12648430. Its 256 bytes come from
// ChaCha12 with the seed 1,0,0,0,23,0,0,0,200,1,0,0,210,30 followed by zeros.
func TestTransactionHashMatchesEspresso(t *testing.T) {
	text, err := os.ReadFile("testdata/transaction.hex")
	if err != nil {
		t.Fatal(err)
	}
	data, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil || len(data) != 256 {
		t.Fatalf("vector of %d bytes: %v", len(data), err)
	}
	got := Transaction{Namespace: 12648430, Data: data}.Hash()
	if want := "0x12291f2ec963de0eac21645962937a66e53581a74defb0075e6440e7ac8d9cfa"; got.String() != want {
		t.Errorf("hash %s, want %s", got, want)
	}
}

func randomTransactions(rng *rand.Rand, n, namespaces int) []Transaction {
	txs := make([]Transaction, n)
	for i := range txs {
		data := make([]byte, rng.IntN(300))
		for j := range data {
			data[j] = byte(rng.Uint32())
		}
		txs[i] = Transaction{types.NamespaceID(rng.IntN(namespaces)) * 1_000_000_007, data}
	}
	return txs
}

func TestBuildRoundTripsTransactions(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, n := range []int{0, 1, 2, 50, 1000} {
		txs := randomTransactions(rng, n, 1+n/3)
		b, table, err := Build(txs, 1<<20)
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckTable(table, uint64(len(b))); err != nil {
			t.Fatalf("%d transactions: %v", n, err)
		}
		got := slices.Collect(All(b, table))
		want := slices.Clone(txs)
		slices.SortStableFunc(want, func(a, b Transaction) int {
			return int(a.Namespace/1_000_000_007) - int(b.Namespace/1_000_000_007)
		})
		if !slices.EqualFunc(got, want, func(a, b Transaction) bool {
			return a.Namespace == b.Namespace &&
				bytes.Equal(a.Data, b.Data)
		}) {
			t.Fatalf("%d transactions: order or content changed", n)
		}
		counted := uint32(0)
		for _, row := range table {
			counted += row.Count
		}
		if int(counted) != n {
			t.Fatalf("the table counts %d of %d", counted, n)
		}
	}
}

func TestBuildRejectsOversizedPayload(t *testing.T) {
	txs := []Transaction{{1, make([]byte, 60)}, {2, make([]byte, 60)}}
	if _, _, err := Build(txs, 128); err != nil {
		t.Errorf("exactly the limit: %v", err)
	}
	if _, _, err := Build(txs, 127); !errors.Is(err, ErrOversize) {
		t.Errorf("one byte above: %v", err)
	}
	many := make([]Transaction, types.MaxNamespaces+1)
	for i := range many {
		many[i].Namespace = types.NamespaceID(i)
	}
	if _, _, err := Build(many, 1<<20); !errors.Is(err, ErrOversize) {
		t.Errorf("too many namespaces: %v", err)
	}
}

func TestParsingStopsAtTheFirstBadPrefix(t *testing.T) {
	for name, c := range map[string]struct {
		bytes []byte
		want  []string
	}{
		"empty":            {nil, nil},
		"two":              {[]byte("\x00\x00\x00\x01a\x00\x00\x00\x02bc"), []string{"a", "bc"}},
		"empty ones":       {[]byte("\x00\x00\x00\x00\x00\x00\x00\x00"), []string{"", ""}},
		"short prefix":     {[]byte("\x00\x00\x00\x01a\x00\x00\x00"), []string{"a"}},
		"length too large": {[]byte("\x00\x00\x00\x01a\x00\x00\x00\x03bc"), []string{"a"}},
		"rest is ignored":  {[]byte("\x00\x00\x00\x01a\xff\xff\xff\xff\x00\x00\x00\x01b"), []string{"a"}},
		"bad at once":      {[]byte("\x80\x00\x00\x00\x00\x00\x00\x01b"), nil},
	} {
		var got []string
		for tx := range Transactions(c.bytes, math.MaxUint32) {
			got = append(got, string(tx))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckTableRejectsInvalidTables(t *testing.T) {
	row := func(id types.NamespaceID, end, count uint32) types.Namespace {
		return types.Namespace{ID: id, End: end, Count: count}
	}
	for name, c := range map[string]struct {
		table []types.Namespace
		size  uint64
		good  bool
	}{
		"none":                  {nil, 0, true},
		"one":                   {[]types.Namespace{row(0, 8, 2)}, 8, true},
		"two":                   {[]types.Namespace{row(3, 8, 2), row(9, 20, 1)}, 20, true},
		"same id twice":         {[]types.Namespace{row(3, 8, 1), row(3, 20, 1)}, 20, false},
		"ids descend":           {[]types.Namespace{row(9, 8, 1), row(3, 20, 1)}, 20, false},
		"ends descend":          {[]types.Namespace{row(3, 20, 1), row(9, 8, 1)}, 8, false},
		"empty namespace":       {[]types.Namespace{row(3, 8, 1), row(9, 8, 1)}, 8, false},
		"first is empty":        {[]types.Namespace{row(3, 0, 1)}, 0, false},
		"short of the payload":  {[]types.Namespace{row(3, 8, 1)}, 9, false},
		"behind the payload":    {[]types.Namespace{row(3, 8, 1)}, 7, false},
		"no table":              {nil, 1, false},
		"counts none":           {[]types.Namespace{row(3, 8, 0)}, 8, false},
		"counts more than fits": {[]types.Namespace{row(3, 8, 3)}, 8, false},
		"too many rows":         {make([]types.Namespace, types.MaxNamespaces+1), 0, false},
		"size beyond 32 bits":   {[]types.Namespace{row(3, 8, 1)}, 1<<32 + 8, false},
	} {
		if err := CheckTable(c.table, c.size); (err == nil) != c.good || (err != nil && !errors.Is(err, ErrTable)) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzTransactions(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x01a\x00\x00\x00\x02bc"))
	f.Add([]byte("\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		var txs []Transaction
		read := 0
		for tx := range Transactions(b, math.MaxUint32) {
			txs = append(txs, Transaction{5, tx})
			read += PrefixSize + len(tx)
		}
		again, table, err := Build(txs, len(b))
		if err != nil || !bytes.Equal(again, b[:read]) {
			t.Fatalf("what was read is not what stood there: %v", err)
		}
		if err := CheckTable(table, uint64(read)); err != nil {
			t.Fatal(err)
		}
	})
}

// FuzzTable checks that reading a payload with any table that passes CheckTable stays within the payload.
func FuzzTable(f *testing.F) {
	f.Add([]byte("\x00\x08\x01\x01\x10\x01"), uint16(16))
	f.Fuzz(func(t *testing.T, raw []byte, size uint16) {
		var table []types.Namespace
		for ; len(raw) >= 3; raw = raw[3:] {
			table = append(table, types.Namespace{ID: types.NamespaceID(raw[0]), End: uint32(raw[1]),
				Count: uint32(raw[2])})
		}
		if CheckTable(table, uint64(size)) != nil {
			return
		}
		for range All(make([]byte, size), table) {
		}
		covered := uint32(0)
		for _, row := range table {
			start, end, ok := Find(table, row.ID)
			if !ok || start != covered || end <= start {
				t.Fatalf("namespace %d at %d to %d after %d", row.ID, start, end, covered)
			}
			covered = end
		}
		if covered != uint32(size) {
			t.Fatal("the namespaces do not cover the payload")
		}
	})
}

// Every operator indexes every transaction, and 16 MiB could hold four million empty ones, which would take 20 s and 2
// GB. The table must limit that cost, and transactions beyond its counts must be ignored.
func TestTableLimitsTransactionCount(t *testing.T) {
	const size = 4 * (MaxTransactions + 1)
	raw := make([]byte, size) // The payload consists of empty transactions.
	count := func(said uint32) (n int) {
		for range All(raw, []types.Namespace{{ID: 1, End: size, Count: said}}) {
			n++
		}
		return n
	}
	if n := count(3); n != 3 {
		t.Errorf("%d transactions, the table says 3", n)
	}
	if err := CheckTable([]types.Namespace{{ID: 1, End: size, Count: MaxTransactions}}, size); err != nil {
		t.Error(err)
	}
	for _, table := range [][]types.Namespace{{{ID: 1, End: size, Count: MaxTransactions + 1}},
		{{ID: 1, End: 8, Count: 2}, {ID: 2, End: size, Count: MaxTransactions - 1}}} {
		if err := CheckTable(table, size); !errors.Is(err, ErrTable) {
			t.Errorf("%d rows: %v", len(table), err)
		}
	}
	if _, _, err := Build(make([]Transaction, MaxTransactions+1), size); !errors.Is(err, ErrOversize) {
		t.Errorf("a payload that nobody votes for was built: %v", err)
	}
}

package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/api"
)

func trustOf(o *blobchaintest.Operator) *client.Verifier {
	return client.Trust(o.Chain.Domain, o.Chain.Epochs, o.Chain.Table(0))
}

func dialBlobs(t *testing.T, urls ...string) *client.Client {
	c := dial(t, urls...)
	client.WithBlobs()(c)
	return c
}

func TestFollowBlobsGivesTheSameResultFromEveryStart(t *testing.T) {
	o, texts := blobchaintest.Mixed(t)
	url, v := o.Serve(o), trustOf(o)
	var want []string
	for from := blobchaintest.MixedLast; from >= blobchaintest.MixedFirst; from-- {
		want = slices.Concat(texts[from], want)
		heights, got := follow(t, dialBlobs(t, url), v, from, int(blobchaintest.MixedLast-from+1))
		if !slices.Equal(got, want) || !slices.Equal(heights, upTo(from, blobchaintest.MixedLast)) {
			t.Errorf("from height %d: got %.40q at %v, want %q", from, got, heights, want)
		}
	}
	if _, raw := follow(t, dial(t, url), v, 36, 1); len(raw) != 2 || !blob.IsReference([]byte(raw[1])) {
		t.Errorf("without the option, Follow must deliver the references: %.40q", raw)
	}
}

func TestFollowBlobsNeverTreatsAnUnprovenBlobAsEmpty(t *testing.T) {
	o := blobchaintest.New(t, 1)
	h, v := o.Order(o.Reference(1, "hello")), trustOf(o)
	other := blobtest.NewBad(t, o.Chain.Table(0).Weights(), blob.Receipt{Namespace: 42}, []byte("hello"))
	for name, lie := range map[string]struct {
		opening []byte
		err     error
	}{
		"not found":            {err: api.ErrNotFound},
		"pruned":               {err: api.ErrPruned},
		"bad request":          {err: api.BadRequest("", "no")},
		"empty":                {},
		"other data":           {opening: []byte("\x00\x00\x00\x00\x05jello")},
		"no shares":            {opening: []byte{blob.OpeningBadEncoding, 1, 2, 0, 0, 0, 0}},
		"another blob's proof": {opening: other.Opening},
		"too long":             {opening: make([]byte, 1<<20)},
	} {
		var requests atomic.Int32
		recovers := o.ServeFaulty(func(_ types.Height, opening []byte) ([]byte, error) {
			if requests.Add(1) > 3 {
				return opening, nil
			}
			return lie.opening, lie.err
		})
		lies := o.ServeFaulty(func(types.Height, []byte) ([]byte, error) { return lie.opening, lie.err })
		if _, got := follow(t, dialBlobs(t, lies, recovers), v, h, 1); !slices.Equal(got, []string{"hello"}) {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

// Each blob has so many transactions that only three fit into the limit. Neither node responds before three requests
// have arrived.
func TestStreamBlobsFetchesInParallelWithinItsMemoryLimit(t *testing.T) {
	o := blobchaintest.New(t, 1)
	var references [][]byte
	txs := make([][]byte, 1<<18)
	for i := range 5 {
		txs[0] = []byte{byte(i)}
		references = append(references, o.Sign(o.Encode(blobtest.New, 1, txs...)))
	}
	h := o.Order(references...)
	parallel, reached := context.WithCancel(t.Context())
	defer reached()
	var requests, delivered atomic.Int32
	var used [2]atomic.Bool
	var urls []string
	for i := range used {
		urls = append(urls, o.ServeFaulty(func(_ types.Height, opening []byte) ([]byte, error) {
			if used[i].Store(true); requests.Add(1) == 3 {
				reached()
			}
			if number := int32(opening[5]); number >= delivered.Load()+3 {
				t.Errorf("blob %d was requested after %d deliveries", number, delivered.Load())
			}
			<-parallel.Done()
			return opening, nil
		}))
	}
	c := dial(t, urls...)
	client.WithTimeout(time.Minute)(c)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := c.StreamBlobs(ctx, trustOf(o), h, 42, client.BlobRules{}, func(p *client.BlockPart) error {
		if p.Last {
			return errEnough
		}
		if want := delivered.Add(1) - 1; int32(p.Transactions[0].Data[0]) != want {
			return fmt.Errorf("blob %d is out of order", want)
		}
		return nil
	})
	if !errors.Is(err, errEnough) || delivered.Load() != 5 || !used[0].Load() || !used[1].Load() {
		t.Errorf("%d blobs; nodes used: %t, %t: %v", delivered.Load(), used[0].Load(), used[1].Load(), err)
	}
}

func TestStreamBlobsAppliesARollupsRules(t *testing.T) {
	o, _ := blobchaintest.Mixed(t)
	rules := client.BlobRules{First: 33, Select: func(_ *client.Namespace, e []blob.Entry) []blob.Entry {
		return e[:min(len(e), 1)]
	}}
	var got []string
	err := dial(t, o.Serve(o)).StreamBlobs(t.Context(), trustOf(o), 33, 42, rules, func(p *client.BlockPart) error {
		if got = append(got, textsOf(&client.Namespace{Transactions: p.Transactions})...); p.Last {
			return errEnough
		}
		return nil
	})
	if !errors.Is(err, errEnough) || !slices.Equal(got, []string{"one", blob.Magic}) {
		t.Errorf("got %q: %v", got, err)
	}
}

// falseAuthor orders its own transaction in place of every submitted blob.
type falseAuthor struct {
	*blobchaintest.Operator
	tx    []byte
	index uint32
}

func (a falseAuthor) SubmitBlob(context.Context, types.NamespaceID, []byte) (schema.OrderedBlob, error) {
	return schema.OrderedBlob{Height: uint64(a.Order(a.tx)), Index: a.index}, nil
}

func TestSubmitBlobProvesThatItsTransactionsAreFinal(t *testing.T) {
	o := blobchaintest.New(t, 1)
	v, txs := trustOf(o), [][]byte{[]byte("a"), []byte("b")}
	right := o.Encode(blobtest.New, 1, txs...)
	short, encoder := right, blobtest.Encoder(t, o.Chain.Table(0).Weights())
	short.Count = 1
	data, _ := blob.Pack(txs)
	claim, _ := encoder.Encode(data, short.Claim().Table, encoder.Params().KeepNone())
	short.Commitment = claim.Commitment
	for name, author := range map[string]falseAuthor{
		"another blob":  {o, o.Reference(1, "other"), 0},
		"no quorum":     {o, o.Sign(right, 0, 1), 0},
		"badly encoded": {o, o.Sign(o.Encode(blobtest.NewBad, 1, txs...)), 0},
		"a lower count": {o, o.Sign(short), 0},
		"no such index": {o, []byte("plain"), 1},
	} {
		if _, err := dial(t, o.Serve(author)).SubmitBlob(t.Context(), v, 42, txs); !errors.Is(err, client.ErrProof) {
			t.Errorf("%s: got %v, want ErrProof", name, err)
		}
	}
	c := dialBlobs(t, o.Serve(falseAuthor{o, []byte("plain"), 0}), o.Serve(o))
	at, err := c.SubmitBlob(t.Context(), v, 42, txs)
	if err != nil {
		t.Fatal(err)
	}
	if _, got := follow(t, c, v, types.Height(at.Height), 1); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("height %d has %q", at.Height, got)
	}
}

// blobSeller is a reservation whose header shows what it was charged for.
type blobSeller string

func (s blobSeller) Send(ctx context.Context, hash types.Hash, size int, request client.ReservedRequest) error {
	return request(ctx, string(s), http.Header{"Charged": {fmt.Sprint(hash, size)}})
}

func TestSubmitBlobUsesTheReservation(t *testing.T) {
	o := blobchaintest.New(t, 3)
	data, handler := []byte("\x00\x00\x00\x01a"), o.Handler(o)
	seller := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Charged") == fmt.Sprint(blob.SubmissionHash(42, data), len(data)) {
			handler.ServeHTTP(w, r)
		}
	}))
	defer seller.Close()
	c := dial(t, o.Serve(nil))
	client.WithReservation(blobSeller(seller.URL))(c)
	if _, err := c.SubmitPackedBlob(t.Context(), trustOf(o), 42, data); err != nil {
		t.Fatal(err)
	}
}

func TestBlobsRejectUnsafeCombinations(t *testing.T) {
	o := blobchaintest.New(t, 3)
	c, v, ctx := dialBlobs(t, o.Serve(o)), trustOf(o), t.Context()
	stop := func(*client.Namespace) error { return errEnough }
	if err := c.Follow(ctx, verifier(o.Chain), 1, 42, stop); !errors.Is(err, client.ErrTable) {
		t.Errorf("a verifier without the length of an epoch: %v", err)
	}
	_, errFair := c.SubmitBlob(ctx, v, 42, [][]byte{fair.Submission([]byte("a"))})
	_, errEncrypted := c.SubmitBlob(ctx, v, 42, [][]byte{[]byte("espresso/cipher\x01")})
	errs := []error{
		errFair, errEncrypted,
		c.FollowProtected(ctx, v, 1, 42, client.Protection{FairOrder: true}, stop),
		c.FollowDecrypted(ctx, v, 1, 42, func(*client.Decrypted) error { return errEnough }),
		c.Ordered(ctx, v, 1, market.Terms{}, 0, nil, stop),
		c.Sold(ctx, v, 1, new(market.Marketplace), 42, nil, nil),
	}
	client.WithDecryption()(c)
	for i, err := range append(errs, c.Follow(ctx, v, 1, 42, stop)) {
		if !errors.Is(err, client.ErrBlobCombination) {
			t.Errorf("call %d: got %v", i, err)
		}
	}
}

package availability

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/store"
)

// rangeCluster is a cluster whose operators also serve ranges, and in which operator 0 keeps only its shares.
type rangeCluster struct {
	*cluster
	committee []types.OperatorIndex
	blocks    []*types.Block // by height, without genesis
	payloads  [][]byte
	corrupt   bool                  // the next response to a range has a wrong byte
	ranges    []types.OperatorIndex // the operators that were asked for a range
}

// newRangeCluster creates n equal operators, of which the last members form the DA committee.
func newRangeCluster(t *testing.T, n, members int) *rangeCluster {
	w := &rangeCluster{cluster: newCluster(t, slices.Repeat([]types.Weight{1}, n)...)}
	for i := n - members; i < n; i++ {
		w.committee = append(w.committee, types.OperatorIndex(i))
	}
	w.useStore(w.stores[0])
	return w
}

func (w *rangeCluster) useStore(s Store) {
	l, err := New(Config{MaxPayload: 4 << 20, SharesOnly: true, Report: w.layers[1].cfg.Report,
		DACommittee: func(types.Epoch) []types.OperatorIndex { return w.committee }}, s, w)
	if err == nil {
		err = l.Open(testEpoch, w.weights, Membership{Member: true})
	}
	if err != nil {
		w.t.Fatal(err)
	}
	w.layers[0] = l
}

// FetchRange implements RangeFetcher.
func (w *rangeCluster) FetchRange(ctx context.Context, _ types.Epoch, to types.OperatorIndex, raw []byte,
	limit int) ([]byte, error) {
	w.mu.Lock()
	w.ranges = append(w.ranges, to)
	act, corrupt := w.acts[to], w.corrupt
	w.corrupt = false
	w.mu.Unlock()
	if act == nil {
		act = w.layers[to].ServeRange
	}
	response, err := act(ctx, raw)
	if len(response) > limit {
		return nil, errors.New("response above the limit")
	}
	if corrupt {
		response[len(response)-1] ^= 1
	}
	return response, err
}

// add appends a block. Afterward, the DA committee has its payload, and all operators but the first have their shares.
func (w *rangeCluster) add(size int) (*types.Block, []byte) {
	leader := w.committee[0]
	b, d, data := w.propose(leader, size+len(w.blocks))
	b.Height = types.Height(len(w.blocks) + 1)
	for i := 1; i < len(w.stores); i++ {
		w.stores[i].shares[keyOf(b)] = d.Share(types.OperatorIndex(i))
	}
	for _, i := range w.committee {
		w.stores[i].payloads[keyOf(b)] = w.stores[leader].payloads[keyOf(b)]
	}
	w.blocks, w.payloads = append(w.blocks, b), append(w.payloads, data)
	return b, data
}

func (w *rangeCluster) reader(bytesPerSecond int) *Reader {
	return NewReader(w.layers[0], bytesPerSecond, func(h types.Height) *types.Block {
		if int(h) > len(w.blocks) {
			return nil
		}
		return w.blocks[h-1]
	})
}

func (w *rangeCluster) wantPayload(i int, d *Data, err error) {
	w.t.Helper()
	if err != nil || d == nil || !bytes.Equal(d.Payload, w.payloads[i]) {
		w.t.Fatalf("wrong or missing payload at height %d: %v", i+1, err)
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func sizeOfDirectory(t *testing.T, dir string) (size int64) {
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, entry := range entries {
		info, err := entry.Info()
		must(t, err)
		size += info.Size()
	}
	return size
}

// Operator 0 has a real store. Its payloads arrive as links to batch files, with the size that they have at 3 MB/s.
func TestSharesOnlyRetainsLittleAndLosesNothing(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	const operators, members, size = 64, 20, 430_000
	w, dir, batches := newRangeCluster(t, operators, members), t.TempDir(), t.TempDir()
	disk, err := store.Open(dir, store.SmallOptions())
	must(t, err)
	w.useStore(store.Unsynced{Store: disk})
	ordered, tree, parent := 0, types.EmptyTree(), types.Hash{}
	for i := range testsize.Choose(256, 16) {
		b, data := w.add(size)
		file := filepath.Join(batches, fmt.Sprint(i))
		must(t, os.WriteFile(file, data, 0o600))
		parts := []store.Part{{File: file, Size: len(data)}}
		must(t, w.layers[0].AdoptLinked(t.Context(), b, data, b.Namespaces, parts))
		b.Parent = parent
		ordered, parent, tree = ordered+len(data), b.Hash(), tree.Append(b.Hash())
		must(t, disk.Decide([]store.Decided{{Block: b, Hash: parent, Tree: tree}}, nil, types.QC{}), os.Remove(file))
	}
	must(t, disk.Trim(t.Context(), store.TrimPolicy{Height: disk.Tip().Height, TimestampMs: math.MaxUint64,
		Reduce: w.layers[0].Reduce}), disk.Close())
	// Reopening the store removes its write-ahead logs, whose size does not grow with the chain.
	disk, err = store.Open(dir, store.SmallOptions())
	must(t, err, disk.Close())
	ratio := float64(sizeOfDirectory(t, dir)) / float64(ordered)
	if t.Logf("%.3f bytes on disk per ordered byte, after %d MB", ratio, ordered/1e6); ratio >= 0.15 {
		t.Error("the store retains too much")
	}
	disk, err = store.Open(dir, store.SmallOptions())
	must(t, err)
	defer func() { must(t, disk.Close()) }()
	w.useStore(store.Unsynced{Store: disk})

	// There is no relay. The DA committee and another third of the stake go offline, and so does one more operator, so
	// that the shares of operator 0 are needed.
	for i := range types.OperatorIndex(members + (operators-1)/3 + 1) {
		w.act(crashed, operators-1-i)
	}
	reader := w.reader(1 << 40)
	for i, b := range w.blocks {
		d, err := reader.Read(t.Context(), b)
		w.wantPayload(i, d, err)
		if record, err := disk.Payload(testEpoch, b.Header.Payload); record != nil || err != nil {
			t.Fatalf("the payload at height %d is stored: %v", b.Height, err)
		}
	}
}

func TestReduceKeepsWhatTheRoleRequires(t *testing.T) {
	w := newRangeCluster(t, 4, 1)
	b, _ := w.add(5000)
	k := keyOf(b)
	w.stores[0].payloads[k] = w.stores[3].payloads[k]
	if keep, err := w.layers[0].Reduce(t.Context(), k.Epoch, k.Commitment); err != nil || keep != store.KeepShare ||
		w.stores[0].shares[k] == nil {
		t.Errorf("an ordinary operator keeps %d, or did not compute its share: %v", keep, err)
	}
	w.committee = []types.OperatorIndex{0}
	if keep, err := w.layers[0].Reduce(t.Context(), k.Epoch, k.Commitment); err != nil || keep != store.KeepPayload {
		t.Errorf("a member of the DA committee keeps %d: %v", keep, err)
	}
	must(t, w.layers[0].Open(k.Epoch+1, w.weights, Membership{}))
	if keep, err := w.layers[0].Reduce(t.Context(), k.Epoch+1, k.Commitment); err != nil || keep != store.KeepNothing {
		t.Errorf("a node outside the committee keeps %d: %v", keep, err)
	}
	if _, err := w.layers[0].Reduce(t.Context(), k.Epoch+2, k.Commitment); !errors.Is(err, ErrUnknownEpoch) {
		t.Errorf("closed epoch: %v", err)
	}
}

func TestRetrieveRangeUsesCommitteeAndThenShares(t *testing.T) {
	w := newRangeCluster(t, 10, 3)
	for range 4 * RangePayloads {
		w.add(3000)
	}
	retrieve := func(number int, reduced bool) {
		t.Helper()
		from := number * RangePayloads
		for i, d := range w.layers[0].RetrieveRange(t.Context(), w.blocks[from:from+RangePayloads], reduced) {
			w.wantPayload(from+i, d, nil)
			k := keyOf(w.blocks[from+i])
			if w.stores[0].shares[k] == nil || (w.stores[0].payloads[k] == nil) != reduced {
				t.Fatalf("wrong data is stored for height %d", from+i+1)
			}
		}
	}
	retrieve(0, false)
	retrieve(1, true)
	if len(w.asked) > 0 || len(w.ranges) != 2 || w.ranges[0] == w.ranges[1] {
		t.Errorf("asked %v for ranges and %v for single payloads; want two different members", w.ranges, w.asked)
	}
	w.corrupt = true
	if retrieve(2, false); len(w.asked) > 0 || !w.reasons()[report{w.ranges[2], WrongData}] {
		t.Errorf("after a corrupt range: asked %v for single payloads, and reported %v", w.asked, w.reasons())
	}
	w.act(crashed, w.committee...)
	retrieve(3, true)
}

func TestServeRangeLimitsRequestAndResponse(t *testing.T) {
	w := newRangeCluster(t, 4, 1)
	b, _ := w.add(RangeBytes / 2)
	request := func(count int) []byte {
		out := types.Writer{}
		out.U8(wireVersion)
		out.U64(uint64(testEpoch))
		out.U32(uint32(count))
		out.Raw(bytes.Repeat(b.Header.Payload[:], count))
		return out.Bytes()
	}
	if got, err := w.layers[3].ServeRange(t.Context(), request(RangePayloads)); err != nil || len(got) > RangeBytes ||
		len(got) < RangeBytes/2 {
		t.Errorf("response of %d bytes, %v", len(got), err)
	}
	for _, raw := range [][]byte{nil, request(RangePayloads + 1), request(2)[:50], append(request(1), 0)} {
		_, err := w.layers[3].ServeRange(t.Context(), raw)
		wantReason(t, "malformed request", err, Malformed)
	}
}

func TestReaderFetchesAheadAndCaches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newRangeCluster(t, 4, 2)
		for range 100 {
			w.add(3000)
		}
		for _, order := range []func([]*types.Block){func([]*types.Block) {}, slices.Reverse[[]*types.Block]} {
			blocks, reader := slices.Clone(w.blocks), w.reader(1<<30)
			order(blocks)
			w.asked, w.ranges = nil, nil
			for _, b := range slices.Concat(blocks, blocks) {
				d, err := reader.Read(t.Context(), b)
				w.wantPayload(int(b.Height-1), d, err)
			}
			if requests := len(w.asked) + len(w.ranges); requests > 6 || len(w.stores[0].payloads) > 0 {
				t.Errorf("%d requests for 100 payloads, of which %d were stored", requests, len(w.stores[0].payloads))
			}
		}
	})
}

func TestReaderCacheIsBounded(t *testing.T) {
	reader, d := newRangeCluster(t, 4, 1).reader(1), &Data{Payload: make([]byte, 1<<20)}
	for i := range 200 {
		reader.add(key{Epoch: types.Epoch(i)}, d)
	}
	if len(reader.cache) > readCacheBytes>>20 || reader.cached(key{Epoch: 199}) == nil {
		t.Errorf("%d MiB are cached, or the newest payload is not", len(reader.cache))
	}
}

func TestReaderLimitsConcurrencyAndRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newRangeCluster(t, 4, 1)
		for range concurrentReads + 1 {
			w.add(1 << 20)
		}
		read := func(r *Reader, b *types.Block) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := r.Read(ctx, b)
			return err
		}
		slow := w.reader(1000)
		for _, b := range w.blocks {
			_ = read(slow, b)
		}
		if err := read(slow, w.blocks[concurrentReads]); !errors.Is(err, ErrUnavailable) || slow.Fetched() == 0 ||
			slow.Fetched() > 5<<20 {
			t.Errorf("fetched %d bytes at 1000 per second: %v", slow.Fetched(), err)
		}

		w.act(hanging, 1, 2, 3)
		var busy sync.WaitGroup
		defer busy.Wait()
		fast := w.reader(1 << 40)
		for _, b := range w.blocks[:concurrentReads] {
			busy.Go(func() { _ = read(fast, b) })
		}
		synctest.Wait()
		last := w.blocks[concurrentReads]
		if err := read(fast, last); !errors.Is(err, ErrUnavailable) {
			t.Errorf("one read too many: %v", err)
		}
		must(t, w.stores[0].PutPayload(testEpoch, last.Header.Payload, w.stores[3].payloads[keyOf(last)]))
		if err := read(fast, last); err != nil {
			t.Errorf("a stored payload must not wait for the limits: %v", err)
		}
	})
}

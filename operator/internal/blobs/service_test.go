package blobs

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// fixture is operator 0 of a chain with epochs of 16 blocks. Operator 1 has twice the stake of each other one.
type fixture struct {
	*Service
	t                     testing.TB
	keys                  []*bls.SecretKey
	table                 *committee.Committee
	tip, horizon, missing types.Height
	extension             types.Height // the blocks that this node retains beyond the promised period
	blocks                map[types.Height]payload.Transaction
	free                  uint64
	began                 time.Time                  // the timestamp of all blocks
	padding               int                        // the additional bytes of a submitted blob
	replies               map[byte][]byte            // replace the signatures of other operators
	served                map[blob.ID]*blobtest.Blob // the blobs whose shares the other operators have
	fetches, payloadReads atomic.Int32
}

func newFixture(t testing.TB) *fixture {
	f := &fixture{t: t, blocks: map[types.Height]payload.Transaction{}, free: 1 << 30, began: time.Now()}
	var members []committee.Member
	for i, weight := range []types.Weight{1, 2, 1, 1} {
		key, _ := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i)}))
		f.keys = append(f.keys, key)
		members = append(members, committee.Member{Operator: types.Address{byte(i)}, Key: key.Public(), Weight: weight})
	}
	table, err := committee.New(0, types.Hash{}, members)
	f.want(err, nil)
	f.table = table.WithTerms(committee.Terms{Protocol: types.ProtocolLatest})
	f.start(filepath.Join(t.TempDir(), "blobs"))
	return f
}

// start creates the service, with space for 10 small shares.
func (f *fixture) start(dir string) {
	layer, err := availability.New(availability.Config{}, nil, nil)
	f.want(err, nil)
	for e := range types.Epoch(8) {
		f.want(layer.Open(e, f.table.Weights(), availability.Membership{Member: true}), nil)
	}
	store := NewStore(dir, Limits{Bytes: 10 * minCost, KeepFree: 1 << 20, Free: func() uint64 { return f.free }})
	data, err := availability.NewBlobs(layer, store.Share, f, 1<<20)
	f.want(err, nil)
	f.Service = New(Config{Params: types.Params{EpochBlocks: 16}, Crypto: verify.BLS{}, Chain: f, Store: store,
		Data: data, Network: f, Sign: func(s types.Statement) (types.Signature, error) {
			if share, _ := store.Share(s.(blob.Receipt).ID()); share == nil {
				f.t.Error("a receipt was signed before its share was stored")
			}
			return f.keys[0].Sign(types.Digest(types.Hash{}, s)), nil
		}})
	f.arrivalTime = 0
	f.want(f.load(), nil)
}

func (f *fixture) Tip() types.Height              { return f.tip }
func (f *fixture) IsCurrent(types.Height) bool    { return true }
func (f *fixture) Horizon() (types.Height, error) { return f.horizon, nil }

func (f *fixture) RepairHorizon() (types.Height, error) { return f.horizon + f.extension, nil }

func (f *fixture) Await(_ context.Context, h types.Height) error { f.tip = h; return nil }

func (f *fixture) Committee(context.Context, types.Epoch) (*committee.Committee, error) {
	return f.table, nil
}

func (f *fixture) Block(_ context.Context, h types.Height) (*types.Block, error) {
	b := &types.Block{}
	b.Header.PayloadSize, b.Header.TimestampMs = uint64(len(f.blocks[h].Data)), uint64(f.began.UnixMilli())
	return b, nil
}

func (f *fixture) Payload(_ context.Context, h types.Height) ([]byte, []types.Namespace, error) {
	if f.payloadReads.Add(1); h == f.missing {
		return nil, nil, api.ErrUnavailable
	}
	return payload.Build([]payload.Transaction{f.blocks[h]}, 1<<20)
}

func (f *fixture) Transaction(_ context.Context, hash types.Hash) (*api.Location, error) {
	for h, tx := range f.blocks {
		if tx.Hash() == hash {
			return &api.Location{Height: h}, nil
		}
	}
	return nil, api.ErrNotFound
}

func (f *fixture) Request(_ context.Context, to types.Address, _ p2p.Protocol, body []byte) ([]byte, error) {
	if reply, ok := f.replies[to[0]]; ok {
		return reply, nil
	}
	sig := f.keys[to[0]].Sign(types.Digest(types.Hash{}, blob.ReadReceipt(types.NewReader(body))))
	return sig[:], nil
}

func (f *fixture) Fetch(_ context.Context, _ types.Epoch, from types.OperatorIndex, request []byte,
	_ int) ([]byte, error) {
	f.fetches.Add(1)
	if b := f.served[f.Data.Requested(request)]; b != nil {
		return append([]byte{1}, b.Shares[from]...), nil
	}
	return nil, p2p.ErrNotFound
}

func (f *fixture) want(got, want error) {
	f.t.Helper()
	if !errors.Is(got, want) {
		f.t.Fatalf("got %v, want %v", got, want)
	}
}

func (f *fixture) newBlob(from types.Height, id int) *blobtest.Blob {
	return blobtest.New(f.t, f.table.Weights(), blob.Receipt{Epoch: f.Params.EpochOf(from), From: from},
		[]byte{byte(id)})
}

func (f *fixture) send(author byte, b *blobtest.Blob) error {
	sig, err := f.Receive(f.t.Context(), p2p.Caller{Operator: types.Address{author}},
		encodeRequest(b.Receipt, wholeQuota, b.Shares[0]))
	if err == nil && len(sig) == 0 {
		return api.ErrBlobQuota
	}
	return err
}

func (f *fixture) orderAt(h types.Height, b *blobtest.Blob) {
	f.blocks[h] = payload.Transaction{Data: blobtest.Sign(f.t, types.Hash{}, b.Receipt, f.keys)}
}

// advance processes the blocks up to tip, and checks that exactly the given shares are stored and charged.
func (f *fixture) advance(tip types.Height, stored ...*blobtest.Blob) {
	f.t.Helper()
	f.tip = tip
	if err := errors.Join(f.settle(f.t.Context(), tip), f.prune(tip)); f.missing == 0 {
		f.want(err, nil)
	}
	for i, b := range stored {
		if share, _ := f.Store.Share(b.ID()); !bytes.Equal(share, b.Shares[0]) ||
			f.Store.shareSize(b.ID()) < len(share) {
			f.t.Fatalf("height %d: share %d is missing", tip, i)
		}
	}
	files, _ := filepath.Glob(filepath.Join(f.Store.dir, "*", "0x*"))
	if _, total, _ := f.Store.space(f.Self); len(files) != len(stored) || total != int64(len(stored))*minCost {
		f.t.Fatalf("height %d: %d files and %d bytes, want %d shares", tip, len(files), total, len(stored))
	}
}

func TestServiceDeletesSharesOnlyAfterReadingTheirWholeWindow(t *testing.T) {
	f := newFixture(t)
	inGap, late, never := f.newBlob(3, 1), f.newBlob(3, 2), f.newBlob(3, 3)
	f.want(errors.Join(f.send(1, inGap), f.send(1, late), f.send(1, never)), nil)
	f.orderAt(10, inGap)
	f.orderAt(32, late)
	f.orderAt(33, never)
	f.missing = 10
	f.advance(40, inGap, late, never)
	f.start(f.Store.dir)
	f.missing = 0
	f.advance(31, inGap, late, never)
	f.advance(40, inGap, late)
	f.start(f.Store.dir)
	f.horizon = 32
	f.advance(50, inGap, late)
	f.horizon = 33
	f.advance(50)
}

func TestServiceDoesNotWaitForAnExpiredBlock(t *testing.T) {
	f := newFixture(t)
	retained, never := f.newBlob(3, 1), f.newBlob(3, 2)
	f.want(errors.Join(f.send(1, retained), f.send(1, never)), nil)
	f.orderAt(11, retained)
	f.missing, f.horizon = 10, 10
	f.advance(40, retained, never)
	f.horizon = 11
	f.advance(40, retained)
}

func TestServiceHonorsEveryReceiptForOneBlob(t *testing.T) {
	for _, ordered := range []int{0, 1} {
		f := newFixture(t)
		both := []*blobtest.Blob{f.newBlob(3, 1), f.newBlob(9, 1)}
		f.want(errors.Join(f.send(1, both[0]), f.send(2, both[1])), nil)
		f.orderAt(both[ordered].From, both[ordered])
		f.start(f.Store.dir)
		f.advance(40, both[0])
	}
}

func TestServiceKeepsShareWithDamagedHeader(t *testing.T) {
	f := newFixture(t)
	b := f.newBlob(1, 1)
	f.want(f.send(1, b), nil)
	damaged := append(header{}.encode(), b.Shares[0]...)
	damaged[5] ^= 1
	f.want(os.WriteFile(f.Store.path(b.ID())+pendingSuffix, damaged, 0o600), nil)
	f.start(f.Store.dir)
	f.want(f.send(2, f.newBlob(9, 1)), nil) // This receipt for the same blob is never ordered.
	f.advance(40, b)
}

func TestBlobIsReportedAsPrunedOnlyAfterTheRetentionPeriod(t *testing.T) {
	f := newFixture(t)
	f.orderAt(5, f.newBlob(1, 1))
	for horizon, want := range map[types.Height]error{5: availability.ErrUnavailable, 6: api.ErrPruned} {
		f.horizon = horizon
		_, err := f.Blob(t.Context(), 5, 0, 0)
		f.want(err, want)
	}
}

func TestServiceLimitsAuthorsByStakeAndFreeSpace(t *testing.T) {
	f := newFixture(t)
	for author, quota := range map[byte]int{1: 4, 2: 2} {
		for i := range quota {
			f.want(f.send(author, f.newBlob(1, 10*int(author)+i)), nil)
		}
		f.start(f.Store.dir)
		f.want(f.send(author, f.newBlob(1, 99)), api.ErrBlobQuota)
	}
	f.free = 1<<20 + minCost - 1
	f.want(f.send(3, f.newBlob(1, 99)), api.ErrBlobQuota)
	f.free++
	f.want(f.send(3, f.newBlob(1, 99)), nil)
}

func TestServiceSignsNoReceiptThatItCannotHonor(t *testing.T) {
	for name, change := range map[string]func(*fixture, *blobtest.Blob){
		"corrupt share":   func(_ *fixture, b *blobtest.Blob) { b.Shares[0][9] ^= 1 },
		"no share":        func(_ *fixture, b *blobtest.Blob) { b.Shares[0] = nil },
		"other namespace": func(_ *fixture, b *blobtest.Blob) { b.Namespace++ },
		"other epoch":     func(_ *fixture, b *blobtest.Blob) { b.Epoch++ },
		"expired":         func(f *fixture, _ *blobtest.Blob) { f.tip = 32 },
		"not upgraded":    func(f *fixture, _ *blobtest.Blob) { f.table = f.table.WithTerms(committee.Terms{}) },
		"failing disk": func(f *fixture, b *blobtest.Blob) {
			f.want(os.MkdirAll(f.Store.path(b.ID())+pendingSuffix, 0o700), nil)
		},
	} {
		f := newFixture(t)
		b := f.newBlob(1, 1)
		if change(f, b); f.send(1, b) == nil {
			t.Errorf("%s: the receipt was signed", name)
		}
	}
	f := newFixture(t)
	b := f.newBlob(1, 1)
	f.want(f.send(9, b), api.ErrBlobsOff)
	_, err := f.Receive(t.Context(), p2p.Caller{}, encodeRequest(b.Receipt, wholeQuota+1, b.Shares[0]))
	f.want(err, types.ErrMalformed)
}

// submit submits a blob. Its references are ordered after the given numbers of blocks.
func (f *fixture) submit(id byte, reserved bool, delays ...types.Height) error {
	data, err := blob.Pack([][]byte{append(make([]byte, f.padding), id)})
	f.want(err, nil)
	at, err := f.Submit(f.t.Context(), Submission{Data: data, Reserved: reserved, OnSend: func() {},
		Queue: func(tx payload.Transaction, _ types.Hash) error {
			f.blocks[f.tip+delays[0]], delays = tx, delays[1:]
			return nil
		}})
	if err == nil {
		_, _, invalid := f.referenceAt(f.t.Context(), types.Height(at.Height), 0, 0)
		f.want(invalid, nil)
	}
	return err
}

func TestSubmitDispersesAgainIfTheReferenceExpires(t *testing.T) {
	f := newFixture(t)
	f.Store.limits.Bytes = 0
	f.want(f.submit(1, false, 33, 2), nil)
	f.want(f.submit(2, false, 99, 99, 99), api.ErrBlobBusy)
}

func TestSubmitKeepsPartOfTheQuotaForReservations(t *testing.T) {
	f := newFixture(t)
	f.Reservations, f.Store.limits.Bytes = true, 20*minCost // Small free blobs get one of this node's four shares.
	f.want(f.submit(1, false, 1), nil)
	f.want(f.submit(2, false, 1), api.ErrBlobQuota)
	f.padding = smallBlob
	f.Store.limits.Bytes *= 4 // Large ones get 8 of 16, and each needs about three.
	f.want(errors.Join(f.submit(3, false, 1), f.submit(4, false, 1)), nil)
	f.want(f.submit(5, false, 1), api.ErrBlobQuota)
	f.freeRate.SetBurst(0)
	f.want(f.submit(2, false, 1), api.ErrBlobBusy)
	f.want(f.submit(2, true, 1), nil)
}

func TestSubmitExplainsWhyThereIsNoQuorum(t *testing.T) {
	for want, reply := range map[error][]byte{api.ErrBlobQuota: nil, api.ErrBlobBusy: {1}} {
		f := newFixture(t)
		f.replies = map[byte][]byte{1: reply}
		f.want(f.submit(1, false), want)
	}
	f := newFixture(t)
	f.table = f.table.WithTerms(committee.Terms{Protocol: blob.Protocol - 1})
	f.want(f.submit(1, false), api.ErrBlobsOff)
}

func TestAwaitQuorumSkipsInvalidSignatures(t *testing.T) {
	f := newFixture(t)
	r := f.newBlob(1, 1).Receipt
	for _, order := range [][]types.OperatorIndex{{0, 1, 3}, {0, 3, 1}} {
		responses := make(chan response, 4)
		responses <- response{from: 2, sig: f.keys[2].Sign(types.Hash{})}
		for _, i := range order {
			responses <- response{from: i, sig: f.keys[i].Sign(types.Digest(types.Hash{}, r))}
		}
		ref, err := f.awaitQuorum(t.Context(), f.table, r, responses)
		f.want(err, nil)
		f.want(f.table.VerifyAggregate(types.NewBitmap(order...), types.Digest(types.Hash{}, r), ref.Sig), nil)
	}
}

func FuzzReceive(f *testing.F) {
	b := newFixture(f).newBlob(1, 1)
	f.Add(encodeRequest(b.Receipt, wholeQuota, b.Shares[0]))
	f.Fuzz(func(t *testing.T, request []byte) {
		sig, err := newFixture(t).Receive(t.Context(), p2p.Caller{}, request)
		if err == nil && len(sig) > 0 && !bytes.HasSuffix(request, b.Shares[0]) {
			t.Fatal("a changed share was accepted")
		}
	})
}

func FuzzRecords(f *testing.F) {
	f.Add(header{from: 1, until: 2}.encode())
	f.Add(usage{{1}: 2}.encode())
	f.Add([]byte{fileVersion})
	f.Add(segment{3: {{}}}.encode(0))
	f.Add(make([]byte, 4*segmentBlocks)) // This segment has no checksum yet, so its mutations can be valid.
	f.Fuzz(func(t *testing.T, raw []byte) {
		for _, record := range [][]byte{raw, encodeRecord(raw)} {
			if h, err := decodeHeader(record); err == nil && !bytes.Equal(h.encode(), record) {
				t.Fatal("the header is not canonical")
			}
			if u, err := decodeUsage(record); err == nil && len(u.encode()) > len(record) {
				t.Fatal("the usage has more entries than its record")
			}
			if s, err := decodeSegment(0, record); err == nil && !bytes.Equal(s.encode(0), record) {
				t.Fatal("the segment is not canonical")
			}
		}
	})
}

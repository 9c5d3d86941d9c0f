package vault

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{0xA5}}

// keys caches the test keys, because computing a G2 point costs more than simulating a crash.
var keys sync.Map

func newKey(t testing.TB, seed byte) *bls.SecretKey {
	t.Helper()
	if k, ok := keys.Load(seed); ok {
		return k.(*bls.SecretKey)
	}
	b := make([]byte, 32)
	b[31], b[0] = seed, 1
	k, err := bls.SecretKeyFromBytes(b)
	if err != nil {
		t.Fatal(err)
	}
	keys.Store(seed, k)
	return k
}

func steady(view types.View) types.Slot { return types.Slot{View: view} }

func vote(view types.View, block byte) types.Vote {
	return types.Vote{Slot: steady(view), Block: types.Hash{block}, Justify: types.Rank{View: view - 1}}
}

func lane(era types.Era, height types.View, l types.Lane, block byte) types.Vote {
	return types.Vote{Slot: types.Slot{Era: era, View: height, Lane: l}, Block: types.Hash{block}}
}

func timeout(view, high types.View) types.Timeout {
	return types.Timeout{View: view, High: types.Rank{View: high}}
}

func resume(epoch types.Epoch, height types.Height, l1 uint64, block byte) types.Resume {
	return types.Resume{Epoch: epoch, Height: height, Block: types.Hash{block}, L1: types.L1Ref{Number: l1}}
}

func proposal(view types.View, block byte) types.Proposal {
	return types.Proposal{Slot: steady(view), Block: types.Hash{block}}
}

// signingStep is a statement and the expected reason for rejecting it. An empty reason means that it is signed.
type signingStep struct {
	sign types.Statement
	want Reason
}

var signingScripts = map[string][]signingStep{
	"another block in a view": {{vote(3, 1), ""}, {vote(3, 1), ""}, {vote(3, 2), RefusedConflict}, {vote(4, 2), ""}},
	"another justify is another vote": {{vote(3, 1), ""},
		{types.Vote{Slot: steady(3), Block: types.Hash{1}, Justify: types.Rank{View: 1}}, RefusedConflict}},
	"an older view":            {{vote(5, 1), ""}, {vote(4, 1), RefusedRegression}},
	"an older view, same vote": {{vote(4, 1), ""}, {vote(5, 1), ""}, {vote(4, 1), RefusedRegression}},
	"vote after timeout": {{timeout(5, 4), ""}, {vote(5, 1), RefusedTimedOut}, {vote(4, 1), RefusedTimedOut},
		{vote(6, 1), ""}},
	"same vote after timeout": {{vote(5, 1), ""}, {timeout(5, 4), ""}, {vote(5, 1), ""}},
	"two timeouts of a view": {{timeout(5, 3), ""}, {timeout(5, 3), ""}, {timeout(5, 4), RefusedConflict},
		{timeout(4, 3), RefusedRegression}},
	"timeout below the vote": {{vote(5, 1), ""}, {timeout(4, 4), RefusedRegression}, {timeout(5, 4), ""}},
	"lying timeout":          {{vote(5, 1), ""}, {timeout(6, 3), RefusedLowTimeout}, {timeout(6, 4), ""}},
	"two proposals": {{proposal(2, 1), ""}, {proposal(2, 1), ""}, {proposal(2, 2), RefusedConflict},
		{proposal(1, 1), RefusedRegression}},
	"a proposal is no vote": {{proposal(2, 1), ""}, {vote(2, 9), ""}, {proposal(3, 1), ""}},
	"the era is given up": {{timeout(types.ViewEra, 2), ""}, {vote(9, 1), RefusedTimedOut},
		{proposal(9, 1), RefusedTimedOut}, {timeout(9, 2), RefusedRegression}, {lane(1, 1, 1, 1), ""}},
	"lanes": {{lane(1, 1, 1, 1), ""}, {lane(1, 1, 2, 2), ""}, {lane(1, 2, 1, 3), ""}, {lane(1, 1, 1, 1), ""},
		{lane(1, 1, 2, 3), RefusedConflict}, {lane(1, 2, 1, 4), RefusedConflict}, {lane(1, 1, 3, 1), ""}},
	"own lane proposals": {{types.Proposal{Slot: types.Slot{Era: 1, View: 1, Lane: 2}}, ""},
		{types.Proposal{Slot: types.Slot{Era: 1, View: 2, Lane: 2}}, ""},
		{types.Proposal{Slot: types.Slot{Era: 1, View: 1, Lane: 2}}, ""},
		{types.Proposal{Slot: types.Slot{Era: 1, View: 1, Lane: 2}, Block: types.Hash{1}}, RefusedConflict}},
	"two era timeouts": {{timeout(types.ViewEra, 2), ""}, {timeout(types.ViewEra, 2), ""},
		{timeout(types.ViewEra, 3), RefusedConflict}},
	"lane votes before the own proposal": {{lane(1, 2, 3, 1), ""},
		{types.Proposal{Slot: types.Slot{Era: 1, View: 2, Lane: 2}}, ""},
		{types.Proposal{Slot: types.Slot{Era: 1, View: 1, Lane: 2}}, ""}, {types.Coin{Era: 1}, ""},
		{lane(1, 1, 4, 1), ""}, {timeout(9, 8), RefusedRegression}, {types.Timeout{Era: 2}, ""},
		{lane(1, 1, 4, 1), RefusedRegression}},
	"eras only grow": {{types.Coin{Era: 1}, ""}, {types.Coin{Era: 1}, ""}, {vote(7, 1), RefusedRegression},
		{types.Coin{Era: 3}, ""}, {types.Coin{Era: 1}, RefusedRegression}},
	"elections advance the era": {{types.Election{Era: 3, Lane: 1}, ""}, {types.Coin{Era: 1}, RefusedRegression}},
	"tosses are of one era, too": {{types.Toss{Era: 3}, ""}, {types.Coin{Era: 3}, ""},
		{types.Toss{Era: 1}, RefusedRegression}, {types.Toss{Era: 4}, RefusedShape}},
	"epochs only grow": {{inEpoch1, ""}, {vote(7, 1), RefusedRegression}, {timeout(7, 6), RefusedRegression},
		{inEpoch1, ""}},
	"justify is forgotten in the next epoch": {{vote(5, 1), ""},
		{types.Timeout{Epoch: 1, View: 1, High: types.Rank{Epoch: 1}}, ""}},
	"timeout of lane-1 justify": {
		{types.Vote{Slot: types.Slot{Era: 1, View: 1, Lane: 1}, Justify: types.Rank{View: 6}}, ""},
		{types.Timeout{Era: 2, High: types.Rank{View: 5}}, RefusedLowTimeout},
		{types.Timeout{Era: 2, High: types.Rank{View: 6}}, ""}},
	"no such slot": {{vote(0, 1), RefusedShape}, {types.Vote{Slot: types.Slot{View: types.ViewEra}}, RefusedShape},
		{types.Vote{Slot: types.Slot{View: 1, Lane: 1}}, RefusedShape}, {lane(1, 3, 1, 1), RefusedShape},
		{lane(1, 1, 0, 1), RefusedShape}, {types.Timeout{Era: 1, View: 1}, RefusedShape},
		{types.Vote{Slot: steady(2), Justify: types.Rank{View: 2}}, RefusedShape},
		{types.Timeout{Epoch: 1, View: 2, High: types.Rank{View: 9}}, RefusedShape},
		{types.Coin{Era: 2}, RefusedShape}},
	"snapshots only grow": {{resume(1, 5, 7, 1), ""}, {resume(1, 5, 7, 1), ""},
		{resume(1, 5, 7, 2), RefusedRegression}, {resume(1, 5, 6, 1), RefusedRegression},
		{resume(1, 4, 8, 1), RefusedRegression}, {resume(0, 6, 8, 1), RefusedRegression},
		{resume(1, 5, 8, 2), RefusedConflict}, {resume(1, 5, 8, 1), ""}, {resume(1, 6, 8, 1), RefusedRegression},
		{resume(1, 6, 9, 3), ""}, {resume(2, 1, 10, 4), ""}, {resume(1, 6, 9, 3), RefusedRegression}},
	"epochs may share a snapshot": {{resume(0, 1, 7, 1), ""}, {resume(1, 5, 7, 2), ""},
		{resume(0, 1, 7, 1), RefusedRegression}, {resume(1, 6, 7, 3), RefusedRegression},
		{resume(2, 9, 6, 4), RefusedRegression}},
	"a justify of the epoch before": {
		{types.Vote{Slot: types.Slot{Epoch: 1, View: 1}, Justify: types.Rank{View: 9}}, RefusedShape}},
	"the last epoch and the last view": {
		{types.Timeout{Epoch: math.MaxUint64, Era: math.MaxUint64 - 1, View: types.ViewEra,
			High: types.Rank{Epoch: math.MaxUint64}}, ""},
		{types.Coin{Epoch: math.MaxUint64, Era: math.MaxUint64}, ""},
		{types.Coin{Epoch: math.MaxUint64, Era: 1}, RefusedRegression}},
	"what no slot binds": {{types.Availability{Epoch: 9}, ""}, {types.Availability{Payload: types.Hash{1}}, ""},
		{types.PeerAuth{}, ""}, {types.PeerAuth{Expiry: 1}, ""}, {types.Dealing{Epoch: 9}, ""},
		{types.Dealing{Epoch: 9, Secret: types.Hash{1}}, ""}},
	"what is no statement": {{&types.Vote{}, RefusedKind}, {types.Rank{}, RefusedKind}},
}

// Each script is a sequence of statements. Each statement must either be signed, or be rejected for the given reason.
func TestVaultSignsEachSlotOnce(t *testing.T) {
	for name, story := range signingScripts {
		t.Run(name, func(t *testing.T) {
			key, dir := newKey(t, 1), t.TempDir()
			if err := Init(dir, key, domain); err != nil {
				t.Fatal(err)
			}
			for i, s := range story {
				v, err := Open(dir, key, domain) // Every step runs after a restart.
				if err != nil {
					t.Fatal(err)
				}
				if err := s.check(key, v); err != nil {
					t.Errorf("step %d: %v", i, err)
				}
				if err := v.Close(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

func (s signingStep) check(key *bls.SecretKey, v *Vault) error {
	sig, err := v.Sign(s.sign)
	if s.want != "" {
		var refusal *Refusal
		if !errors.As(err, &refusal) || refusal.Reason != s.want {
			return errors.Join(fmt.Errorf("want %s", s.want), err)
		}
		if sig != (types.Signature{}) {
			return errors.New("refused, and signed all the same")
		}
		return nil
	}
	if err != nil {
		return err
	}
	if sig == key.Toss(domain.Digest(s.sign)) {
		if _, tosses := s.sign.(types.Toss); !tosses {
			return fmt.Errorf("tossed for %T", s.sign)
		}
		return nil
	}
	return bls.Verify(key.Public(), domain.Digest(s.sign), sig)
}

func TestPersistIsAllOrNothing(t *testing.T) {
	key, dir := newKey(t, 1), t.TempDir()
	if err := Init(dir, key, domain); err != nil {
		t.Fatal(err)
	}
	v, err := Open(dir, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	if err := v.Persist([]byte("one"), proposal(3, 1), vote(3, 1)); err != nil {
		t.Fatal(err)
	}
	var refusal *Refusal
	if err := v.Persist([]byte("two"), proposal(4, 1), vote(3, 2)); !errors.As(err, &refusal) ||
		refusal.Reason != RefusedConflict {
		t.Fatalf("conflicting vote: %v", err)
	}
	if got := string(v.Record()); got != "one" {
		t.Errorf("record is %q after a refusal", got)
	}
	if _, err := v.Sign(proposal(4, 2)); err != nil {
		t.Errorf("the refused write left a mark: %v", err)
	}
	if err := v.Persist(bytes.Repeat([]byte{7}, 300<<10), vote(4, 1)); err != nil { // This makes the file grow.
		t.Fatal(err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Sign(vote(9, 1)); !errors.Is(err, ErrClosed) {
		t.Errorf("closed vault: %v", err)
	}
	again, err := Open(dir, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	defer again.Close()
	if len(again.Record()) != 300<<10 {
		t.Errorf("record of %d bytes came back", len(again.Record()))
	}
	if _, err := again.Sign(vote(4, 2)); !errors.As(err, &refusal) {
		t.Errorf("vote forgotten by growing: %v", err)
	}
}

func TestOpenRejectsMissingOrCorruptRecord(t *testing.T) {
	key := newKey(t, 1)
	if _, err := Open(filepath.Join(t.TempDir(), "nothing"), key, domain); !errors.Is(err, ErrNoRecord) {
		t.Errorf("no directory: %v", err)
	}
	if _, err := Open(t.TempDir(), key, domain); !errors.Is(err, ErrNoRecord) {
		t.Errorf("no file: %v", err)
	}
	for name, damage := range map[string]func([]byte) []byte{
		"empty":          func([]byte) []byte { return nil },
		"header only":    func(b []byte) []byte { return b[:headerBytes] },
		"one byte short": func(b []byte) []byte { return b[:len(b)-1] },
		"header bit":     func(b []byte) []byte { b[7] ^= 1; return b },
		"other owner":    func(b []byte) []byte { b[20] ^= 1; return b },
		"record bit":     func(b []byte) []byte { b[headerBytes+minCapacity+copyHeader+3] ^= 1; return b },
		"zeros":          func(b []byte) []byte { return make([]byte, len(b)) },
	} {
		dir := t.TempDir()
		if err := Init(dir, key, domain); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, fileName)
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, damage(b), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(dir, key, domain); !errors.Is(err, ErrNoRecord) {
			t.Errorf("%s: %v", name, err)
		}
		if err := Init(dir, key, domain); !errors.Is(err, ErrExists) {
			t.Errorf("%s: Init over it: %v", name, err)
		}
	}
}

func TestOpenRejectsOtherKeyChainOrProcess(t *testing.T) {
	key, dir := newKey(t, 1), t.TempDir()
	if err := Init(dir, key, domain); err != nil {
		t.Fatal(err)
	}
	if err := Init(dir, key, domain); !errors.Is(err, ErrExists) {
		t.Errorf("second Init: %v", err)
	}
	if _, err := Open(dir, newKey(t, 2), domain); !errors.Is(err, ErrOtherKey) {
		t.Errorf("other key: %v", err)
	}
	if _, err := Open(dir, key, types.Domain{ChainID: 1}); !errors.Is(err, ErrOtherKey) {
		t.Errorf("other chain: %v", err)
	}
	v, err := Open(dir, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir, key, domain); !errors.Is(err, ErrLocked) {
		t.Errorf("second Open: %v", err)
	}
	if err := Init(dir, key, domain); !errors.Is(err, ErrLocked) {
		t.Errorf("Init of an open vault: %v", err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	v, err = Open(dir, key, domain)
	if err != nil {
		t.Fatalf("after Close: %v", err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestObserverRejectsSlotBoundStatements(t *testing.T) {
	v := Observer(newKey(t, 1), domain)
	for _, s := range []types.Statement{vote(1, 1), proposal(1, 1), timeout(1, 0), types.Coin{Era: 1},
		types.Resume{L1: types.L1Ref{Number: 1}}} {
		var refusal *Refusal
		if _, err := v.Sign(s); !errors.As(err, &refusal) || refusal.Reason != RefusedObserver {
			t.Errorf("%T: %v", s, err)
		}
	}
	for _, s := range []types.Statement{types.PeerAuth{}, types.Availability{}} {
		if _, err := v.Sign(s); err != nil {
			t.Errorf("%T: %v", s, err)
		}
	}
	if err := v.Persist(nil); err == nil {
		t.Error("an observer persisted")
	}
}

// history holds what a key has signed across restarts, by position in the chain and statement type.
type history map[string]types.Hash

// sign requests a statement, and fails the test if it conflicts with an earlier one. It calls ensureRecorded, which is
// Sign without the curve arithmetic.
func (h history) sign(t *testing.T, v *Vault, s types.Statement) {
	t.Helper()
	if err := v.ensureRecorded(s); err != nil {
		return
	}
	slot := ""
	switch s := s.(type) {
	case types.Vote:
		slot = fmt.Sprint("vote ", s.Slot)
	case types.Proposal:
		slot = fmt.Sprint("proposal ", s.Slot)
	case types.Timeout:
		slot = fmt.Sprint("timeout ", s.Epoch, s.Era, s.View)
	}
	digest := domain.Digest(s)
	if before, ok := h[slot]; ok && before != digest {
		t.Fatalf("%s: two signatures", slot)
	}
	h[slot] = digest
}

// live runs a vault until its disk fails. Two blocks compete in every view, and the preferred one differs between runs.
func live(t *testing.T, d *crashDisk, key *bls.SecretKey, h history, run byte, record int) error {
	t.Helper()
	v, err := open(d, key, domain)
	if err != nil {
		return err
	}
	for view := types.View(1); view <= 6; view++ {
		block := run + byte(view)
		if err := v.Persist(bytes.Repeat([]byte{run}, record*int(view)), proposal(view, block),
			vote(view, block)); err == nil {
			h.sign(t, v, proposal(view, block))
		} else if errors.Is(err, ErrBroken) {
			h.sign(t, v, vote(view, block)) // A failed vault must not sign a statement that may not be on disk.
			return err
		}
		h.sign(t, v, vote(view, block))
		if view%2 == 0 {
			h.sign(t, v, timeout(view, view-1))
		}
	}
	return nil
}

// The power fails at every operation, and every write is torn at every byte. The next run tries to vote for other
// blocks.
func TestVaultNeverDoubleSignsAfterPowerLoss(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	key := newKey(t, 1)
	points := 0
	for _, record := range []int{10, 40 << 10} { // The larger record makes the file grow.
		tears := 420
		if record > 1000 {
			tears = 6
		}
		for at := 1; ; at++ {
			ended := false
			for tear := 0; tear < tears; tear += stride {
				d := newCrashDisk()
				if _, err := createRecordFile(d, owner(key, domain), encodeBody(journal{}, nil)); err != nil {
					t.Fatal(err)
				}
				d.ops, d.failAt = 0, at
				d.keep = func(n int) int {
					if record > 1000 {
						return n * tear / (tears - 1)
					}
					return tear
				}
				h := history{}
				ended = live(t, d, key, h, 100, record) == nil
				if err := live(t, d.restart(), key, h, 200, record); err != nil {
					t.Fatalf("power lost at operation %d, write torn at %d: %v", at, tear, err)
				}
				points++
				if ended || !d.unfinished() {
					break
				}
			}
			if ended {
				break
			}
		}
	}
	t.Logf("%d crash points", points)
	if points < 5000/stride {
		t.Errorf("only %d crash points", points)
	}
}

// The power fails repeatedly, and random sectors of the unfinished writes survive.
func TestVaultSurvivesRandomlyTornWrites(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	key := newKey(t, 1)
	for seed := range uint64(150 / stride) {
		random := rand.New(rand.NewPCG(seed, 1))
		d := newCrashDisk()
		if _, err := createRecordFile(d, owner(key, domain), encodeBody(journal{}, nil)); err != nil {
			t.Fatal(err)
		}
		h := history{}
		for run := range 6 {
			d.random, d.ops, d.failAt = random, 0, 1+random.IntN(30)
			if err := live(t, d, key, h, byte(run*20), 10+random.IntN(2)*(50<<10)); errors.Is(err,
				ErrNoRecord) &&
				!d.off {
				t.Fatalf("seed %d, life %d: %v", seed, run, err)
			}
			d = d.restart()
		}
	}
}

// A missing file must not be treated as an empty history.
func TestOpenReportsLostRecord(t *testing.T) {
	key := newKey(t, 1)
	d := newCrashDisk()
	if _, err := createRecordFile(d, owner(key, domain), encodeBody(journal{}, nil)); err != nil {
		t.Fatal(err)
	}
	if err := live(t, d, key, history{}, 1, 10); err != nil {
		t.Fatal(err)
	}
	d.durable = map[string]*inode{}
	if err := live(t, d.restart(), key, history{}, 2, 10); !errors.Is(err, ErrNoRecord) {
		t.Errorf("lost record: %v", err)
	}
}

func TestVaultStopsAndKeepsRecordOnFullDisk(t *testing.T) {
	key := newKey(t, 1)
	d := newCrashDisk()
	if _, err := createRecordFile(d, owner(key, domain), encodeBody(journal{}, nil)); err != nil {
		t.Fatal(err)
	}
	v, err := open(d, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := v.Sign(vote(1, 1)); err != nil {
		t.Fatal(err)
	}
	d.full = d.ops + 1
	if _, err := v.Sign(vote(2, 1)); err != nil {
		t.Errorf("overwriting needs no space: %v", err)
	}
	if err := v.Persist(make([]byte, 200<<10), vote(3, 1)); !errors.Is(err, ErrBroken) || !errors.Is(err, errFull) {
		t.Errorf("growing on a full disk: %v", err)
	}
	if _, err := v.Sign(vote(3, 1)); !errors.Is(err, ErrBroken) {
		t.Errorf("signing after a failed write: %v", err)
	}
	again, err := open(d.restart(), key, domain)
	if err != nil {
		t.Fatal(err)
	}
	var refusal *Refusal
	if _, err := again.Sign(vote(2, 2)); !errors.As(err, &refusal) || refusal.Reason != RefusedConflict {
		t.Errorf("the record before the full disk is gone: %v", err)
	}
}

// syncDropper is a disk that ignores syncs once it is enabled. It shows that the tests can detect a missing sync.
type syncDropper struct {
	*crashDisk
	on bool
}

func (s *syncDropper) Create(name string) (file, error) {
	h, err := s.crashDisk.Create(name)
	return unsyncedFile{h, s}, err
}

type unsyncedFile struct {
	file
	disk *syncDropper
}

func (u unsyncedFile) Sync() error {
	if u.disk.on {
		return nil
	}
	return u.file.Sync()
}

// This is the negative control: without fsync, the key votes twice in the same view.
func TestCrashDiskDetectsMissingSync(t *testing.T) {
	key := newKey(t, 1)
	d := newCrashDisk()
	if _, err := createRecordFile(d, owner(key, domain), encodeBody(journal{}, nil)); err != nil {
		t.Fatal(err)
	}
	lazy := &syncDropper{crashDisk: d}
	v, err := open(lazy, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	lazy.on = true
	if _, err := v.Sign(vote(1, 1)); err != nil {
		t.Fatal(err)
	}
	again, err := open(d.restart(), key, domain)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := again.Sign(vote(1, 2)); err != nil {
		t.Errorf("the powerless disk kept a write that was never synced: %v", err)
	}
}

func FuzzSlot(f *testing.F) {
	f.Add(encodeCopy(nil, 1, encodeBody(journal{}, nil)))
	f.Add(encodeCopy(nil, 7, nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		seq, body, ok := decodeCopy(b)
		if ok && !bytes.Equal(encodeCopy(nil, seq, body), b[:copyHeader+len(body)]) {
			t.Error("slot does not round-trip")
		}
	})
}

func FuzzHeader(f *testing.F) {
	f.Add(encodeHeader(types.Hash{1}, minCapacity))
	f.Fuzz(func(t *testing.T, b []byte) {
		owner, capacity, err := decodeHeader(b)
		if err == nil && !bytes.HasPrefix(b, encodeHeader(owner, capacity)) {
			t.Error("header does not round-trip")
		}
	})
}

func FuzzBody(f *testing.F) {
	j := journal{}
	for _, s := range []types.Statement{proposal(3, 1), vote(3, 1), timeout(3, 2), lane(1, 1, 1, 1), lane(1, 1, 2, 1)} {
		next, _, err := j.reserve(s, domain.Digest(s))
		if err != nil {
			f.Fatal(err)
		}
		j = next
		f.Add(encodeBody(j, []byte("record")))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		j, record, err := decodeBody(b)
		if err == nil && !bytes.Equal(encodeBody(j, record), b) {
			t.Error("body does not round-trip")
		}
	})
}

// BenchmarkVote measures one vote, including the write, the fdatasync and the signature.
func BenchmarkVote(b *testing.B) {
	key, dir := newKey(b, 1), b.TempDir()
	if err := Init(dir, key, domain); err != nil {
		b.Fatal(err)
	}
	v, err := Open(dir, key, domain)
	if err != nil {
		b.Fatal(err)
	}
	defer v.Close()
	record := make([]byte, 2000)
	view := types.View(0)
	for b.Loop() {
		view++
		if err := v.Persist(record, vote(view, 1)); err != nil {
			b.Fatal(err)
		}
		if _, err := v.Sign(vote(view, 1)); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkPersist measures the disk work of a vote, for two sizes of the saved consensus state.
func BenchmarkPersist(b *testing.B) {
	for _, size := range []int{2 << 10, 16 << 10} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			key, dir := newKey(b, 1), b.TempDir()
			if err := Init(dir, key, domain); err != nil {
				b.Fatal(err)
			}
			v, err := Open(dir, key, domain)
			if err != nil {
				b.Fatal(err)
			}
			defer v.Close()
			record := make([]byte, size)
			view := types.View(0)
			for b.Loop() {
				view++
				if err := v.Persist(record, vote(view, 1)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

package slasher

import (
	"context"
	"math/big"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// expiredEthereum is an L1 on which all evidence has expired. It records the epoch of each call.
type expiredEthereum struct {
	L1
	head, final int64
	asked       []uint64
}

type tooOld struct{}

func (tooOld) Error() string { return "execution reverted" }
func (tooOld) ErrorData() any {
	blocks := append(make([]byte, 63), 1) // The current block and the deadline.
	return hexutil.Encode(append(crypto.Keccak256([]byte("EvidenceTooOld(uint256,uint256)"))[:4], blocks...))
}

func (e *expiredEthereum) CallContract(_ context.Context, call ethereum.CallMsg, _ *big.Int) ([]byte, error) {
	if call.From == (common.Address{}) {
		return make([]byte, 64), nil // No replacement is pending.
	}
	// The arguments are proveVotes(operator, slot, …).
	e.asked = append(e.asked, new(big.Int).SetBytes(call.Data[36:68]).Uint64())
	return nil, tooOld{}
}

func (e *expiredEthereum) HeaderByNumber(_ context.Context, n *big.Int) (*gethtypes.Header, error) {
	if n != nil {
		return &gethtypes.Header{Number: big.NewInt(e.final)}, nil
	}
	return &gethtypes.Header{Number: big.NewInt(e.head)}, nil
}

// idlePoster sends nothing.
type idlePoster struct{ Poster }

func (idlePoster) Address() common.Address                    { return common.Address{1} }
func (idlePoster) Outcome(common.Hash) (poster.Outcome, bool) { return poster.Outcome{}, false }

// twoVotes returns evidence that a key voted for two blocks in one slot.
func twoVotes(t *testing.T, key *bls.SecretKey, at types.Slot) *evidence.Evidence {
	t.Helper()
	said := func(block byte) evidence.SignedStatement {
		v := types.Vote{Slot: at, Block: types.Hash{block}}
		return evidence.SignedStatement{Statement: v, Signers: types.NewBitmap(0),
			Sig: key.Sign(types.Domain{}.Digest(v))}
	}
	e, err := evidence.New(types.Domain{}, evidence.TwoVotes, 0, said(1), said(2))
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// An operator can create offenses for every past epoch. New offenses must be processed first, and no request may be
// repeated needlessly.
func TestSlasherProcessesNewestEpochFirst(t *testing.T) {
	key, err := bls.SecretKeyFromBytes(append(make([]byte, 31), 7))
	if err != nil {
		t.Fatal(err)
	}
	operator := types.Address{7}
	table, err := committee.New(0, types.Hash{}, []committee.Member{{Operator: operator, Key: key.Public(), Weight: 1}})
	if err != nil {
		t.Fatal(err)
	}
	stored, err := cases.Open(filepath.Join(t.TempDir(), "docket"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := stored.Close(); err != nil {
			t.Error(err)
		}
	}()
	l1 := &expiredEthereum{head: 100, final: 90}
	s, err := New(Settings{Timeout: time.Minute}, Deps{Genesis: func(e types.Epoch) (*committee.Committee, error) {
		return table.WithEpoch(e, types.Hash{}), nil
	},
		L1: l1, Docket: stored, Poster: idlePoster{}, Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	for i, epoch := range []types.Epoch{0, 0, 1} {
		e := twoVotes(t, key, types.Slot{Epoch: epoch, View: types.View(i + 1)})
		if _, err := s.add(e.ID(operator), operator, e.Encode()); err != nil {
			t.Fatal(err)
		}
	}
	// The L1 block in which the proofs revert is not finalized yet, so further passes must not repeat the requests.
	for range 3 {
		if err := s.advanceCases(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if want := []uint64{1, 0, 0}; !slices.Equal(l1.asked, want) {
		t.Fatalf("asked about epochs %v, want %v", l1.asked, want)
	}
	l1.head, l1.final = 200, 190
	if err := s.advanceCases(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, c := range stored.Cases() {
		if c.State != cases.Refused {
			t.Errorf("case of epoch %d is %s", c.Epoch, c.State)
		}
	}
}

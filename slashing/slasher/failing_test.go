package slasher

import (
	"context"
	"errors"
	"math/big"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"
	ethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

var errRejected = errors.New("the endpoint rejects this request")

type rejectingL1 struct{ L1 }

func (rejectingL1) HeaderByNumber(context.Context, *big.Int) (*ethtypes.Header, error) {
	return nil, errRejected
}

// fixedPoster is healthy, and reports the same outcome for every job.
type fixedPoster struct {
	troubledPoster
	outcome poster.Outcome
}

func (p *fixedPoster) Outcome(common.Hash) (poster.Outcome, bool) { return p.outcome, true }

func TestSlasherIsUnhealthyWhileACaseKeepsFailing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		account := &fixedPoster{outcome: poster.Outcome{State: poster.Confirmed}}
		s := &Slasher{waitReasons: map[types.Hash]string{},
			d: Deps{Poster: account, L1: rejectingL1{}, Docket: cases.InMemory(1)}}
		vote := func(block byte) evidence.SignedStatement {
			return evidence.SignedStatement{Statement: types.Vote{Block: types.Hash{block}},
				Signers: types.NewBitmap(0)}
		}
		e := &evidence.Evidence{Kind: evidence.TwoVotes, A: vote(1), B: vote(2)}
		if _, err := s.add(types.Hash{1}, types.Address{1}, e.Encode()); err != nil {
			t.Fatal(err)
		}
		check := func(want error) {
			t.Helper()
			if err := errors.Join(s.advanceCases(t.Context()), s.Health()); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		check(nil)
		time.Sleep(caseFailureLimit)
		check(errRejected)
		account.outcome.State = poster.Queued
		check(nil)
	})
}

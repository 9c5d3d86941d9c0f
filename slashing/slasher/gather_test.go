package slasher

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// inventingSource reports offenses in epochs that do not exist.
type inventingSource struct {
	Source
	cases []*evidence.Evidence
}

func (*inventingSource) String() string { return "babbler" }

func (i *inventingSource) Evidence(context.Context) ([]*evidence.Evidence, error) {
	return i.cases, nil
}

func (*inventingSource) Latest(context.Context) (*types.Checkpoint, error) {
	return nil, operatorapi.ErrNothing
}

// pollWithoutTables polls an inventingSource and the others once. It also returns the number of Ethereum requests.
func pollWithoutTables(t *testing.T, others ...Source) (*Slasher, int) {
	b := &inventingSource{}
	for epoch := range types.Epoch(maxCases) {
		said := func(block byte) evidence.SignedStatement {
			return evidence.SignedStatement{Statement: types.Vote{Slot: types.Slot{Epoch: epoch + 9},
				Block: types.Hash{block}}, Signers: types.NewBitmap(0)}
		}
		b.cases = append(b.cases, &evidence.Evidence{Kind: evidence.TwoVotes, A: said(1), B: said(2)})
	}
	asked := 0
	tables := operatorapi.NewTables(nil, func(context.Context, types.Epoch) (types.Hash, error) {
		asked++
		return types.Hash{}, errors.New("too many requests")
	})
	s := &Slasher{set: Settings{Timeout: time.Minute}, d: Deps{Log: zerolog.Nop(), Sources: append(others, b)},
		tables: &StakeTables{Tables: tables, sources: failover.New[operatorapi.TableSource](failover.Options{})}}
	s.operators = newOperators(s.set, s.d)
	if err := s.pollOperators(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s, asked
}

func TestSlasherIsUnhealthyIfItCannotVerifyAnyNodesEvidence(t *testing.T) {
	for _, others := range [][]Source{nil, {quietOperator{}}} {
		s, _ := pollWithoutTables(t, others...)
		s.d.Poster = troubledPoster{}
		if err := s.Health(); errors.Is(err, evidencesource.ErrUnverified) != (others == nil) {
			t.Errorf("with %d other nodes, the health is %v", len(others), err)
		}
	}
}

// Each unknown epoch costs an Ethereum request, so an operator must not be able to use up the slasher's quota.
func TestSlasherLimitsRequestsForFabricatedEvidence(t *testing.T) {
	if _, asked := pollWithoutTables(t); asked > 2*freeRejections {
		t.Errorf("%d questions to Ethereum", asked)
	}
	if rejectionDelay(freeRejections) != 0 || rejectionDelay(freeRejections+1) == 0 ||
		rejectionDelay(1<<40) != time.Second {
		t.Error("who babbles on is not heard more slowly")
	}
}

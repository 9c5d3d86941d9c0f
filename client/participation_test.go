package client_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// An operator that is missing from certificates scores less. Blocks outside the interval are not counted.
func TestParticipationCountsSigners(t *testing.T) {
	c := chain(t)
	for range 10 {
		c.Append()
	}
	const absent = 2
	for h := range c.Blocks { // every second certificate lacks one of the four signers
		if h%2 == 1 {
			c.Certs[h] = c.Certify(&c.Blocks[h].Words, types.NewBitmap(0, 1, 3))
		}
	}
	at := func(h int) time.Time { return time.UnixMilli(int64(c.Blocks[h].Header.TimestampMs)) }
	nodes := dial(t, serve(t, node(c)).URL)
	p, err := nodes.Participation(t.Context(), verifier(c), at(6), at(12), 100)
	if err != nil || p.Blocks != 6 || len(p.Signed) != 4 {
		t.Fatalf("%+v, %v", p, err)
	}
	for i := range types.OperatorIndex(4) {
		m := c.Committee.Member(i)
		want := 6 * uint64(m.Weight)
		if i == absent {
			want /= 2
		}
		if got := p.Signed[m.Operator]; got != want {
			t.Errorf("operator %d signed %d, want %d", i, got, want)
		}
	}
	if p, err = nodes.Participation(t.Context(), verifier(c), at(6), at(12), 3); err != nil || p.Blocks != 3 {
		t.Errorf("three samples: %+v, %v", p, err)
	}
	if _, err := nodes.Participation(t.Context(), verifier(c), at(12).Add(time.Hour), at(12).Add(2*time.Hour),
		3); err == nil {
		t.Error("a time without blocks")
	}
	tip := len(c.Blocks) - 2 // the last one is not decided
	for end, want := range map[int]bool{tip - 1: true, tip: false} {
		if _, err := nodes.Participation(t.Context(), verifier(c), at(6), at(end), 100); (err == nil) != want {
			t.Errorf("up to height %d of %d: %v", end, tip, err)
		}
	}
	if _, err := nodes.Participation(t.Context(), verifier(c), at(6), at(tip).Add(time.Hour), 3); err == nil {
		t.Error("counted a time that is not over on the chain")
	}
	c.Certs[9] = c.Certify(&c.Blocks[9].Words, types.NewBitmap(0))
	if _, err := nodes.Participation(t.Context(), verifier(c), at(6), at(12), 100); err == nil {
		t.Error("counted a certificate without a quorum")
	}
}

// recentNode has only the blocks from a height on, like a node that started from a checkpoint.
type recentNode struct {
	api.Node
	first types.Height
}

func (n recentNode) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	if h < n.first {
		return nil, &api.BeforeFirstError{Height: h, First: n.first}
	}
	return n.Node.Block(ctx, h)
}

// New nodes lack most of the chain. That must not matter if they have the period, and a period that they only have in
// part must not be counted.
func TestParticipationNeedsOnlyTheBlocksOfThePeriod(t *testing.T) {
	c := chain(t)
	for range 30 {
		c.Append()
	}
	at := func(h int) time.Time { return time.UnixMilli(int64(c.Blocks[h].Header.TimestampMs)) }
	nodes := dial(t, serve(t, recentNode{node(c), 25}).URL, serve(t, recentNode{node(c), 28}).URL)
	if p, err := nodes.Participation(t.Context(), verifier(c), at(26), at(32), 100); err != nil || p.Blocks != 6 {
		t.Errorf("a period that a node has: %+v, %v", p, err)
	}
	_, err := nodes.Participation(t.Context(), verifier(c), at(22), at(32), 100)
	if err == nil || !strings.Contains(err.Error(), "longer history") {
		t.Errorf("a period whose start no node has: %v", err)
	}
}

// A node could otherwise have one certificate of its choice counted for every sample.
func TestParticipationRejectsTheProofOfAnotherHeight(t *testing.T) {
	c := chain(t)
	for range 30 {
		c.Append()
	}
	honest := serve(t, node(c))
	dishonest := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path.Dir(r.URL.Path) == "/v0/checkpoint" {
			r.URL.Path = "/v0/checkpoint/2"
		}
		honest.Config.Handler.ServeHTTP(w, r)
	}))
	defer dishonest.Close()
	at := func(h int) time.Time { return time.UnixMilli(int64(c.Blocks[h].Header.TimestampMs)) }
	_, err := dial(t, dishonest.URL).Participation(t.Context(), verifier(c), at(20), at(26), 100)
	if !errors.Is(err, client.ErrProof) {
		t.Errorf("got %v, want ErrProof", err)
	}
	p, err := dial(t, dishonest.URL, honest.URL).Participation(t.Context(), verifier(c), at(20), at(26), 100)
	if err != nil || p.Blocks != 6 {
		t.Errorf("with a second node: %+v, %v", p, err)
	}
}

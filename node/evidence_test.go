package node_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// doubleVote returns evidence against operator 0, with the signatures of signer.
func doubleVote(t *testing.T, c *apitest.Chain, epoch types.Epoch, signer types.OperatorIndex) api.Evidence {
	vote := func(block byte) evidence.SignedStatement {
		v := types.Vote{Slot: types.Slot{Epoch: epoch, View: 3}, Block: types.Hash{block}}
		return evidence.SignedStatement{Statement: v, Signers: types.NewBitmap(0),
			Sig: c.Sign(v, types.NewBitmap(signer))}
	}
	e, err := evidence.New(c.Domain, evidence.TwoVotes, 0, vote(1), vote(2))
	if err != nil {
		t.Fatal(err)
	}
	return api.Evidence{Bytes: e.Encode()}
}

func waitUntil(t *testing.T, done func() error) {
	t.Helper()
	for end := time.Now().Add(time.Minute); done() != nil; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal(done())
		}
	}
}

// The offense is in an epoch before the node's first block.
func TestFullNodeRelaysVerifiedEvidence(t *testing.T) {
	c, op := operators(t, 5*epochBlocks+5)
	c.Wait(time.Since(op.Status().LastDecide) + time.Hour)
	for range 4 {
		c.Append()
	}
	valid := doubleVote(t, c, 2, 0)
	op.Cases = []api.Evidence{valid, doubleVote(t, c, 2, 1), doubleVote(t, c, 99, 0), {Bytes: []byte("malformed")}}
	url, _ := startAt(t, c, c.Tip()-3, disk(t), node.Keep{}, serve(t, op))
	waitUntil(t, func() error {
		_, err := evidencesource.NewProbe(url, nil, c.Domain).Age(t.Context())
		return err
	})
	var list []schema.Evidence
	err := await(t, url, c.Tip()).Get(t.Context(), "/v0/evidence", &list)
	if err != nil || len(list) != 1 || !bytes.Equal(list[0].Bytes, valid.Bytes) {
		t.Fatalf("%d cases, want only the valid one (%v)", len(list), err)
	}
	stream, err := http.Get(url + "/v0/evidence/stream")
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Body.Close()
	var line schema.Evidence
	if err := json.NewDecoder(stream.Body).Decode(&line); err != nil || line.ID != list[0].ID {
		t.Fatalf("the stream has case %s (%v)", line.ID, err)
	}
}

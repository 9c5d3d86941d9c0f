package main

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func TestClientEncryptsAndDecrypts(t *testing.T) {
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	scope := encrypted.Scope{Separator: c.Domain.Separator(), Namespace: 42}
	committee := encryptedtest.New(t, scope.Separator, 2, 5, 5, 5, 5)
	c.Wait(time.Since(time.UnixMilli(int64(c.Blocks[0].Header.TimestampMs))))
	for len(c.Blocks) < 20 {
		c.Append()
	}
	w := serveChain(t, c)
	submit := []string{"submit", "--namespace", "42", "--text", "hello", "--encrypt"}
	w.want(exitRejected, "no trusted stake table", submit...)
	submit = append(submit, "--table", w.table)
	w.want(exitRejected, "this is epoch 1, and the first key is for epoch 2", submit...)
	w.node.Do(func(c *apitest.Chain) {
		for c.AppendDealing(committee.Dealing.Encode()); len(c.Blocks) < 36; {
			c.Append()
		}
	})

	ctx, cancel := context.WithCancel(t.Context())
	ordered := make(chan struct{})
	defer func() { cancel(); <-ordered }()
	go func() {
		defer close(ordered)
		for w.node.Status().Pending == 0 {
			if clock.Sleep(ctx, 5*time.Millisecond) != nil {
				return
			}
		}
		w.node.Propose()
		w.node.Do(func(c *apitest.Chain) {
			for tx := range payload.All(c.Payloads[36], c.Blocks[36].Namespaces) {
				c.Append(payload.Transaction{Namespace: 42, Data: committee.Keys(scope, 36, [][]byte{tx.Data})[0]})
			}
			c.Append()
		})
	}()
	w.want(0, "height 36, decrypted at height 37\n", append(submit, "--wait", "30s")...)
	watch := []string{"watch", "--namespace", "42", "--from", "36", "--count", "1", "--json", "--decrypt"}
	w.want(exitRejected, "no trusted stake table", watch...)
	w.want(0, `"payload":"aGVsbG8="`, append(watch, "--table", w.table)...)
}

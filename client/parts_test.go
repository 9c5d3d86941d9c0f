package client_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func TestPartsRejectsTamperedDataAndFailsOver(t *testing.T) {
	c := apitest.NewChain(t, 3, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	for h := range 12 {
		c.Append(tx(7, fmt.Sprint("seven ", h)), tx(42, fmt.Sprint("forty-two ", h)))
	}
	honest := serve(t, apitest.NewNode(c, mempool.Limits{}))
	v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
	for name, lie := range map[string]func([]schema.BlockParts) []schema.BlockParts{
		"other bytes": func(b []schema.BlockParts) []schema.BlockParts { b[1].Proofs[1][8]++; return b },
		"another block's": func(b []schema.BlockParts) []schema.BlockParts {
			b[1].Proofs = b[2].Proofs
			return b
		},
		"another table": func(b []schema.BlockParts) []schema.BlockParts { b[1].Table[0].ID = 43; return b },
		"another's proof": func(b []schema.BlockParts) []schema.BlockParts {
			b[1].Proofs[1] = b[1].Proofs[0]
			return b
		},
		"nothing":               func([]schema.BlockParts) []schema.BlockParts { return nil },
		"more than asked for":   func(b []schema.BlockParts) []schema.BlockParts { return append(b, b...) },
		"the truth, in portion": func(b []schema.BlockParts) []schema.BlockParts { return b[:1] },
	} {
		liar := tamperingServer(t, honest.URL, func(path string, body []byte) []byte {
			var blocks []schema.BlockParts
			if !strings.Contains(path, "/namespaces/") {
				return body
			}
			if err := json.Unmarshal(body, &blocks); err != nil {
				t.Error(err)
			}
			out, _ := json.Marshal(lie(blocks))
			return out
		})
		for _, urls := range [][]string{{liar.URL}, {liar.URL, honest.URL}} {
			nodes, err := client.New(urls)
			if err != nil {
				t.Fatal(err)
			}
			blocks, err := nodes.Blocks(t.Context(), v, 1, 10)
			if err != nil {
				t.Fatal(err)
			}
			parts, err := nodes.Parts(t.Context(), v, blocks, []types.NamespaceID{42, 7})
			honest := len(urls) > 1 || strings.HasPrefix(name, "the truth")
			if !honest && !errors.Is(err, client.ErrProof) ||
				honest && (err != nil || len(parts) != 9 || len(parts[8].Proofs) != 2) {
				t.Errorf("%s, %d nodes: %v", name, len(urls), err)
			}
		}
	}
}

// The block has no certificate, and a node attaches a false one and a false payload to a proof of absence.
func TestPartsReturnsOnlyVerifiedCertificatesAndPayloads(t *testing.T) {
	c := apitest.NewChain(t, 3, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	b := c.Append(tx(42, "present"))
	for range 3 {
		c.Append()
	}
	op := apitest.NewNode(c, mempool.Limits{})
	op.Sound = func(types.Hash) bool { return false }
	liar := tamperingServer(t, serve(t, op).URL, func(path string, body []byte) []byte {
		var data schema.NamespaceData
		if !strings.Contains(path, "/namespace/99") {
			return body
		}
		if err := json.Unmarshal(body, &data); err != nil {
			t.Error(err)
		}
		data.Proof.Soundness = schema.NewSoundness(c.Soundness(types.Hash{1}, c.Everybody()))
		data.Proof.Payload = []byte("false")
		out, _ := json.Marshal(data)
		return out
	})
	nodes, err := client.New([]string{liar.URL})
	if err != nil {
		t.Fatal(err)
	}
	v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
	blocks, err := nodes.Blocks(t.Context(), v, b.Height, b.Height+1)
	if err != nil {
		t.Fatal(err)
	}
	parts, err := nodes.Parts(t.Context(), v, blocks, []types.NamespaceID{42, 99})
	if err != nil || parts[0].Soundness != nil || !strings.Contains(string(parts[0].Payload), "present") {
		t.Errorf("got the certificate %v and the payload %q: %v", parts[0].Soundness, parts[0].Payload, err)
	}
}

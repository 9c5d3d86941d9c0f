package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// keyedChain is a chain with epochs of 16 blocks, in which only epochs 2 and 3 have encryption keys.
type keyedChain struct {
	*apitest.Chain
	scope      encrypted.Scope
	committees map[types.Epoch]*encryptedtest.Committee
}

func newKeyedChain(t *testing.T, height types.Height) *keyedChain {
	t.Helper()
	c := &keyedChain{Chain: apitest.NewChain(t, 3, 5, 5, 5, 5), committees: map[types.Epoch]*encryptedtest.Committee{}}
	c.Epochs.EpochBlocks, c.scope = 16, encrypted.Scope{Separator: c.Domain.Separator(), Namespace: 42}
	for _, e := range []types.Epoch{2, 3} {
		c.committees[e] = encryptedtest.New(t, c.scope.Separator, e, 5, 5, 5, 5)
	}
	c.growTo(height)
	return c
}

// growTo appends blocks up to a height. The third block of an epoch commits to the next epoch's key.
func (c *keyedChain) growTo(height types.Height) {
	for h := types.Height(len(c.Blocks)); h <= height; h++ {
		if next := c.committees[c.Epochs.EpochOf(h)+1]; next != nil && h%16 == 3 {
			c.AppendDealing(next.Dealing.Encode())
		} else {
			c.Append()
		}
	}
}

func (c *keyedChain) appendAll(txs ...[]byte) types.Height {
	var all []payload.Transaction
	for _, data := range txs {
		all = append(all, payload.Transaction{Namespace: 42, Data: data})
	}
	return c.Append(all...).Height
}

func TestFollowDecryptedDeliversPlaintextsInPlace(t *testing.T) {
	c := newKeyedChain(t, 40)
	n := node(c.Chain)
	nodes, v := dial(t, serve(t, n).URL), fromTableFile(c.Chain)
	encrypter := nodes.NewEncrypter(v, 42, false)
	encrypter.MaxAge = 0
	early, errEarly := encrypter.Encrypt(t.Context(), []byte("early"))
	late, errLate := encrypter.Encrypt(t.Context(), []byte("late"))
	if err := errors.Join(errEarly, errLate); err != nil {
		t.Fatal(err)
	}
	n.Do(func(*apitest.Chain) {
		block := [][]byte{[]byte("before"), early, early[:99], []byte("after")}
		h := c.appendAll(block...)
		c.appendAll([]byte("next block"))
		c.appendAll(c.committees[2].Keys(c.scope, h, block)...)
		c.growTo(52) // The second ciphertext is ordered in the next epoch.
		c.appendAll(c.committees[3].Keys(c.scope, c.appendAll(late), [][]byte{late})...)
		c.growTo(69)
		c.appendAll(late, []byte("no key in this epoch"))
		c.growTo(72)
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var texts, outcomes []string
	next := types.Height(41)
	err := nodes.FollowDecrypted(ctx, v, next, 42, func(b *client.Decrypted) error {
		texts = append(texts, textsOf(&b.Namespace)...)
		for _, c := range b.Ciphertexts {
			outcomes = append(outcomes, fmt.Sprint(b.Height, c.KeyHeight, c.Dropped != nil))
		}
		if next++; b.Height != next-1 || b.Height == 70 {
			return errEnough
		}
		return nil
	})
	if !errors.Is(err, errEnough) || next != 71 ||
		!slices.Equal(texts, []string{"before", "early", "after", "next block", "late", "no key in this epoch"}) ||
		!slices.Equal(outcomes, []string{"41 43 false", "41 0 true", "53 54 false", "70 0 true"}) {
		t.Fatalf("up to height %d: %q, %q, %v", next, texts, outcomes, err)
	}
	got, err := nodes.WaitDecrypted(ctx, v, 41, 42, payload.Transaction{Namespace: 42, Data: early}.Hash())
	if err != nil || string(got.Plaintext) != "early" {
		t.Fatalf("%+v, %v", got, err)
	}
}

func TestFollowOnlyDecryptsWithTheOption(t *testing.T) {
	c := newKeyedChain(t, 40)
	block := [][]byte{c.committees[2].Encrypt(c.scope, []byte("secret"))}
	c.appendAll(c.committees[2].Keys(c.scope, c.appendAll(block...), block)...)
	c.growTo(45)
	urls := []string{serve(t, node(c.Chain)).URL}
	raw, errRaw := client.New(urls)
	decrypting, err := client.New(urls, client.WithDecryption())
	if err := errors.Join(errRaw, err); err != nil {
		t.Fatal(err)
	}
	for nodes, want := range map[*client.Client]string{raw: string(block[0]), decrypting: "secret"} {
		var got []string
		err := nodes.Follow(t.Context(), fromTableFile(c.Chain), 41, 42, func(b *client.Namespace) error {
			got = textsOf(b)
			return errEnough
		})
		if !errors.Is(err, errEnough) || !slices.Equal(got, []string{want}) {
			t.Errorf("got %.16q, %v, want %.16q", got, err, want)
		}
	}
}

func TestEncryptAsksOnlyOneNodeForTheNextKey(t *testing.T) {
	c := newKeyedChain(t, 34) // The key of epoch 3 is not final yet.
	spare := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the second node, which might be offline, got a request for %s", r.URL)
	}))
	t.Cleanup(spare.Close)
	encrypter := dial(t, serve(t, node(c.Chain)).URL, spare.URL).NewEncrypter(fromTableFile(c.Chain), 42, false)
	encrypter.MaxAge = 0
	if _, err := encrypter.Encrypt(t.Context(), []byte("secret")); err != nil {
		t.Fatal(err)
	}
}

func TestEncryptStatesWhyItFails(t *testing.T) {
	for height, want := range map[types.Height]string{
		10: "the first key is for epoch 2",
		70: "did not generate the key of epoch 4 in time",
	} {
		c := newKeyedChain(t, height)
		encrypter := dial(t, serve(t, node(c.Chain)).URL).NewEncrypter(fromTableFile(c.Chain), 42, false)
		if _, err := encrypter.Encrypt(t.Context(), []byte("secret")); err == nil ||
			!strings.Contains(err.Error(), "use a node that is in sync") {
			t.Errorf("a node whose latest block is years old: %v", err)
		}
		encrypter.MaxAge = 0
		if _, err := encrypter.Encrypt(t.Context(), []byte("secret")); !errors.Is(err, client.ErrNoEncryptionKey) ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("height %d: %v", height, err)
		}
	}
}

func TestEncryptionKeyIgnoresDealingFromEpochWithHubs(t *testing.T) {
	c := newKeyedChain(t, 16)
	c.Amend = func(b *types.Block) {
		b.Header.Flags |= types.FlagHubs
		b.Header.CoinSeed, b.Header.BeaconProof = types.Hash{}, b.Header.CoinSeed
		if b.Height == 17 {
			b.SetHubNote(types.HubNote{Schedule: types.Hash{1}})
		}
	}
	c.growTo(32)
	c.Amend = nil
	c.growTo(40)
	key, err := dial(t, serve(t, node(c.Chain)).URL).EncryptionKey(t.Context(), fromTableFile(c.Chain), 2)
	if !errors.Is(err, client.ErrNoEncryptionKey) {
		t.Errorf("got the key %v: %v", key, err)
	}
}

func TestEncryptionKeyRejectsFalseResponses(t *testing.T) {
	c := newKeyedChain(t, 70)
	honest := serve(t, node(c.Chain))
	for name, response := range map[string]schema.Dealing{
		"withheld":            {},
		"a different dealing": {Height: 19, Bytes: c.committees[3].Dealing.Encode()},
		"a different epoch":   {Height: 35, Bytes: c.committees[3].Dealing.Encode()},
		"a different block":   {Height: 20, Bytes: c.committees[2].Dealing.Encode()},
	} {
		liar := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v0/node/dealing/2" {
				honest.Config.Handler.ServeHTTP(w, r)
			} else if err := json.NewEncoder(w).Encode(response); err != nil {
				t.Error(err)
			}
		}))
		t.Cleanup(liar.Close)
		v := fromTableFile(c.Chain)
		if _, err := dial(t, liar.URL).EncryptionKey(t.Context(), v, 2); !errors.Is(err, client.ErrProof) {
			t.Errorf("%s: %v", name, err)
		}
		key, err := dial(t, liar.URL, honest.URL).EncryptionKey(t.Context(), v, 2)
		if err != nil || *key != c.committees[2].Public {
			t.Errorf("%s: no failover to the honest node: %v", name, err)
		}
	}
}

func TestDecryptionRouteReportsEachState(t *testing.T) {
	c := newKeyedChain(t, 40)
	done, waiting := c.committees[2].Encrypt(c.scope, []byte("a")), c.committees[2].Encrypt(c.scope, []byte("b"))
	expired := c.committees[3].Encrypt(c.scope, []byte("c"))
	h := c.appendAll(done, waiting, expired, []byte("plain"))
	c.Append()
	c.appendAll(c.committees[2].Keys(c.scope, h, [][]byte{done})...)
	c.growTo(46)
	nodes := dial(t, serve(t, node(c.Chain)).URL)
	for want, data := range map[string][]byte{"decrypted": done, "encrypted": waiting, "dropped": expired,
		"plain": []byte("plain")} {
		var got schema.Decryption
		hash := schema.TxHash(payload.Transaction{Namespace: 42, Data: data}.Hash())
		if err := nodes.Get(t.Context(), "/v0/explorer/decryption/"+hash.String(), &got); err != nil ||
			got.State != want {
			t.Fatalf("got %+v, %v, want %s", got, err, want)
		}
		if want == "decrypted" && (string(got.Plaintext) != "a" || *got.KeyHeight != 43 || *got.DelayMs != 500) {
			t.Errorf("%+v", got)
		}
	}
}

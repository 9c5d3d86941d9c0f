package typescript_test

import (
	"encoding/json"
	"errors"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// TestDecryptionVectors records the responses that the Go client needs to encrypt, to decrypt the transaction at height
// 49, and to prove that epoch 2 has no key.
func TestDecryptionVectors(t *testing.T) {
	c := apitest.NewChain(t, 3, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	scope := encrypted.Scope{Separator: c.Domain.Separator(), Namespace: 42}
	committee := encryptedtest.New(t, scope.Separator, 3, 5, 5, 5, 5)
	for len(c.Blocks) < 48 {
		c.Append()
	}
	c.AppendDealing(committee.Dealing.Encode())
	ciphertext := payload.Transaction{Namespace: 42, Data: committee.Encrypt(scope, []byte("secret"))}
	c.Append(ciphertext, payload.Transaction{Namespace: 42, Data: []byte("plain")})
	keys := committee.Keys(scope, 49, [][]byte{ciphertext.Data})[0]
	c.Amend = func(b *types.Block) { b.Header.Flags |= types.FlagPadded } // Only the second key counts.
	c.Append(payload.Transaction{Namespace: 42, Data: keys})
	c.Append(payload.Transaction{Namespace: 42, Data: encrypted.PadKeys(keys)})
	c.Append()
	s, err := api.New(apitest.NewNode(c, mempool.DefaultLimits()), prometheus.NewRegistry(), zerolog.Nop(), time.Now,
		api.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	out := vectors{Table: schema.NewStakeTable(c.Domain, c.Epochs, c.Table(0)), Answers: map[string]json.RawMessage{}}
	web := httptest.NewServer(recorder(out.Answers, s.Handler()))
	defer web.Close()
	nodes, err := client.New([]string{web.URL})
	if err != nil {
		t.Fatal(err)
	}
	v := client.Trust(c.Domain, c.Epochs, c.Table(0))
	encrypter := nodes.NewEncrypter(v, 42, false)
	encrypter.MaxAge = 0
	_, errEncrypt := encrypter.Encrypt(t.Context(), []byte("hello"))
	_, errFirst := nodes.Verified(t.Context(), v, 49, 42)
	_, errSecond := nodes.Verified(t.Context(), v, 50, 42)
	_, errThird := nodes.Verified(t.Context(), v, 51, 42)
	if err := errors.Join(errEncrypt, errFirst, errSecond, errThird); err != nil {
		t.Fatal(err)
	}
	if _, err := nodes.EncryptionKey(t.Context(), v, 2); !errors.Is(err, client.ErrNoEncryptionKey) {
		t.Fatal(err)
	}
	raw, err := json.Marshal(out)
	if err != nil {
		t.Fatal(err)
	}
	compare(t, "testdata/decryption.json", append(raw, '\n'))
}

package client_test

import (
	"context"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
)

// lastCharge is a reservation that accepts everything, and records the size of the last submission.
type lastCharge struct{ size int }

func (c *lastCharge) Send(_ context.Context, _ types.Hash, size int, _ client.ReservedRequest) error {
	c.size = size
	return nil
}

// A client that underestimates the charge exceeds its rate, and then blames the seller for rejecting its data.
func TestReservationIsChargedForPaddingOnceABlockNeedsIt(t *testing.T) {
	for _, flags := range []uint64{0, types.FlagPadded} {
		c, charge := newKeyedChain(t, 36), &lastCharge{}
		c.Amend = func(b *types.Block) { b.Header.Flags |= flags }
		c.growTo(40)
		url, v := serve(t, node(c.Chain)).URL, fromTableFile(c.Chain)
		writer, reader := dial(t, url), dial(t, url)
		encrypter := writer.NewEncrypter(v, 42, false)
		encrypter.MaxAge = 0
		ciphertext, err := encrypter.Encrypt(t.Context(), []byte("secret"))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := reader.Verified(t.Context(), v, 38, 42); err != nil {
			t.Fatal(err)
		}
		for _, s := range []struct {
			nodes         *client.Client
			data          []byte
			size, padding int
		}{
			{reader, []byte("plain"), 5, 0},
			{reader, fair.Submission([]byte("plain")), 10 + 4096, 8192},
			{writer, ciphertext, encrypted.MinBytes + 2048, 16_384},
			{writer, fair.Submission(ciphertext), 2*encrypted.MinBytes + 6144, 16_384 + 8192},
		} {
			if client.WithReservation(charge)(s.nodes); flags != 0 {
				s.size += s.padding
			}
			if _, err := s.nodes.Submit(t.Context(), 42, s.data); err != nil || charge.size != s.size {
				t.Errorf("flags %d: %d bytes count as %d, want %d: %v", flags, len(s.data), charge.size, s.size, err)
			}
		}
	}
}

package simnet

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestPlaintextHandshakeEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		silent, _ := net.Pipe()
		if _, err := (plaintext{}).SecureInbound(ctx, silent, ""); err == nil {
			t.Error("the handshake with a silent peer succeeded")
		}
	})
}

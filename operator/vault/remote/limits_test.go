package remote

import (
	"crypto/tls"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
)

func TestSignerAdmitsNodeWhileStrangerIsAtItsLimit(t *testing.T) {
	f := newFixture(t)
	s := f.start("127.0.0.1:0")
	for range allHandshakes {
		httpxtest.Hold(t, 2, s.address, "")
	}
	// Dial would hide a rejection, because it retries until the stranger's connections time out.
	conn := tls.Client(httpxtest.Hold(t, 3, s.address, ""), pinned(f.node, f.signerDER))
	if err := conn.HandshakeContext(t.Context()); err != nil {
		t.Fatalf("the node is locked out: %v", err)
	}
}

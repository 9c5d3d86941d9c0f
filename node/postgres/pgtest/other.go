//go:build !unix

package pgtest

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Server is a placeholder on platforms other than Unix.
type Server struct{}

// New returns an empty string. It is never reached, because Start skips the test.
func (*Server) New(testing.TB) string { return "" }

// Start skips the test.
func Start(t testing.TB) *Server {
	t.Helper()
	testsize.Missing(t, "the PostgreSQL test server requires Unix")
	return nil
}

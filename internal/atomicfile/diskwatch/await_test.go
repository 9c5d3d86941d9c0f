package diskwatch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rs/zerolog"
)

// A panic in another goroutine than the request's would let a request for /healthz end the service.
func TestAwaitPassesAPanicToItsCaller(t *testing.T) {
	ctx, stop := Start(t.Context(), zerolog.Nop())
	defer stop()
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, "a bug") || !strings.Contains(got, "await_test.go") {
			t.Errorf("the caller recovered %q", got)
		}
	}()
	Await(ctx, func() int { panic("a bug") })
}

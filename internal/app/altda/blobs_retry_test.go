package altda

import (
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/client"
)

func TestBlobIsNotUploadedAgainForANodeWhoseLimitIsTooLow(t *testing.T) {
	for status, want := range map[int]bool{http.StatusRequestEntityTooLarge: false, http.StatusBadGateway: true} {
		if got := mayAcceptSoon(&client.Error{Status: status}); got != want {
			t.Errorf("status %d: got %v", status, got)
		}
	}
}

package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
)

func TestClientOffersPrintsCostsAndOnlyFailsWithoutAnyOffer(t *testing.T) {
	seller := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(schema.ReservationOffer{PricePerMBGwei: 1000, UnsoldKBPerSecond: 50})
	}))
	defer seller.Close()
	f := newClientFixture(t) // Its node is always the first URL, and sells nothing.
	f.want(0, "20 kB/s cost 1728000 gwei per day, of which 12000 gwei", "offers", "--url", seller.URL)
	f.want(0, `"available":false`, "offers", "--url", seller.URL, "--kb-per-second", "51", "--json")
	f.want(1, "sells no reservations", "offers")
	f.want(1, "--kb-per-second", "offers", "--kb-per-second", "0")
	f.want(1, "--account", "offers", "--account", "me")
}

func TestClientSubmitRejectsAnIncompleteReservation(t *testing.T) {
	f := newClientFixture(t)
	f.want(1, "needs --reservation", "submit", "--namespace", "42", "--text", "hi", "--dry-run")
	file := f.write("reservation.yaml", map[string]any{"deployment": "deployment.json"})
	f.want(1, "this section is required", "submit", "--namespace", "42", "--text", "hi", "--reservation", file)
}

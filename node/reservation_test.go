package node_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/node"
)

func TestFullNodeRejectsBuyersAndReservationHeaders(t *testing.T) {
	t.Parallel()
	c, operator := operators(t, 3)
	url, _ := start(t, c, disk(t), node.Keep{}, serve(t, operator))
	await(t, url, 1)
	buyer, err := reservation.Open(reservation.Config{Account: vouchers.Key(crypto.ToECDSAUnsafe([]byte{31: 1})),
		Settings: reservation.Settings{Operators: []string{url}, KBPerSecond: 1}, Domain: c.Domain})
	if err != nil {
		t.Fatal(err)
	}
	if err := buyer.Refresh(t.Context()); !errors.Is(err, reservation.ErrNoSeller) {
		t.Errorf("buying from a full node: %v", err)
	}
	response, err := httpx.Fetch(t.Context(), nil, httpx.Request{Method: http.MethodPost, URL: url,
		Path: "/v0/submit/submit", JSON: []byte(`{"namespace": 42, "payload": "aGk="}`),
		Header: http.Header{reserved.HeaderName: {reserved.Header{}.String()}}}, 1<<10)
	if err != nil {
		t.Fatal(err)
	}
	if response.StatusCode != http.StatusForbidden || !strings.Contains(string(response.Body), "no reservations") {
		t.Errorf("a reserved submission got %s: %s", response.Status, response.Body)
	}
}

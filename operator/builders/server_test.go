package builders_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

func TestServerRejectsExpiredBundles(t *testing.T) {
	url, b := newFixture(t).builder(1, builders.Price{BaseGwei: 10}, 1000)
	submit := func(until types.Height, want int) {
		t.Helper()
		body := fmt.Sprintf(`{"transactions": [{"namespace": 1, "payload": "aGk="}], "until": %d}`, until)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+builders.PathBundles,
			strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		if err := response.Body.Close(); err != nil || response.StatusCode != want {
			t.Errorf("until %d: status %d, want %d (%v)", until, response.StatusCode, want, err)
		}
	}
	submit(1, http.StatusOK) // the builder does not know the chain's height yet
	b.NoteDecided(&types.Words{Slot: types.Slot{View: 9}, Height: 9})
	submit(1, http.StatusBadRequest)
	submit(9, http.StatusBadRequest)
	submit(10, http.StatusOK)
	submit(0, http.StatusOK)
	if _, bundles := b.Waiting(); bundles != 2 {
		t.Errorf("%d bundles are pending, want 2", bundles)
	}
}

func TestServerRejectsOversizedSubmissionsWith413(t *testing.T) {
	url, _ := newFixture(t).builder(1, builders.Price{BaseGwei: 10}, 1000)
	tx := func(size int) string {
		return fmt.Sprintf(`{"namespace": 1, "payload": "%s"}`, strings.Repeat("AAAA", size/3+1))
	}
	for _, c := range []struct{ path, body string }{
		{builders.PathTransactions, tx(1 << 20)},
		{builders.PathTransactions, tx(2 << 20)},
		{builders.PathBundles, `{"transactions": [` + tx(1<<19) + "," + tx(1<<19+3) + "]}"},
		{builders.PathOffers, tx(8 << 10)},
	} {
		response, err := http.Post(url+c.path, "application/json", strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		if response.Body.Close(); response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("%s with %d bytes: status %d", c.path, len(c.body), response.StatusCode)
		}
	}
}

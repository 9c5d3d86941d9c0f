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

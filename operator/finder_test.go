package operator

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// findByPayload asks a running operator for a block by its payload hash, and for the oldest height that it has not
// pruned.
func findByPayload(t *testing.T, url string, h types.Height) {
	t.Helper()
	get := func(path string, into any) {
		t.Helper()
		response, err := http.Get(url + path)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if err := json.NewDecoder(response.Body).Decode(into); err != nil || response.StatusCode != http.StatusOK {
			t.Errorf("%s: %s, %v", path, response.Status, err)
		}
	}
	type header struct {
		Fields struct {
			Height  types.Height
			Payload string `json:"payload_commitment"`
		}
	}
	var want, got header
	get(fmt.Sprint("/v1/availability/header/", h), &want)
	if get("/v1/availability/header/payload-hash/"+want.Fields.Payload, &got); got != want {
		t.Errorf("payload %s is found at height %d, want %d", want.Fields.Payload, got.Fields.Height, h)
	}
	var status struct {
		Pruned *int `json:"pruned_height"`
		Blocks struct{ Ranges []struct{ End types.Height } }
	}
	if get("/v1/node/sync-status", &status); status.Pruned != nil || status.Blocks.Ranges[0].End <= h {
		t.Errorf("%+v", status)
	}
}

package altda_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/app/altda"
)

func TestConfigExampleIsValidAndShowsTheDefaults(t *testing.T) {
	got, err := altda.LoadConfig("../../../config-files/altda.yaml")
	if err != nil {
		t.Fatal(err)
	}
	want := altda.DefaultConfig()
	if got.Listen != want.Listen || got.MaxInputBytes != want.MaxInputBytes || got.MaxRequests != want.MaxRequests ||
		got.Timeout != want.Timeout {
		t.Errorf("the example has %+v, and the defaults are %+v", got, want)
	}
}

func TestConfigReportsAllErrorsAtOnce(t *testing.T) {
	err := (&altda.Config{Table: "table.json", Deployment: "devnet.json"}).Validate()
	keys := []string{"namespace", "operators", "stake_table", "max_input_bytes", "max_requests", "timeout"}
	for _, key := range keys {
		if err == nil || !strings.Contains(err.Error(), key+":") {
			t.Errorf("no error for %s in %v", key, err)
		}
	}
}

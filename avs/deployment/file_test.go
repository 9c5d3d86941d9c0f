package deployment_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deployment"
)

func TestEncodeWritesOnlyKeysThatOlderReleasesKnow(t *testing.T) {
	released := strings.Fields(`allocation_manager avs_directory builder_escrow chain_id delegation_manager
		deployed_at_block eigen_pod_manager espresso_avs key_registrar light_client permission_controller redistributing
		rewards_coordinator sequencing_market slasher strategies strategy_factory strategy_manager timelock token
		treasury`)
	private := deployment.Deployment{Token: common.Address{1}, Redistributing: []common.Address{{2}}}
	raw, err := private.Encode()
	if err != nil {
		t.Fatal(err)
	}
	var keys map[string]any
	if err := json.Unmarshal(raw, &keys); err != nil {
		t.Fatal(err)
	}
	if got := slices.Sorted(maps.Keys(keys)); !slices.Equal(got, released) {
		t.Errorf("releases 0.1.0 and 0.2.0 cannot load a file with the keys %v", got)
	}
	if read, err := deployment.Decode(raw); err != nil || !read.PrivateCore() {
		t.Errorf("the marker of the private core was lost: %v", err)
	}
}

func TestDecodeKeepsTheKeysOfALaterRelease(t *testing.T) {
	core, err := deployment.Decode([]byte(`{"chain_id": 7, "slasher": "0x0000000000000000000000000000000000000001",
		"slasher2": "0x0000000000000000000000000000000000000002", "successors": [{"from": 5}]}`))
	if err != nil || core.ChainID != 7 || core.Slasher != common.HexToAddress("0x01") || core.PrivateCore() {
		t.Fatalf("%+v, %v", core, err)
	}
	var next deployment.Deployment
	next.Inherit(core)
	raw, err := next.Encode()
	if err != nil || !json.Valid(raw) || !strings.Contains(string(raw), `"slasher2": "0x00`) ||
		!strings.Contains(string(raw), `"from": 5`) {
		t.Errorf("wrote %s, %v", raw, err)
	}
}

func TestDecodeNamesTheLineOfAMistake(t *testing.T) {
	for line, want := range map[string]string{
		`"redistributng": []`:   `did you mean "redistributing"`,
		`"lightClient": "0x01"`: `did you mean "light_client"`,
		`"time-lock": "0x01"`:   `did you mean "timelock"`,
		`"escrow": "0x01"`:      `did you mean "builder_escrow"`,
		`"slasher": "0x01"`:     "slasher",
		`"chain_id": 2`:         "chain_id",
		`"strategies": [,]`:     "invalid",
	} {
		_, err := deployment.Decode([]byte("{\n\"chain_id\": 1,\n" + line + "\n}"))
		if err == nil || !strings.HasPrefix(err.Error(), "line 3") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want line 3 and %q", line, err, want)
		}
	}
}

package operator

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/core/types"
)

// newOperatorConfig returns the settings of an operator that starts from config-files/operator.yaml. DefaultConfig
// differs, because it also applies to the files of earlier releases.
func newOperatorConfig() Config {
	cfg := DefaultConfig()
	cfg.Storage.SharesOnly, cfg.API.EigenServices = true, "object"
	return cfg
}

// harnessDifferences are the settings in which the nodes of all tests differ from the sample on purpose.
var harnessDifferences = []string{
	// Each node needs its own directories and addresses.
	"data_dir", "evidence_file", "key.vault", "p2p.listen", "api.listen",
	// The tests pass in the key and a simulated L1.
	"deployment", "l1_rpc", "key.keystore", "key.password_file",
	"consensus.l1_delay", // The simulated L1 is faster than Ethereum.
	"key.doppelganger",   // A restarted node signs at once. The simulation of whole nodes uses the sample's value.
	"storage.cache_mb",   // Many nodes share one process.
}

func TestHarnessesUseTheSampleConfiguration(t *testing.T) {
	sample, err := LoadConfig(filepath.Join("..", "config-files", "operator.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(wanDirVariable, t.TempDir())
	local := newCluster(t, 1, nil)
	local.start.Sockets = []string{"127.0.0.1:0"}
	for name, c := range map[string]struct {
		cfg  Config
		also []string
	}{
		// Tests poll the API of a cluster, and tell its nodes apart by name.
		"cluster": {local.config(0), []string{"name", "api.rate_per_second", "api.burst"}},
		"wan":     {newWANHosts(t, "n=1,entry=1").config(0), nil},
	} {
		got := differingKeys("", reflect.ValueOf(effective(c.cfg)), reflect.ValueOf(effective(sample)))
		want := slices.Concat(harnessDifferences, c.also)
		slices.Sort(got)
		if slices.Sort(want); !slices.Equal(got, want) {
			t.Errorf("the %s differs from the sample in %v, want %v", name, got, want)
		}
	}
}

// effective replaces the zeros that select a default.
func effective(cfg Config) Config {
	cfg.Blobs = cfg.Blobs.withDefaults()
	if cfg.Reservations.NetworkMbit == 0 {
		cfg.Reservations.NetworkMbit = defaultNetworkMbit
	}
	return cfg
}

// differingKeys returns the YAML keys, starting with key, at which two values of one type differ.
func differingKeys(key string, a, b reflect.Value) (keys []string) {
	if a.Kind() != reflect.Struct {
		if fmt.Sprint(a) != fmt.Sprint(b) {
			return []string{strings.TrimPrefix(key, ".")}
		}
		return nil
	}
	for i := range a.NumField() {
		name, _, _ := strings.Cut(a.Type().Field(i).Tag.Get("yaml"), ",")
		keys = append(keys, differingKeys(key+"."+name, a.Field(i), b.Field(i))...)
	}
	return keys
}

// sampleDeployment holds the settings of config-files/deploy.yaml that a node follows. It omits the length of an
// epoch, the root lag and the steps of the beacon, which tests shorten to pass several epochs.
type sampleDeployment struct {
	Strict bool `yaml:"strict_checkpoints"`
	Chain  struct {
		MinWeight  uint64 `yaml:"min_weight"`
		MaxPayload uint64 `yaml:"max_payload"`
		DADraws    uint64 `yaml:"da_draws"`
		DAPercent  uint64 `yaml:"da_percent"`
	}
}

// protocol returns the version with which the deployment's light client starts the chain.
func (d sampleDeployment) protocol(t *testing.T) string {
	name := map[bool]string{false: "LightClient.sol", true: "StrictLightClient.sol"}[d.Strict]
	source, err := os.ReadFile(filepath.Join("..", "contracts", "src", name))
	match := regexp.MustCompile(`function firstProtocol\(\)[^{]*\{\s*return (\d+);`).FindSubmatch(source)
	if match == nil {
		t.Fatalf("found no first protocol in %s: %v", name, err)
	}
	return string(match[1])
}

func TestHarnessesUseTheSampleDeployment(t *testing.T) {
	var sample sampleDeployment
	raw, err := os.ReadFile(filepath.Join("..", "config-files", "deploy.yaml"))
	if err == nil {
		err = yaml.Unmarshal(raw, &sample)
	}
	if err != nil {
		t.Fatal(err)
	}
	// The harnesses are ahead of the sample while a protocol is not released.
	if got := sample.protocol(t); got != fmt.Sprint(types.ProtocolLatest) {
		t.Errorf("the sample starts with protocol %s, want %d", got, types.ProtocolLatest)
	}
	t.Setenv(wanDirVariable, t.TempDir())
	wide := newWANHosts(t, "n=1,entry=1")
	wide.createGenesis()
	for name, start := range map[string]Start{"cluster": newCluster(t, 1, nil).start, "wan": wide.start} {
		for _, got := range []types.Protocol{start.Protocol, start.Tables[0].Protocol(), start.Tables[1].Protocol()} {
			if got != newestProtocol {
				t.Errorf("the %s starts with protocol %d, want %d", name, got, newestProtocol)
			}
		}
		p := start.Params
		if got := fmt.Sprintf("{%d %d %d %d}", p.MinWeight, p.MaxPayload, p.DADraws, p.DAPercent); got !=
			fmt.Sprint(sample.Chain) {
			t.Errorf("the %s has the parameters %+v, and the sample has %+v", name, p, sample.Chain)
		}
	}
}

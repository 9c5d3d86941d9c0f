package operatortest

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// WithSampleSettings adds to operator.DefaultConfig what config-files/operator.yaml changes. The defaults differ from
// that sample, because they also apply to the files of earlier releases.
func WithSampleSettings[Config any](defaults Config) Config {
	const settings = "{storage: {shares_only: true}, api: {eigen_services: object}}"
	_ = yaml.Unmarshal([]byte(settings), &defaults) // TestHarnessesUseTheSampleConfiguration checks the result.
	return defaults
}

// HarnessDifferences are the settings in which the nodes of all tests differ from the sample on purpose.
var HarnessDifferences = []string{
	// Each node needs its own directories and addresses.
	"data_dir", "evidence_file", "key.vault", "p2p.listen", "api.listen",
	// The tests pass in the key and a simulated L1.
	"deployment", "l1_rpc", "key.keystore", "key.password_file",
	"consensus.l1_delay", // The simulated L1 is faster than Ethereum.
	"key.doppelganger",   // A restarted node signs at once. The simulation of whole nodes uses the sample's value.
	"storage.cache_mb",   // Many nodes share one process.
}

// DifferingKeys returns the YAML keys at which two configurations differ.
func DifferingKeys[Config any](a, b Config) []string {
	return differingKeys("", reflect.ValueOf(a), reflect.ValueOf(b))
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
func (d sampleDeployment) protocol(t *testing.T, root string) string {
	name := map[bool]string{false: "LightClient.sol", true: "StrictLightClient.sol"}[d.Strict]
	source, err := os.ReadFile(filepath.Join(root, "contracts", "src", name))
	match := regexp.MustCompile(`function firstProtocol\(\)[^{]*\{\s*return (\d+);`).FindSubmatch(source)
	if match == nil {
		t.Fatalf("found no first protocol in %s: %v", name, err)
	}
	return string(match[1])
}

// CheckSampleDeployment checks that a test network starts like config-files/deploy.yaml in the repository at root.
func CheckSampleDeployment(t *testing.T, root string, protocol types.Protocol, p types.Params,
	tables []*committee.Committee) {
	t.Helper()
	var sample sampleDeployment
	raw, err := os.ReadFile(filepath.Join(root, "config-files", "deploy.yaml"))
	if err == nil {
		err = yaml.Unmarshal(raw, &sample)
	}
	if err != nil {
		t.Fatal(err)
	}
	// The harnesses start with the protocol that the sample's admin activates after the launch.
	if got := sample.protocol(t, root); got != fmt.Sprint(types.ProtocolElected) {
		t.Errorf("the sample starts with protocol %s, want %d", got, types.ProtocolElected)
	}
	for _, got := range []types.Protocol{protocol, tables[0].Protocol(), tables[1].Protocol()} {
		if got != NewestProtocol {
			t.Errorf("the network starts with protocol %d, want %d", got, NewestProtocol)
		}
	}
	if got := fmt.Sprintf("{%d %d %d %d}", p.MinWeight, p.MaxPayload, p.DADraws, p.DAPercent); got !=
		fmt.Sprint(sample.Chain) {
		t.Errorf("the network has the parameters %+v, and the sample has %+v", p, sample.Chain)
	}
}

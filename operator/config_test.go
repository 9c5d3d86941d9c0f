package operator

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestLoadConfigAcceptsSampleFile(t *testing.T) {
	cfg, err := LoadConfig(filepath.Join("..", "config-files", "operator.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	want := newOperatorConfig()
	if cfg.P2P.Listen[0] != want.P2P.Listen[0] || !reflect.DeepEqual(cfg.API, want.API) ||
		cfg.Consensus != want.Consensus || cfg.Payload != want.Payload || cfg.Storage != want.Storage {
		t.Errorf("the file's numbers are not the defaults: %+v", cfg)
	}
}

// The connection limits must fit all allowed streams, because behind a reverse proxy, all rollups share one address.
func TestAPILimitsAllowConnectionsForAllStreams(t *testing.T) {
	a := DefaultConfig().API
	a.Streams = 4000
	if l := a.limits(); l.Streams != 4000 || l.AllStreams < 4000 || l.ClientConns <= 4000 || l.Conns < l.ClientConns {
		t.Errorf("limits %+v", l)
	}
}

func TestLoadConfigReportsAllErrors(t *testing.T) {
	for name, c := range map[string]struct {
		yaml string
		want []string
	}{
		"unknown key": {"data_dirr: x\n", []string{"data_dirr"}},
		"nothing":     {"", []string{"deployment:", "l1_rpc:", "key.keystore:", "key.password_file:"}},
		"nonsense": {
			"deployment: d\nl1_rpc: [ftp://secret@host]\nkey: {keystore: k, password_file: p}\napi: {listen: " +
				"nowhere, origins: [example.org], eigen_services: list}\nconsensus: {view_timeout: 1ms}\n" +
				"log_level: loud\n",
			[]string{"l1_rpc: entry 1", "api.listen:", "api.origins:", "api.eigen_services:", "consensus.view_timeout:",
				"log_level:"}},
	} {
		file := filepath.Join(t.TempDir(), "operator.yaml")
		if err := os.WriteFile(file, []byte(c.yaml), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := LoadConfig(file)
		if err == nil {
			t.Errorf("%s: accepted", name)
			continue
		}
		for _, w := range c.want {
			if !strings.Contains(err.Error(), w) {
				t.Errorf("%s: %q is missing in %v", name, w, err)
			}
		}
		if strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: the error shows a secret: %v", name, err)
		}
	}
	if _, err := LoadConfig(filepath.Join(t.TempDir(), "absent.yaml")); err == nil {
		t.Error("a missing file was accepted")
	}
}

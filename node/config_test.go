package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/node"
)

func TestLoadConfigAcceptsSample(t *testing.T) {
	c, err := node.LoadConfig(filepath.Join("..", "config-files", "node.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if want := node.DefaultConfig(); c.API.Burst != want.API.Burst ||
		filepath.Base(c.DataDir) != want.DataDir || len(c.Keep.Namespaces) != 0 {
		t.Errorf("the example says %+v, the defaults are %+v", c, want)
	}
}

func TestLoadConfigReportsAllErrors(t *testing.T) {
	for text, wants := range map[string][]string{
		"name: x\n": {"operators", "deployment", "l1_rpc"},
		"operators: [http://127.0.0.1:1]\nstake_table: t.json\ndeployment: d.json\n": {"stake_table"},
		"operators: [x]\nstake_table: t.json\napi: {burst: 0, origins: [here]}\n":    {"operators", "burst", "origins"},
	} {
		path := filepath.Join(t.TempDir(), "node.yaml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := node.LoadConfig(path)
		for _, want := range wants {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
	}
}

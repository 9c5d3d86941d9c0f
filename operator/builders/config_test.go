package builders

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestLoadConfigAcceptsSample(t *testing.T) {
	cfg, err := LoadConfig(filepath.Join("..", "..", "config-files", "builder.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	want := DefaultConfig()
	want.Deployment, want.L1RPC, want.Operators, want.Account = cfg.Deployment, cfg.L1RPC, cfg.Operators, cfg.Account
	if !reflect.DeepEqual(cfg, want) {
		t.Errorf("the file's numbers are not the defaults: %+v", cfg)
	}
}

func TestLoadConfigReportsAllErrors(t *testing.T) {
	for yaml, want := range map[string][]string{
		"keystore: x\n": {"keystore"},
		"":              {"deployment:", "l1_rpc:", "operators:", "account:"},
		"url: nowhere\nlisten: x\npayload: {max_bytes: 0, max_bundles: 0}\noperators: [x]\nlog_level: loud\n": {"url:",
			"listen:", "max_bytes", "max_bundles", "operators:", "log_level:"},
	} {
		path := filepath.Join(t.TempDir(), "builder.yaml")
		if err := os.WriteFile(path, []byte(yaml), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := LoadConfig(path)
		for _, w := range want {
			if err == nil || !strings.Contains(err.Error(), w) {
				t.Errorf("%q: %q is missing in %v", yaml, w, err)
			}
		}
	}
}

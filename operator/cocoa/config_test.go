package cocoa

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestLoadConfigAcceptsSample(t *testing.T) {
	cfg, err := LoadConfig(filepath.Join("..", "..", "config-files", "cocoa.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	want := DefaultConfig()
	want.DataDir, want.Deployment, want.L1RPC, want.Operators = cfg.DataDir, cfg.Deployment, cfg.L1RPC, cfg.Operators
	if !reflect.DeepEqual(cfg, want) {
		t.Errorf("the file's numbers are not the defaults: %+v", cfg)
	}
	if filepath.Base(filepath.Dir(cfg.DataDir)) != "data" || !strings.Contains(cfg.DataDir, "config-files") {
		t.Errorf("data_dir %s is not relative to the file", cfg.DataDir)
	}
}

func TestLoadConfigReportsAllErrors(t *testing.T) {
	for name, c := range map[string]struct {
		yaml string
		want []string
	}{
		"unknown key": {"data_dirr: x\n", []string{"data_dirr"}},
		"nothing":     {"", []string{"deployment:", "l1_rpc:"}},
		"nonsense": {
			"deployment: d\nl1_rpc: [ftp://secret@host]\nurl: nowhere\nlisten: x\nmax_payload: 0\noperators: " +
				"[x]\nstorage: {disk_bytes: 1, encodings: 0}\n" +
				"writers: {uploads: 0}\nreaders: {requests: -1}\ntime: {beat: 0s}\nlog_level: loud\n",
			[]string{"l1_rpc: entry 1", "url:", "listen:", "max_payload:", "disk_bytes", "encodings", "writers:",
				"readers:", "time:", "operators:", "log_level:"}},
	} {
		path := filepath.Join(t.TempDir(), "cocoa.yaml")
		if err := os.WriteFile(path, []byte(c.yaml), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := LoadConfig(path)
		if err == nil {
			t.Errorf("%s: no error", name)
			continue
		}
		for _, w := range c.want {
			if !strings.Contains(err.Error(), w) {
				t.Errorf("%s: %q is missing in\n%v", name, w, err)
			}
		}
		if strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: the error shows a URL that may hold a key", name)
		}
	}
}

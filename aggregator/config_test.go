package aggregator

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestLoadConfigAcceptsTheSample(t *testing.T) {
	c, err := LoadConfig("../config-files/aggregator.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if c.Settings().Policy.Blocks != 300 || c.Settings().Policy.Time != time.Minute || len(c.Sources()) != 1 {
		t.Errorf("settings %+v", c.Settings())
	}
	if want := filepath.Join("..", "config-files", "deployments", "devnet.json"); c.Deployment != want {
		t.Errorf("deployment %s, want it beside the file: %s", c.Deployment, want)
	}
}

func TestLoadConfigReportsEveryError(t *testing.T) {
	write := func(text string) string {
		path := filepath.Join(t.TempDir(), "a.yaml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	_, err := LoadConfig(write("operators: [nowhere]\npoll: 0s\n"))
	if err == nil {
		t.Fatal("an empty configuration was taken")
	}
	for _, want := range []string{"data_dir", "deployment", "l1_rpc", "entry 1", "every.blocks", "poll", "keystore",
		"password_file"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q is not named in:\n%v", want, err)
		}
	}
	if _, err := LoadConfig(write("data_dri: x\n")); err == nil || !strings.Contains(err.Error(), "data_dri") {
		t.Errorf("unknown key: %v", err)
	}
	if _, err := LoadConfig(filepath.Join(t.TempDir(), "none.yaml")); err == nil {
		t.Error("a missing file was taken")
	}
}

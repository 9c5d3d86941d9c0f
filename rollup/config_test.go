package rollup

import (
	"fmt"
	"path/filepath"
	"testing"
)

func TestSampleConfigHasTheDefaults(t *testing.T) {
	c, err := LoadConfig(filepath.Join("..", "config-files", "rollup.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	want := DefaultConfig()
	if fmt.Sprint(c.RPC) != fmt.Sprint(want.RPC) || c.LogLevel != want.LogLevel ||
		filepath.Base(c.DataDir) != want.DataDir {
		t.Fatalf("the file has %+v, the defaults are %+v", c, want)
	}
}

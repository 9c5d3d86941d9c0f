package aggregator_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func (c *hubCase) checkTypeScriptClient(t *testing.T) {
	testsize.Slow(t)
	node := testsize.Tool(t, "node")
	library := buildTypeScriptClient(t, node)
	var forged []string
	for _, f := range c.forgeries {
		forged = append(forged, c.serveRoot(t, f.cert))
	}
	input, err := json.Marshal(map[string]any{
		"genesis":     schema.NewStakeTable(c.chain.Domain, c.chain.Epochs, c.chain.Table(0)),
		"honest":      c.serveRoot(t, c.chain.Certs[c.root+1]),
		"forged":      forged,
		"heights":     []types.Height{params.First(hubEpoch), c.root},
		"namespace":   hubTransaction.Namespace,
		"transaction": string(hubTransaction.Data),
	})
	must(t, err)
	out, err := exec.CommandContext(t.Context(), node, "testdata/hubs.mjs", library, string(input)).CombinedOutput()
	if t.Logf("%s", out); err != nil {
		t.Fatal(err)
	}
}

// buildTypeScriptClient compiles the client and returns the path of its main module. It uses a temporary folder,
// because the client's own tests may be writing to the usual one.
func buildTypeScriptClient(t *testing.T, node string) string {
	t.Helper()
	source, err := filepath.Abs("../client/typescript")
	must(t, err)
	compiler, dir := filepath.Join(source, "node_modules/typescript/bin/tsc"), t.TempDir()
	if _, err := os.Stat(compiler); err != nil {
		testsize.Missing(t, "npm ci --prefix client/typescript was not run")
	}
	for _, name := range []string{"package.json", "node_modules"} {
		must(t, os.Symlink(filepath.Join(source, name), filepath.Join(dir, name)))
	}
	build := exec.CommandContext(t.Context(), node, compiler, "--project", source, "--outDir", dir, "--noCheck",
		"--declaration", "false")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(dir, "index.js")
}

package packaging_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// render returns the objects of a chart with the required values and the given ones.
func render(t *testing.T, chart string, values ...string) string {
	t.Helper()
	return tool(t, ".", "helm", slices.Concat([]string{"template", "x", chart, "--set-file",
		"deployment=../config-files/deployments/devnet.json", "--set", "config.l1_rpc={http://l1:8545}"}, values)...)
}

// The chart must name an image that image.sh builds, both in a checkout and in a release.
func TestChartNamesTheImageThatIsBuilt(t *testing.T) {
	bin, out := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "docker"), []byte("#!/bin/sh\necho \"$@\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	check := func(chart string) {
		image := regexp.MustCompile(`image: "(.+)"`).FindStringSubmatch(render(t, chart))[1]
		if build := tool(t, ".", "sh", "image.sh"); !strings.Contains(build, " --tag "+image+" ") {
			t.Errorf("the chart names %s, but image.sh runs docker %s", image, build)
		}
	}
	t.Setenv("REGISTRY", "")
	check(chart)
	t.Setenv("REGISTRY", "registry.example.org/team")
	tool(t, ".", "sh", "chart.sh", out)
	packaged, err := filepath.Glob(filepath.Join(out, "espresso-operator-*.tgz"))
	if err != nil || len(packaged) != 1 {
		t.Fatal(packaged, err)
	}
	check(packaged[0])
}

func TestChartCreatesAVaultOnlyOnRequest(t *testing.T) {
	const step = "args: [operator, init-vault, "
	if strings.Contains(render(t, chart), step) {
		t.Error("the chart creates a vault by default")
	}
	if !strings.Contains(render(t, chart, "--set", "keys.initVault=true"), step) {
		t.Error("keys.initVault has no effect")
	}
}

func TestChartPassesTheGenesisAndTheVariablesToBothContainers(t *testing.T) {
	out := render(t, chart, "--set-json", `config.l1_rpc=[]`, "--set", "keys.initVault=true,genesis=table",
		"--set", "env[0].name=ESPRESSO_OPERATOR_L1_RPC,env[0].value=http://l1:8545")
	if strings.Count(out, "- name: ESPRESSO_OPERATOR_L1_RPC\n") != 2 ||
		!strings.Contains(out, "deployment.genesis.json: |\n    table\n") {
		t.Error(out)
	}
}

// A service exits with code 0 when the machine shuts down, and Docker does not apply on-failure after a reboot.
func TestComposeStartsEveryServiceAfterAReboot(t *testing.T) {
	var file struct {
		Services map[string]struct{ Restart string }
	}
	text, err := os.ReadFile("docker/compose.yaml")
	if err == nil {
		err = yaml.Unmarshal(text, &file)
	}
	if err != nil || len(file.Services) == 0 {
		t.Fatal(file, err)
	}
	for name, service := range file.Services {
		if service.Restart != "unless-stopped" {
			t.Errorf("%s has the restart policy %q", name, service.Restart)
		}
	}
}

func TestOnlyTheNewestReleaseIsPublishedAsLatest(t *testing.T) {
	bin := t.TempDir()
	for name, script := range map[string]string{"docker": `echo "$@"`, "git": `[ "$2" != --list ] || echo "$TAG"`} {
		if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	for _, tc := range []struct {
		registry, tag string
		latest        bool
	}{{"r", "v0.1.0", true}, {"r", "v0.100.0-rc1", true}, {"r", "v100.0.0", false}, {"", "v100.0.0", true}} {
		t.Setenv("REGISTRY", tc.registry)
		t.Setenv("TAG", tc.tag)
		if build := tool(t, ".", "sh", "image.sh"); strings.Contains(build, ":latest") != tc.latest {
			t.Errorf("%+v: image.sh runs docker %s", tc, build)
		}
	}
}

// The guide creates keys, etc and .env in packaging/docker.
func TestDockerContextOmitsTheDirectoryOfCompose(t *testing.T) {
	ignored, err := os.ReadFile("docker/Dockerfile.dockerignore")
	if err != nil {
		t.Fatal(err)
	}
	if line := regexp.MustCompile(`(?m)^!packaging/?(docker.*)?$`).Find(ignored); line != nil {
		t.Errorf("%s sends an operator's secrets to the build", line)
	}
}

package packaging_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// A binary of a tagged commit takes its version from the tag, so the tag is also compared if there is one.
func TestVersionsOfAllArtifactsAreEqual(t *testing.T) {
	find := func(file, pattern string) string {
		text, err := os.ReadFile(file)
		match := regexp.MustCompile("(?m)" + pattern).FindSubmatch(text)
		if err != nil || match == nil {
			t.Fatalf("%s has no match for %s: %v", file, pattern, err)
		}
		return string(match[1])
	}
	const chart, typescript = "helm/espresso-operator/Chart.yaml", "../client/typescript/"
	versions := map[string]string{
		"the binary":             find("../internal/build/build.go", `LastRelease = "v(.+)"`),
		"the chart":              find(chart, `^version: (.+)`),
		"the chart's image":      find(chart, `^appVersion: "(.+)"`),
		"the TypeScript package": find(typescript+"package.json", `"version": "(.+)"`),
		"its lock file":          find(typescript+"package-lock.json", `"version": "(.+)"`),
	}
	// The command fails if the commit has no tag, or if the source came from an archive.
	tag, err := exec.CommandContext(t.Context(), "git", "describe", "--tags", "--exact-match", "--match=v*").Output()
	if err == nil {
		versions["the tag"] = strings.Trim(string(tag), "v\n")
	}
	want := find("../CHANGELOG.md", `^## (\d\S+)`)
	for artifact, got := range versions {
		if got != want {
			t.Errorf("%s has version %s, but the changelog's latest release is %s", artifact, got, want)
		}
	}
}

func TestWorkflowsAreValid(t *testing.T) {
	workflows, err := filepath.Glob("../.github/workflows/*.yml")
	if err != nil || len(workflows) == 0 {
		t.Fatal(workflows, err)
	}
	tool(t, ".", "actionlint", workflows...)
}

func TestReleaseWorkflowPublishesOnlyAfterBothChecks(t *testing.T) {
	var workflow struct {
		Jobs map[string]struct {
			Needs    []string
			Uses, If string
			With     struct{ Tier string }
		}
	}
	text, err := os.ReadFile("../.github/workflows/release.yml")
	if err := errors.Join(err, yaml.Unmarshal(text, &workflow)); err != nil {
		t.Fatal(err)
	}
	var checks []string
	for _, name := range workflow.Jobs["publish"].Needs {
		checks = append(checks, filepath.Base(workflow.Jobs[name].Uses)+":"+workflow.Jobs[name].With.Tier)
	}
	if got := strings.Join(checks, " "); got != "ci.yml: tier.yml:full" || workflow.Jobs["publish"].If != "" {
		t.Errorf("the job publish has a condition, or only waits for %q", got)
	}
}

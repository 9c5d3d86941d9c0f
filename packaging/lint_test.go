// Package packaging_test checks the packaging files with the tools that consume them, if those are installed.
package packaging_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// tool runs a program in dir and returns its output. It skips the test if the program is not installed.
func tool(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	testsize.Tool(t, name)
	c := exec.CommandContext(t.Context(), name, args...)
	c.Dir = dir
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}

func TestScriptsAreClean(t *testing.T) {
	scripts := []string{"debian/postinst", "debian/prerm", "debian/postrm",
		"../.ci/run", "../.ci/table", "../.ci/test-part", "../.ci/install-tools"}
	for _, pattern := range []string{"*.sh", "debian/*.sh"} {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatal(pattern, err)
		}
		scripts = append(scripts, found...)
	}
	tool(t, ".", "shellcheck", scripts...)
}

// systemd must recognize every setting in the units, and rate them as sandboxed. Its exposure score for an unrestricted
// service is 100.
func TestUnitsAreValidAndSandboxed(t *testing.T) {
	const system = "/usr/lib/systemd/system"
	root := t.TempDir()
	dir := filepath.Join(root, system)
	if err := os.CopyFS(dir, os.DirFS("debian/units")); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(root, "usr/bin"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(root, "usr/bin/espresso"), nil, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, ending := range []string{"*.target", "*.slice"} { // The services depend on these units.
		found, _ := filepath.Glob(filepath.Join(system, ending))
		for _, file := range found {
			text, err := os.ReadFile(file)
			if err != nil {
				continue // This is a link to a unit that is not installed.
			}
			if err := os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	units, err := filepath.Glob("debian/units/*.service")
	if err != nil || len(units) == 0 {
		t.Fatal(units, err)
	}
	for _, unit := range units {
		name := strings.Replace(filepath.Base(unit), "@.", "@0x01.", 1)
		if out := tool(t, ".", "systemd-analyze", "--root="+root, "verify", name); out != "" {
			t.Errorf("%s: %s", name, out)
		}
		tool(t, ".", "systemd-analyze", "--root="+root, "--offline=true", "--threshold=20", "security", name)
	}
}

// The chart must run one pod regardless of its values, and must report missing required values.
func TestChartRunsExactlyOneReplica(t *testing.T) {
	deployment, err := filepath.Abs("../config-files/deployments/devnet.json")
	if err != nil {
		t.Fatal(err)
	}
	values := []string{".", "--set-file", "deployment=" + deployment, "--set", "config.l1_rpc={http://127.0.0.1:8545}"}
	tool(t, chart, "helm", append([]string{"lint", "--strict"}, values...)...)
	out := tool(t, chart, "helm", append([]string{"template", "x", "--set", "serviceMonitor=true"}, values...)...)
	kinds := map[string]int{}
	for d := yaml.NewDecoder(strings.NewReader(out)); ; {
		var object struct {
			Kind string
			Spec struct {
				Replicas int
				Policy   string `yaml:"podManagementPolicy"`
			}
		}
		if d.Decode(&object) != nil {
			break
		}
		kinds[object.Kind]++
		if object.Kind == "StatefulSet" && (object.Spec.Replicas != 1 || object.Spec.Policy != "Parallel") {
			t.Errorf("%d replicas with the policy %q", object.Spec.Replicas, object.Spec.Policy)
		}
	}
	if kinds["StatefulSet"] != 1 || kinds["Service"] != 2 || kinds["PodDisruptionBudget"] != 1 ||
		kinds["ServiceMonitor"] != 1 {
		t.Errorf("%v", kinds)
	}
	twice := append([]string{"template", "x", "--set", "replicas=2"}, values...)
	more := exec.CommandContext(t.Context(), "helm", twice...)
	more.Dir = chart
	if out, err := more.CombinedOutput(); err == nil || !strings.Contains(string(out), "replicas") {
		t.Errorf("two replicas: %v, %s", err, out)
	}
}

func TestComposeMountsOnlyExistingFiles(t *testing.T) {
	var file struct {
		Services map[string]struct{ Volumes []string }
	}
	text, err := os.ReadFile("docker/compose.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(text, &file); err != nil || len(file.Services) != 3 {
		t.Fatal(file, err)
	}
	for name, s := range file.Services {
		for _, v := range s.Volumes {
			from, _, _ := strings.Cut(v, ":")
			// Named volumes and the user's own directory do not exist in the repository.
			if !strings.HasPrefix(from, ".") || from == "./etc" {
				continue
			}
			if _, err := os.Stat(filepath.Join("docker", from)); err != nil {
				t.Errorf("%s mounts what is not there: %v", name, err)
			}
		}
	}
	tool(t, "docker", "docker-compose", "config", "--quiet")
}

// The Docker build context must include every package of the binary.
func TestDockerContextHasEveryPackage(t *testing.T) {
	ignored, err := os.ReadFile("docker/Dockerfile.dockerignore")
	if err != nil {
		t.Fatal(err)
	}
	const module = "github.com/espresso-avs/espresso/"
	for name := range strings.Lines(tool(t, ".", "go", "list", "-deps", module+"cmd/espresso")) {
		own, ours := strings.CutPrefix(name, module)
		dir, _, _ := strings.Cut(strings.TrimSpace(own), "/")
		if ours && !strings.Contains(string(ignored), "\n!"+dir+"\n") {
			t.Errorf("docker/Dockerfile.dockerignore leaves out %s", own)
		}
	}
}

// The alerts and the dashboard rely on the Prometheus job names, so the Docker Compose setup must use the same ones.
func TestComposeUsesTheSamePrometheusJobs(t *testing.T) {
	job := regexp.MustCompile(`job_name: \S+|metrics_path: \S+`)
	var found [2][]string
	for i, file := range []string{"docker/prometheus.yml", "../config-files/monitoring/prometheus.yml"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		found[i] = job.FindAllString(string(text), -1)
	}
	for _, line := range found[0] {
		if !slices.Contains(found[1], line) {
			t.Errorf("%s is not in %v", line, found[1])
		}
	}
}

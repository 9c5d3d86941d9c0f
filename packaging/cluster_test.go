package packaging_test

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const chart = "helm/espresso-operator"

// A real Kubernetes API server must accept the Helm chart without warnings under the "restricted" pod security level.
// It must also accept an upgrade, because some fields of a StatefulSet are immutable.
func TestChartInstallsAndUpgradesOnAnAPIServer(t *testing.T) {
	newCluster(t)
	deployment, err := filepath.Abs("../config-files/deployments/devnet.json")
	if err != nil {
		t.Fatal(err)
	}
	values := []string{"--namespace", "espresso", "--set-file", "deployment=" + deployment,
		"--set", "config.l1_rpc={http://l1:8545}", "--set", "keys.initVault=true"}
	tool(t, ".", "kubectl", "create", "namespace", "espresso")
	for _, mode := range []string{"enforce", "warn"} {
		tool(t, ".", "kubectl", "label", "namespace", "espresso", "pod-security.kubernetes.io/"+mode+"=restricted")
	}
	objects := filepath.Join(t.TempDir(), "objects.yaml")
	rendered := tool(t, ".", "helm", append([]string{"template", "mine", chart}, values...)...)
	if err := os.WriteFile(objects, []byte(rendered), 0o600); err != nil {
		t.Fatal(err)
	}
	tool(t, ".", "kubectl", "apply", "--namespace", "espresso", "--dry-run=server", "--warnings-as-errors",
		"-f", objects)

	tool(t, ".", "helm", append([]string{"install", "mine", chart}, values...)...)
	tool(t, ".", "helm", append([]string{"upgrade", "mine", chart, "--set", "image.tag=next,config.name=next",
		"--set", "p2p.type=NodePort,podDisruptionBudget.maxUnavailable=1"}, values...)...)
	got := tool(t, ".", "kubectl", "get", "statefulset", "mine", "--namespace", "espresso", "-o",
		"jsonpath={.spec.replicas} {.spec.template.spec.containers[0].image}")
	if got != "1 espresso:next" {
		t.Errorf("after the upgrade there is %s", got)
	}
	upgradeKeepsEigenServices(t, values)
	upgradeFromOrderedReady(t, values)
}

// upgradeKeepsEigenServices checks that only a new release gets the specification's shape of /eigen/node/services.
func upgradeKeepsEigenServices(t *testing.T, values []string) {
	t.Helper()
	config := func(release string) string {
		return tool(t, ".", "kubectl", "get", "configmap", release, "--namespace", "espresso", "-o", "jsonpath={.data}")
	}
	if got := config("mine"); !strings.Contains(got, "eigen_services: object") {
		t.Errorf("a new release has the configuration %s", got)
	}
	old := chartWithout(t, "config.yaml", ` "eigen_services" "object"`)
	tool(t, ".", "helm", append([]string{"install", "released", old}, values...)...)
	tool(t, ".", "helm", append([]string{"upgrade", "released", chart}, values...)...)
	if got := config("released"); strings.Contains(got, "eigen_services") {
		t.Errorf("an upgraded release has the configuration %s", got)
	}
}

// chartWithout returns a copy of the chart in which one template lacks the given text.
func chartWithout(t *testing.T, template, without string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(chart)); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "templates", template)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	write(t, file, strings.Replace(string(text), without, "", 1))
	return dir
}

// upgradeFromOrderedReady installs the chart without podManagementPolicy, as versions up to 0.2.0 shipped it, and
// follows the steps in docs/running/upgrading.md.
func upgradeFromOrderedReady(t *testing.T, values []string) {
	t.Helper()
	old := chartWithout(t, "statefulset.yaml", "  podManagementPolicy: Parallel\n")
	tool(t, ".", "helm", append([]string{"install", "older", old}, values...)...)

	upgrade := append([]string{"upgrade", "older", chart}, values...)
	if out, err := exec.CommandContext(t.Context(), "helm", upgrade...).CombinedOutput(); err == nil ||
		!strings.Contains(string(out), "StatefulSet") {
		t.Fatalf("an upgrade that changes the immutable field should fail: %v\n%s", err, out)
	}
	tool(t, ".", "kubectl", "delete", "statefulset", "older", "--namespace", "espresso")
	tool(t, ".", "helm", upgrade...)
	got := tool(t, ".", "kubectl", "get", "statefulset", "older", "--namespace", "espresso", "-o",
		"jsonpath={.spec.podManagementPolicy} {.spec.persistentVolumeClaimRetentionPolicy.whenDeleted}")
	if got != "Parallel Retain" {
		t.Errorf("after the upgrade, the pod policy and the volume policy are %s", got)
	}
}

// newCluster starts etcd and an API server, and points kubectl and helm at that server only. No worker nodes are needed
// to validate objects.
func newCluster(t *testing.T) {
	t.Helper()
	for _, name := range []string{"etcd", "kube-apiserver", "kubectl", "helm"} {
		testsize.Tool(t, name)
	}
	dir := t.TempDir()
	store, peers, port := freePort(t), freePort(t), freePort(t)
	start(t, dir, "etcd", "--name=one", "--data-dir="+dir+"/etcd", "--unsafe-no-fsync",
		"--listen-client-urls=http://"+store, "--advertise-client-urls=http://"+store,
		"--listen-peer-urls=http://"+peers, "--initial-advertise-peer-urls=http://"+peers,
		"--initial-cluster=one=http://"+peers)
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir+"/accounts.key", string(pem.EncodeToMemory(
		&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})))
	write(t, dir+"/tokens.csv", `of-this-test,admin,admin,"system:masters"`)
	_, number, _ := strings.Cut(port, ":")
	start(t, dir, "kube-apiserver", "--etcd-servers=http://"+store, "--cert-dir="+dir,
		"--token-auth-file="+dir+"/tokens.csv",
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--secure-port="+number,
		"--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
		"--disable-admission-plugins=ServiceAccount", // No controller runs to create service accounts.
		"--service-account-issuer=https://"+port, "--service-account-key-file="+dir+"/accounts.key",
		"--service-account-signing-key-file="+dir+"/accounts.key")
	write(t, dir+"/config", fmt.Sprintf(`{apiVersion: v1, kind: Config, current-context: test,
  clusters: [{name: test, cluster: {server: "https://%s", certificate-authority: apiserver.crt}}],
  users: [{name: admin, user: {token: of-this-test}}],
  contexts: [{name: test, context: {cluster: test, user: admin}}]}`, port))
	t.Setenv("KUBECONFIG", dir+"/config")
	t.Setenv("HOME", dir)
	limit, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for again := time.NewTicker(300 * time.Millisecond); ; <-again.C {
		if exec.CommandContext(limit, "kubectl", "get", "--raw", "/readyz").Run() == nil {
			return
		}
		if limit.Err() != nil {
			t.Fatal("the API server was not ready within two minutes")
		}
	}
}

// start runs a server until the test ends, and prints its output if the test has failed.
func start(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	log, err := os.Create(filepath.Join(dir, name+".log"))
	if err != nil {
		t.Fatal(err)
	}
	c := exec.CommandContext(t.Context(), name, args...)
	c.Dir, c.Stdout, c.Stderr = dir, log, log
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // The test's context has already killed the process.
		_ = c.Wait()
		if said, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("%s said: %s", name, said[max(0, len(said)-2000):])
		}
	})
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// freePort returns an unused address on this machine.
func freePort(t *testing.T) string {
	t.Helper()
	address, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	return address
}

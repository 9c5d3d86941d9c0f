package daemon

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

func TestServicesWithUnavailableDependencies(t *testing.T) {
	network := avstest.New(t, avstest.Options{Operators: 1})
	for name, test := range map[string]func(*serviceFiles){
		"operator waits for a signer that closes connections": startBeforeSigner,
		"secrets in the URL of an operator stay hidden":       useSecretOperatorURL,
	} {
		t.Run(name, func(t *testing.T) {
			f := &serviceFiles{Fixture: network, t: t, dir: t.TempDir()}
			must(t, network.Deployment.Save(f.path("deployment.json")))
			log, err := os.Create(f.path("log"))
			must(t, err)
			stderr := os.Stderr
			os.Stderr = log
			t.Cleanup(func() { os.Stderr = stderr; _ = log.Close() })
			test(f)
		})
	}
}

// serviceFiles is a directory with the configuration and the log of services.
type serviceFiles struct {
	*avstest.Fixture
	t   *testing.T
	dir string
}

func (f *serviceFiles) path(name string) string { return filepath.Join(f.dir, name) }

func (f *serviceFiles) log() string {
	text, err := os.ReadFile(f.path("log"))
	must(f.t, err)
	return string(text)
}

func (f *serviceFiles) password() keystore.Password {
	must(f.t, os.WriteFile(f.path("password"), []byte("correct horse\n"), 0o600))
	password, err := keystore.ReadPasswordFile(f.path("password"))
	must(f.t, err)
	return password
}

// start runs a service with the given settings, in which ADDRESS stands for the address that start returns.
func (f *serviceFiles) start(name, settings string, run func(ctx context.Context, config string) error) string {
	address, config := freeAddress(f.t), f.path(name+".yaml")
	must(f.t, os.WriteFile(config, fmt.Appendf(nil, "data_dir: %s\ndeployment: deployment.json\nl1_rpc: [%s]\n%s", name,
		f.L1.HTTP(), strings.ReplaceAll(settings, "ADDRESS", address)), 0o600))
	background(f.t, func(ctx context.Context) error { return run(ctx, config) })
	return address
}

// closeConnections acts like a TCP proxy without a backend.
func closeConnections(t *testing.T) net.Listener {
	listener := httptest.NewUnstartedServer(nil).Listener
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_, _ = conn.Read(make([]byte, 1<<16))
			_ = conn.Close()
		}
	}()
	return listener
}

func startBeforeSigner(f *serviceFiles) {
	t, proxy := f.t, closeConnections(f.t)
	must(t, WriteCertificates(f.dir))
	must(t, keystore.CreateBLS(f.path("bls.json"), f.Key(0), f.password(), keystore.Light))
	must(t, vault.Init(f.path("vault"), f.Key(0), f.Start.Domain))
	node := f.start("operator", fmt.Sprintf(`api: {listen: "ADDRESS"}
p2p: {listen: [/ip4/127.0.0.1/tcp/0]}
consensus: {min_block_interval: 100ms}
signer: {address: "%s", certificate: node.crt, key: node.key, signer: signer.crt}`, proxy.Addr()),
		func(ctx context.Context, config string) error { return Operator(ctx, config, nil) })
	awaitUnhealthy(t, node, `"reason":"signing"`, "unreachable")
	avstest.Until(t, func() bool { return strings.Contains(f.log(), "the remote signer") })
	must(t, proxy.Close())

	cfg := SignerConfig{Deployment: f.path("deployment.json"), Keystore: f.path("bls.json"), Vault: f.path("vault"),
		PasswordFile: f.path("password"), Listen: proxy.Addr().String(), HealthListen: freeAddress(t)}
	cfg.TLS.Certificate, cfg.TLS.Key = f.path("signer.crt"), f.path("signer.key")
	cfg.TLS.NodeCertificate = f.path("node.crt")
	for _, name := range []string{"signer starts", "signer returns"} {
		t.Run(name, func(t *testing.T) {
			background(t, func(ctx context.Context) error { return Signer(ctx, &cfg) })
			awaitResponse(t, cfg.HealthListen+"/healthz", http.StatusOK) // It has signed for the node.
			awaitResponse(t, node+"/v0/status", http.StatusOK)
		})
		awaitUnhealthy(t, node, "waiting for the remote signer, which is unreachable")
	}
}

func useSecretOperatorURL(f *serviceFiles) {
	const secret = "s3cret-value"
	t, down := f.t, closeConnections(f.t).Addr().String()
	must(t, keystore.CreateECDSA(f.path("key.json"), f.L1.Account(f.Payer()).Key, f.password(), keystore.Light))
	operators := fmt.Sprintf("operators: ['http://user:%s@%s/%[1]s']\n", secret, down)
	sending := operators + "listen: ADDRESS\npoll: 50ms\naccount: {keystore: key.json, password_file: password}"
	aggregator := f.start("aggregator", sending+"\nevery: {blocks: 10, time: 1s}", Aggregator)
	slasher := f.start("slasher", sending, func(ctx context.Context, c string) error { return Slasher(ctx, c, false) })
	node := f.start("node", operators+`api: {listen: "ADDRESS"}`,
		func(ctx context.Context, config string) error { return Node(ctx, config, nil) })
	for _, text := range []string{
		awaitUnhealthy(t, aggregator, down),
		awaitResponse(t, aggregator+"/stats", http.StatusOK),
		awaitUnhealthy(t, slasher, down),
		awaitUnhealthy(t, node, down),
		awaitResponse(t, node+"/v0/status", http.StatusServiceUnavailable),
		f.log(),
	} {
		if strings.Contains(text, secret) {
			t.Errorf("the secret is in %s", text)
		}
	}
}

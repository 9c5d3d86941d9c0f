package main

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
)

// emptyChain starts a chain without contracts. It returns the flags of a funded account and of the deployment file, and
// writes the configuration for deploying a private copy of EigenLayer's core contracts.
func (s *shell) emptyChain(cfg devl1.Config) (l1 *devl1.L1, account string) {
	s.t.Helper()
	cfg.Fast, cfg.Accounts = true, 1
	l1 = devl1test.Start(s.t, cfg)
	s.write("key.hex", hexutil.Encode(crypto.FromECDSA(l1.Account(0).Key)))
	s.must("keys import --kind ecdsa --secret-file @key.hex --keystore @eth.json --password-file @password")
	s.writePrivateConfig()
	return l1, " --deployment @private.json --ecdsa-keystore @eth.json --ecdsa-password-file @password"
}

// writePrivateConfig writes deploy.yaml from the sample for a private copy of EigenLayer's core contracts, and fills in
// the timelock's proposer and the AVS admin.
func (s *shell) writePrivateConfig() {
	s.t.Helper()
	example, err := os.ReadFile(filepath.Join("..", "..", "config-files", "deploy-private.yaml"))
	if err != nil {
		s.t.Fatal(err)
	}
	config := strings.Replace(string(example), common.Address{}.Hex(), common.Address{1}.Hex(), 1)
	s.write("deploy.yaml", strings.Replace(config, common.Address{}.Hex(), common.Address{2}.Hex(), 1))
}

func TestDeployCoreLeadsFromAnEmptyAmsterdamChainToAStartedOne(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	l1, account := s.emptyChain(devl1.Config{BlockTime: blockTime, Amsterdam: true})
	account += " --rpc " + l1.HTTP()
	s.refused("deploy core --window 50"+account, "out of range")
	report := decode[deploymentReport](t, s.must("deploy core --window 7200 --broadcast --json"+account))
	if !report.Sent || !report.PrivateCore || report.Deployment.Strategies[0] == report.Deployment.Redistributing[0] {
		t.Fatalf("%+v", report)
	}
	s.refused("deploy core --window 7200 --broadcast"+account, "already exists")
	s.write("mainnet.yaml", deployExample(t, common.Address{9}))
	s.refused("deploy --config @mainnet.yaml"+account, "does not exist on this chain")
	s.prints("deploy --config @deploy.yaml --broadcast"+account, "Operators can register now")

	s.prints("deploy mint --amount 40"+account, "would have 40", "Nothing was sent")
	s.prints("deploy mint --amount 40 --broadcast"+account, "has 40")
	out, errs, err := s.run("deploy mint --amount 30 --broadcast" + account)
	if err != nil || strings.Count(out, "has 40") != 2 || !strings.Contains(errs, deploy.PrivateCoreNotice) {
		t.Fatalf("minting again: %v\n%s%s", err, out, errs)
	}
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"/ip4/127.0.0.1/tcp/9470 --deposit 40" + account)
	s.prints("deploy start --min-total 40"+account, "LightClient.start", "Nothing was sent")
	s.prints("deploy start --min-total 40 --broadcast"+account, "the chain has started")
	s.prints("deploy start --min-total 40"+account, "Nothing to do")
}

func TestDeployCoreRejectsMainnet(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	l1, account := s.emptyChain(devl1.Config{BlockTime: -1, ChainID: 1})
	s.refused("deploy core --window 7200 --broadcast --rpc "+l1.HTTP()+account, "cannot be deployed on mainnet")
	if head, err := l1.Client().BlockNumber(t.Context()); err != nil || head != 0 {
		t.Errorf("the chain is at block %d, %v", head, err)
	}
}

// withoutSimulation serves a chain's JSON-RPC except for eth_simulateV1.
func withoutSimulation(t *testing.T, l1 *devl1.L1) string {
	target, _ := url.Parse(l1.HTTP())
	proxy := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		body = bytes.ReplaceAll(body, []byte("eth_simulateV1"), []byte("eth_unknownV01"))
		r.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestOperatorDryRunReportsStepsThatWereNotSimulated(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	s.prints("operator register --deposit 32 --socket node.example.org:9470 --deployment @deployment.json "+
		"--bls-keystore @bls.json --bls-password-file @password --ecdsa-keystore @eth.json "+
		"--ecdsa-password-file @password --rpc "+withoutSimulation(t, s.chainFor("eth.json")), "were not simulated")
}

func TestDeployOnAPublicChainWithoutSimulation(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	l1, account := s.emptyChain(devl1.Config{BlockTime: -1, ChainID: 560048})
	account += " --rpc " + withoutSimulation(t, l1)
	s.refused("deploy core --window 7200"+account, "could not be simulated")

	// Begin a deployment, and then use its first nonce for an unrelated transaction, so that it cannot be resumed.
	begun, err := deploy.Begin(t.Context(), l1.Client(), s.path("lost.json.core"), l1.ChainID(), l1.Account(0).Address,
		[]byte("7200"))
	if err != nil {
		t.Fatal(err)
	}
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	if err := deploy.Send(t.Context(), l1.Client(), signer, []deploy.Step{{To: &begun.From}}); err != nil {
		t.Fatal(err)
	}
	s.refused("deploy core --window 7200 --broadcast"+strings.Replace(account, "private", "lost", 1),
		"To start over, delete "+s.path("lost.json.core.unfinished"))

	if _, errs, err := s.run("deploy core --window 7200 --broadcast" + account); err != nil ||
		!strings.Contains(errs, "could not be simulated") {
		t.Fatalf("%v\n%s", err, errs)
	}
	s.refused("deploy --config @deploy.yaml --broadcast"+account, "metadata_uri must be an HTTPS URL")
}

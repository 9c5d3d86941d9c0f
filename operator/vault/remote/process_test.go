package remote

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
)

// TestMain also runs the child processes that the tests kill. REMOTE_TEST_ROLE selects the role, and REMOTE_TEST_ARGS
// holds its arguments.
func TestMain(m *testing.M) {
	args := strings.Split(os.Getenv("REMOTE_TEST_ARGS"), "\n")
	var err error
	switch os.Getenv("REMOTE_TEST_ROLE") {
	case "":
		os.Exit(m.Run())
	case "signer":
		err = signerProcess(args[0], args[1])
	case "node":
		err = nodeProcess(args[0], args[1], args[2][0])
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(3)
}

func processKey() (*bls.SecretKey, error) { return bls.SecretKeyFromBytes(append(make([]byte, 31), 7)) }

// signerProcess runs a signer with the files in dir until it is killed.
func signerProcess(dir, address string) error {
	key, err := processKey()
	if err != nil {
		return err
	}
	v, err := vault.Open(filepath.Join(dir, "vault"), key, domain)
	if err != nil {
		return err
	}
	own, err := LoadPair(filepath.Join(dir, "signer.crt"), filepath.Join(dir, "signer.key"))
	if err != nil {
		return err
	}
	node, err := LoadPin(filepath.Join(dir, "node.crt"))
	if err != nil {
		return err
	}
	s, err := NewServer(ServerConfig{Authority: v, Certificate: own, Client: node, Log: zerolog.Nop()})
	if err != nil {
		return err
	}
	l, err := Listen(context.Background(), address)
	if err != nil {
		return err
	}
	fmt.Println("ready")
	return s.Serve(context.Background(), l)
}

// nodeProcess votes for the given block in every view that it can, and prints each signature.
func nodeProcess(dir, address string, block byte) error {
	c, err := dialFiles(context.Background(), dir, address)
	if err != nil {
		return err
	}
	top, _ := c.Protection().Top()
	for view := max(1, top.View); ; view++ {
		if err := c.Persist([]byte{byte(view)}, vote(view, block)); err != nil && view > top.View {
			return err
		}
		if sig, err := c.Sign(vote(view, block)); err == nil {
			fmt.Printf("%d %c %x\n", view, block, sig[:8])
		}
	}
}

func dialFiles(ctx context.Context, dir, address string) (*Client, error) {
	f := Files{address, filepath.Join(dir, "node.crt"), filepath.Join(dir, "node.key"),
		filepath.Join(dir, "signer.crt")}
	if err := errors.Join(f.Validate()...); err != nil {
		return nil, err
	}
	cfg, err := f.Load(domain, zerolog.Nop())
	if err != nil {
		return nil, err
	}
	cfg.Patience = time.Minute
	return Dial(ctx, cfg)
}

// files writes a vault and both pairs of certificates.
func files(t *testing.T) (dir, address string) {
	t.Helper()
	dir = t.TempDir()
	for _, name := range []string{"signer", "node"} {
		cert, key, err := NewPair(name)
		if err != nil {
			t.Fatal(err)
		}
		for file, content := range map[string][]byte{name + ".crt": cert, name + ".key": key} {
			if err := os.WriteFile(filepath.Join(dir, file), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := vault.Init(filepath.Join(dir, "vault"), newKey(t), domain); err != nil {
		t.Fatal(err)
	}
	address, err := p2p.Loopback() // The signer reuses this address after each restart.
	if err != nil {
		t.Fatal(err)
	}
	return dir, address
}

type process struct {
	*exec.Cmd
	out *bufio.Scanner
}

// spawn starts this test binary in the given role. The process is killed when the test ends.
func spawn(t *testing.T, role string, args ...string) *process {
	t.Helper()
	p, err := launch(role, args...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.kill)
	return p
}

func launch(role string, args ...string) (*process, error) {
	p := &process{Cmd: exec.Command(os.Args[0], "-test.run=^$")}
	p.Env = append(os.Environ(), "REMOTE_TEST_ROLE="+role, "REMOTE_TEST_ARGS="+strings.Join(args, "\n"))
	p.Stderr = os.Stderr
	out, err := p.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.out = bufio.NewScanner(out)
	return p, p.Start()
}

// kill sends SIGKILL to the process and waits for it.
func (p *process) kill() {
	if p.Process == nil {
		return // The process never started.
	}
	_ = p.Process.Kill()
	_ = p.Wait()
}

func (p *process) line(t *testing.T) string {
	t.Helper()
	if !p.out.Scan() {
		t.Fatalf("the process ended: %v", p.out.Err())
	}
	return p.out.Text()
}

// The signer gets SIGKILL while a node keeps signing. No state may be lost, and no view may get two different votes.
func TestSignerSurvivesRepeatedKills(t *testing.T) {
	dir, address := files(t)
	signer := spawn(t, "signer", dir, address)
	signer.line(t)
	c, err := dialFiles(t.Context(), dir, address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	signed := map[types.View]types.Signature{}
	for life := range 6 {
		next := make(chan *process, 1)
		go func() { // This deliberately races with the votes below.
			signer.kill()
			p, err := launch("signer", dir, address)
			if err != nil {
				t.Error(err)
			}
			next <- p
		}()
		for i := range 8 {
			view := types.View(8*life + i + 1)
			if err := c.Persist([]byte{byte(view)}, vote(view, 1)); err != nil {
				t.Fatal(err)
			}
			if signed[view], err = c.Sign(vote(view, 1)); err != nil {
				t.Fatal(err)
			}
			if _, err := c.Sign(vote(view, 2)); err == nil {
				t.Fatalf("view %d: two votes", view)
			}
		}
		signer = <-next
		t.Cleanup(signer.kill)
		signer.line(t)
	}
	for view, sig := range signed {
		if err := bls.Verify(newKey(t).Public(), domain.Digest(vote(view, 1)), sig); err != nil {
			t.Errorf("view %d: %v", view, err)
		}
	}
}

// The node votes for different blocks after each restart. No view may get two different votes.
func TestSignerProtectsRepeatedlyKilledNode(t *testing.T) {
	dir, address := files(t)
	spawn(t, "signer", dir, address).line(t)
	blocks := map[string]string{}
	for life := range 6 {
		node := spawn(t, "node", dir, address, string(rune('A'+life)))
		for range 5 {
			view, rest, _ := strings.Cut(node.line(t), " ")
			if before, ok := blocks[view]; ok && before != rest {
				t.Fatalf("view %s: %s, and %s in a later life", view, before, rest)
			}
			blocks[view] = rest
		}
		node.kill()
	}
	if len(blocks) < 25 {
		t.Errorf("only %d views were signed", len(blocks))
	}
}

func TestSignerLocksItsDirectory(t *testing.T) {
	dir, address := files(t)
	spawn(t, "signer", dir, address).line(t)
	if v, err := vault.Open(filepath.Join(dir, "vault"), newKey(t), domain); err == nil {
		_ = v.Close()
		t.Fatal("two processes hold one vault")
	}
}

func TestLoadValidatesCertificateFiles(t *testing.T) {
	dir, _ := files(t)
	at := func(name string) string { return filepath.Join(dir, name) }
	if _, err := LoadPair(at("node.crt"), at("signer.key")); err == nil {
		t.Error("a certificate with another key")
	}
	if err := os.Chmod(at("node.key"), 0o640); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadPair(at("node.crt"), at("node.key")); err == nil || !strings.Contains(err.Error(), "chmod 600") {
		t.Errorf("a key that others can read: %v", err)
	}
	for name, content := range map[string]string{"none": "", "text": "hello",
		"a key":          "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n",
		"no certificate": "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"} {
		if err := os.WriteFile(at("pin"), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := LoadPin(at("pin")); err == nil {
			t.Errorf("%s was taken as a pin", name)
		}
	}
	if f := (&Files{Key: "node.key"}); !f.Set() || len(f.Validate()) != 3 || (&Files{}).Set() {
		t.Errorf("faults %v", f.Validate())
	}
	if _, err := NewServer(ServerConfig{Certificate: tls.Certificate{}}); err == nil {
		t.Error("a signer without anything")
	}
}

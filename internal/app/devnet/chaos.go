package devnet

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// stallLimit is how many view timeouts may pass between two blocks while programs are killed: a killed leader costs
// one, and two may lead in a row.
const stallLimit = 8

// killRandomly ends programs of operators without a warning, one after the other, and starts each again at once: nodes
// and, if there are any, their signers. It ends with until; what it started lives as long as ctx.
func (d *Network) killRandomly(ctx context.Context, until <-chan struct{}, group *errgroup.Group) error {
	ticker := time.NewTicker(d.cfg.KillEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-until:
			return nil
		case <-ticker.C:
		}
		name := d.operators[rand.IntN(d.cfg.Operators)].name
		if d.cfg.Signers && rand.IntN(3) == 0 {
			name = signerName(name)
		}
		victim := d.running[name]
		victim.kill()
		<-victim.ended
		d.running[name] = d.launch(ctx, group, victim.program)
	}
}

// kill ends a program's process at once.
func (l *runningProgram) kill() {
	if p := l.process.Load(); p != nil {
		_ = p.Kill() // it may have ended by itself
	}
}

// end kills a program, or stops it where it is none of its own, and waits until it has ended.
func (d *Network) end(l *runningProgram) {
	if l.kill(); !d.cfg.Processes {
		l.cancel()
	}
	<-l.ended
}

func signerName(operator string) string { return operator + "-signer" }

// signers are the programs that hold the operators' keys.
func (d *Network) signers() []program {
	if !d.cfg.Signers {
		return nil
	}
	var out []program
	for _, s := range d.operators[:d.cfg.Operators] {
		out = append(out, program{name: signerName(s.name), args: []string{"signer", "run", "--config",
			filepath.Join(s.dir, "signer.yaml")}})
	}
	return out
}

// configureSigner writes the signer's YAML file and both sides' certificates, and says how the node reaches it.
func (s *Operator) configureSigner(d *Network) (remote.Files, error) {
	address, err := p2p.Loopback()
	if err != nil {
		return remote.Files{}, err
	}
	certs := filepath.Join(s.dir, "certs")
	files := remote.Files{Address: address, Certificate: filepath.Join(certs, "node.crt"),
		Key:    filepath.Join(certs, "node.key"),
		Signer: filepath.Join(certs, "signer.crt")}
	if _, err := os.Stat(certs); err != nil {
		if err := daemon.WriteCertificates(certs); err != nil {
			return files, err
		}
	}
	c := daemon.SignerConfig{Deployment: d.path("deployment.json"), Keystore: filepath.Join(s.dir, "bls.json"),
		PasswordFile: filepath.Join(s.dir, "bls.password"),
		Vault:        filepath.Join(s.dir, "data", "vault"), Listen: address, LogLevel: d.cfg.LogLevel}
	c.TLS.Certificate, c.TLS.Key, c.TLS.NodeCertificate = files.Signer, filepath.Join(certs, "signer.key"),
		files.Certificate
	return files, writeYAML(filepath.Join(s.dir, "signer.yaml"), c)
}

// wantSurvival says how often programs were killed, and fails when the chain stood still over it or a key signed two
// things that exclude each other.
func (d *Network) wantSurvival(ctx context.Context) error {
	p, err := d.measurePace(ctx)
	if err != nil {
		return err
	}
	if limit := stallLimit * d.cfg.Timeout; p.gap > limit {
		return fmt.Errorf("block %d came %s after the one before it; %d view timeouts are %s", p.at, p.gap, stallLimit,
			limit)
	}
	if err := d.checkTranscripts(ctx, p.tip); err != nil {
		return err
	}
	d.events.tell("survived", map[string]any{"killed": d.kills.Load(), "longest_gap_ms": p.gap.Milliseconds(),
		"blocks": p.tip, "lost_views": p.lost},
		"%d programs killed and started again; no conflicting signature; the longest gap between two of %d blocks "+
			"was %s, and %d views had none", d.kills.Load(), p.tip, p.gap, p.lost)
	return nil
}

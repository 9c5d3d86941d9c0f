package devnet

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// chaosScenario keeps killing and restarting nodes and signers.
var chaosScenario = scenario{
	enabled: func(c *Config) bool { return c.KillEvery > 0 },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Processes && c.For > 0, "kill-every: requires --processes and --for")
	},
	background: (*session).killRandomly,
	verify:     (*session).checkSurvival,
}

// stallLimit is the number of view timeouts that may pass between two blocks while programs are being killed. Each
// killed leader costs one timeout, and several can lead in a row.
const stallLimit = 8

// killRandomly kills a random node or signer at each interval and restarts it immediately. It returns when the run
// ends. The restarted programs run until ctx is canceled.
func (d *session) killRandomly(ctx context.Context) error {
	ticker := time.NewTicker(d.cfg.KillEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-d.ending:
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
		d.running[name] = d.launch(ctx, d.group, victim.program)
	}
}

// kill sends SIGKILL to the program's process, if it has one.
func (r *runningProgram) kill() {
	if p := r.process.Load(); p != nil {
		_ = p.Kill() // fails if the process has already exited
	}
}

// end kills a program and waits until it has exited. A program that runs in this process is canceled instead.
func (d *Network) end(l *runningProgram) {
	if l.kill(); !d.cfg.Processes {
		l.cancel()
	}
	<-l.ended
}

func signerName(operator string) string { return operator + "-signer" }

// signers returns the remote signer of each operator, or nil without --signers.
func (d *Network) signers() []program {
	if !d.cfg.Signers {
		return nil
	}
	var out []program
	for _, s := range d.operators[:d.cfg.Operators] {
		out = append(out, s.signer())
	}
	return out
}

// signer returns the operator's remote signer.
func (o *Operator) signer() program {
	config := filepath.Join(o.dir, "signer.yaml")
	return program{name: signerName(o.name), args: []string{"signer", "run", "--config", config}}
}

// configureSigner writes the signer's configuration and the certificates of both sides. It returns the settings with
// which the node connects to the signer.
func (o *Operator) configureSigner(d *Network) (remote.Files, error) {
	address, err := p2p.Loopback()
	if err != nil {
		return remote.Files{}, err
	}
	certs := filepath.Join(o.dir, "certs")
	files := remote.Files{Address: address, Certificate: filepath.Join(certs, "node.crt"),
		Key:    filepath.Join(certs, "node.key"),
		Signer: filepath.Join(certs, "signer.crt")}
	if _, err := os.Stat(certs); err != nil {
		if err := daemon.WriteCertificates(certs); err != nil {
			return files, err
		}
	}
	if d.cfg.UpgradeFrom == "" { // An older signer may not serve a health check.
		if o.signerHealth, err = p2p.Loopback(); err != nil {
			return files, err
		}
	}
	c := daemon.SignerConfig{Deployment: d.path("deployment.json"), Keystore: filepath.Join(o.dir, "bls.json"),
		PasswordFile: filepath.Join(o.dir, "bls.password"),
		Vault:        filepath.Join(o.dir, "data", "vault"), Listen: address, LogLevel: d.cfg.LogLevel}
	c.HealthListen = o.signerHealth
	c.TLS.Certificate, c.TLS.Key, c.TLS.NodeCertificate = files.Signer, filepath.Join(certs, "signer.key"),
		files.Certificate
	return files, writeYAML(filepath.Join(o.dir, "signer.yaml"), c)
}

// checkSurvival reports how many programs were killed. It returns an error if the chain stalled, or if a key signed
// conflicting messages.
func (d *Network) checkSurvival(ctx context.Context) error {
	p, err := d.measureGaps(ctx)
	if err != nil {
		return err
	}
	if limit := stallLimit * d.cfg.Timeout; p.gap > limit {
		return fmt.Errorf("block %d came %s after its parent, which is more than %d view timeouts (%s)", p.at, p.gap,
			stallLimit,
			limit)
	}
	if err := d.checkTranscripts(ctx, p.tip); err != nil {
		return err
	}
	d.events.emit("survived", map[string]any{"killed": d.kills.Load(), "longest_gap_ms": p.gap.Milliseconds(),
		"blocks": p.tip, "lost_views": p.lost},
		"%d programs were killed and restarted without any conflicting signature; the longest gap among %d blocks "+
			"was %s, and %d views had no block", d.kills.Load(), p.tip, p.gap, p.lost)
	return nil
}

package daemon

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// SignerConfig is the configuration of the remote signer. config-files/signer.yaml describes each key.
type SignerConfig struct {
	Deployment   string `yaml:"deployment"`
	Keystore     string `yaml:"keystore"`
	PasswordFile string `yaml:"password_file"`
	Vault        string `yaml:"vault"`
	Listen       string `yaml:"listen"`
	HealthListen string `yaml:"health_listen"` // The address of /healthz and /metrics, or "" to disable them.
	TLS          struct {
		Certificate     string `yaml:"certificate"`
		Key             string `yaml:"key"`
		NodeCertificate string `yaml:"node_certificate"`
	} `yaml:"tls"`
	Comeback bool   `yaml:"comeback"`
	LogLevel string `yaml:"log_level"`
}

// Validate returns an error that lists every invalid setting, one per line.
func (s *SignerConfig) Validate() error {
	var f configfile.Faults
	f.Deployment(s.Deployment)
	f.Check(s.Keystore != "", "keystore: must be the BLS keystore that `espresso keys new` created")
	f.Check(s.Vault != "", "vault: must be the directory that `espresso keys new --vault` created")
	f.Check(s.TLS.Certificate != "", "tls.certificate: must be the signer's certificate; see `espresso signer certs`")
	f.Check(s.TLS.Key != "", "tls.key: must be the private key of tls.certificate")
	f.Check(s.TLS.NodeCertificate != "",
		"tls.node_certificate: must be the certificate of the only node that may connect")
	f.Listen("listen", s.Listen, "127.0.0.1:9480")
	if s.HealthListen != "" {
		f.Listen("health_listen", s.HealthListen, "127.0.0.1:9481")
	}
	f.LogLevel(s.LogLevel)
	if err := f.Err(); err != nil {
		return fmt.Errorf("invalid signer configuration:\n%w", err)
	}
	return nil
}

// healthEvery is the interval at which the signer logs its health.
const healthEvery = time.Minute

// Signer runs a remote signer that serves one node over mutual TLS, until ctx ends or an error occurs.
func Signer(ctx context.Context, cfg *SignerConfig) error {
	log := NewLogger(os.Stderr, cfg.LogLevel)
	return Run(ctx, KindSigner, cfg.HealthListen, log, func(ctx context.Context, r *Runner) error {
		return runSigner(ctx, r, cfg)
	})
}

func runSigner(ctx context.Context, r *Runner, cfg *SignerConfig) (err error) {
	log := r.Log
	r.WatchDisk(ctx, cfg.Vault)
	d, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return err
	}
	key, err := signerKey(ctx, cfg)
	if err != nil {
		return err
	}
	own, err := remote.LoadPair(cfg.TLS.Certificate, cfg.TLS.Key)
	if err != nil {
		return err
	}
	node, err := remote.LoadPin(cfg.TLS.NodeCertificate)
	if err != nil {
		return err
	}
	v, err := openVault(cfg.Vault, key, d.Domain())
	if err != nil {
		return err
	}
	if v.Observing() {
		log.Error().Msg("safety record not found; not signing votes, proposals or timeouts until it is recovered " +
			"(see docs/operators/keys.md)")
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	server, err := remote.NewServer(remote.ServerConfig{Authority: v, Certificate: own, Client: node,
		AllowReturn: cfg.Comeback, Log: log})
	if err != nil {
		return err
	}
	listener, err := remote.Listen(ctx, cfg.Listen)
	if err != nil {
		return err
	}
	log.Info().Stringer("listen", listener.Addr()).Stringer("key", key.Public()).Stringer("state",
		v.Protection()).Msg("signer started")
	signed := health.NewProgress(time.Now)
	r.AddCheck(func() []health.Problem {
		status := server.Status()
		signed.Set(status.Signed)
		return signerProblems(status, signed.Idle())
	})
	r.ServeHealth()
	return runAll(ctx, func(ctx context.Context) error { return server.Serve(ctx, listener) },
		func(ctx context.Context) error { return logHealth(ctx, server, r.Health().WithDisk(ctx), log) })
}

func signerKey(ctx context.Context, cfg *SignerConfig) (*bls.SecretKey, error) {
	var password keystore.Password
	var err error
	if cfg.PasswordFile != "" {
		password, err = keystore.ReadPasswordFile(cfg.PasswordFile)
	} else {
		password, err = keystore.Prompt(ctx, os.Stdin, os.Stderr, "Password for "+cfg.Keystore, false)
	}
	if err != nil {
		return nil, err
	}
	return keystore.LoadBLS(cfg.Keystore, password)
}

func logHealth(ctx context.Context, s *remote.Server, check health.Check, log zerolog.Logger) error {
	ticker := time.NewTicker(healthEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
			h := s.Status()
			event, message := log.Info(), "signer is healthy"
			if problems := check(); len(problems) > 0 {
				event, message = log.Warn().Str("reason", problems[0].Detail), "signer is unhealthy"
			}
			event.Bool("connected", h.Connected).Uint64("signed", h.Signed).Uint64("refused", h.Refused).
				Stringer("state", h.State).Msg(message)
		}
	}
}

// WriteCertificates generates TLS certificates and keys for the signer and the node in dir. It returns an error if any
// of the files already exists.
func WriteCertificates(dir string) error {
	if err := atomicfile.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create the certificate directory: %w", err)
	}
	for _, name := range []string{"signer", "node"} {
		for _, ending := range []string{".crt", ".key"} {
			if _, err := os.Lstat(filepath.Join(dir, name+ending)); err == nil {
				return fmt.Errorf("%s already exists, and certificates are never overwritten: choose a different "+
					"directory",
					filepath.Join(dir, name+ending))
			}
		}
	}
	for _, name := range []string{"signer", "node"} {
		cert, key, err := remote.NewPair("espresso " + name)
		if err != nil {
			return err
		}
		if err := WriteNew(filepath.Join(dir, name+".key"), key, 0o600); err != nil {
			return err
		}
		if err := WriteNew(filepath.Join(dir, name+".crt"), cert, 0o644); err != nil {
			return err
		}
	}
	return nil
}

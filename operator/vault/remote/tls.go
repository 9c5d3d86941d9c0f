package remote

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"runtime"
	"time"
)

// Each side compares the other side's certificate byte for byte with a pinned copy. Certificate authorities, host names
// and expiry dates are not used. To replace a certificate, update it on both sides.

// ErrPeer means that the other side's certificate is not the pinned one.
var ErrPeer = errors.New("the peer's certificate does not match the pinned certificate")

// NewPair generates a self-signed certificate and its key, both in PEM. The name is only informational.
func NewPair(name string) (cert, key []byte, err error) {
	public, secret, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("generate TLS key: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, nil, fmt.Errorf("generate serial number: %w", err)
	}
	template := &x509.Certificate{SerialNumber: serial, Subject: pkix.Name{CommonName: name},
		// Pinned certificates never expire.
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, secret)
	if err != nil {
		return nil, nil, fmt.Errorf("create TLS certificate: %w", err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(secret)
	if err != nil {
		return nil, nil, fmt.Errorf("encode TLS key: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE",
		Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}), nil
}

// LoadPair reads this side's certificate and key. The key file must be accessible only to its owner, or have mode 0440.
func LoadPair(certFile, keyFile string) (tls.Certificate, error) {
	info, err := os.Stat(keyFile)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("TLS key: %w", err)
	}
	// systemd grants a service access to its credentials with an ACL, which stat reports as mode 0440.
	if mode := info.Mode().Perm(); runtime.GOOS != "windows" && mode&fs.FileMode(0o077) != 0 && mode != 0o440 {
		return tls.Certificate{}, fmt.Errorf("TLS key %s is readable by other users (mode %04o): run `chmod 600 %s`",
			keyFile, info.Mode().Perm(), keyFile)
	}
	pair, err := tls.LoadX509KeyPair(certFile, keyFile)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("TLS certificate %s with key %s: %w", certFile, keyFile, err)
	}
	return pair, nil
}

// LoadPin reads the other side's certificate from a PEM file with exactly one certificate, and returns it in DER.
func LoadPin(certFile string) ([]byte, error) {
	b, err := os.ReadFile(certFile)
	if err != nil {
		return nil, fmt.Errorf("pinned certificate: %w", err)
	}
	block, rest := pem.Decode(b)
	if block == nil || block.Type != "CERTIFICATE" || len(bytes.TrimSpace(rest)) > 0 {
		return nil, fmt.Errorf("pinned certificate %s: want one certificate in PEM", certFile)
	}
	if _, err := x509.ParseCertificate(block.Bytes); err != nil {
		return nil, fmt.Errorf("pinned certificate %s: %w", certFile, err)
	}
	return block.Bytes, nil
}

// pinned returns a TLS configuration, for a client or a server, that only accepts the given peer certificate.
func pinned(own tls.Certificate, other []byte) *tls.Config {
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{own},
		ClientAuth:   tls.RequireAnyClientCert,
		// Chain and name verification are unnecessary, because VerifyConnection compares the entire certificate.
		InsecureSkipVerify:     true,
		SessionTicketsDisabled: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			if len(s.PeerCertificates) == 0 || !bytes.Equal(s.PeerCertificates[0].Raw, other) {
				return ErrPeer
			}
			return nil
		},
	}
}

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

// Each side knows the other one's certificate byte for byte: no authority, no names, no clock. To change a certificate,
// change it on both sides.

// ErrPeer: the other side showed another certificate than the pinned one.
var ErrPeer = errors.New("the other side has another certificate than the one that is pinned here")

// NewPair makes a self-signed certificate and its key, both PEM. The name is for people only.
func NewPair(name string) (cert, key []byte, err error) {
	public, secret, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("make TLS key: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, nil, fmt.Errorf("draw a serial number: %w", err)
	}
	template := &x509.Certificate{SerialNumber: serial, Subject: pkix.Name{CommonName: name},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)} // a pin has no expiry
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, secret)
	if err != nil {
		return nil, nil, fmt.Errorf("make TLS certificate: %w", err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(secret)
	if err != nil {
		return nil, nil, fmt.Errorf("encode TLS key: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE",
		Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}), nil
}

// LoadPair reads an own certificate and its key, which must be private or have mode 0440.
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

// LoadPin reads the other side's certificate: PEM, one certificate. The result is its DER.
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

// pinned is a TLS configuration for either side.
func pinned(own tls.Certificate, other []byte) *tls.Config {
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{own},
		ClientAuth:   tls.RequireAnyClientCert,
		// the chain and the name say nothing here: VerifyConnection compares the whole certificate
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

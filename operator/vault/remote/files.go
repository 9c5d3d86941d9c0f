package remote

import (
	"errors"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

// Files is the section of a node's configuration that describes its remote signer.
type Files struct {
	Address     string `yaml:"address"`     // The host:port of `espresso signer run`.
	Certificate string `yaml:"certificate"` // The node's certificate (node.crt).
	Key         string `yaml:"key"`         // The node's TLS key (node.key).
	Signer      string `yaml:"signer"`      // The signer's certificate (signer.crt).
}

// Set reports whether a remote signer is configured.
func (f *Files) Set() bool { return *f != Files{} }

// Validate returns all errors in the section.
func (f *Files) Validate() []error {
	var errs []error
	if parse.HostPort(f.Address) != nil {
		errs = append(errs, errors.New("address: must be the signer's host:port, for example 127.0.0.1:9480"))
	}
	for _, need := range []struct{ value, text string }{
		{f.Certificate,
			"certificate: set the path of the node's certificate, which `espresso signer certs` writes as node.crt"},
		{f.Key, "key: set the path of the node's TLS key, node.key"},
		{f.Signer, "signer: set the path of the signer's certificate, signer.crt"},
	} {
		if need.value == "" {
			errs = append(errs, errors.New(need.text))
		}
	}
	return errs
}

// Load reads the certificates and the key, and returns the client configuration.
func (f *Files) Load(domain types.Domain, log zerolog.Logger) (ClientConfig, error) {
	own, err := LoadPair(f.Certificate, f.Key)
	if err != nil {
		return ClientConfig{}, err
	}
	signer, err := LoadPin(f.Signer)
	if err != nil {
		return ClientConfig{}, err
	}
	return ClientConfig{Address: f.Address, Certificate: own, Server: signer, Domain: domain, Log: log}, nil
}

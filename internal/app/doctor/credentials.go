package doctor

import (
	"path/filepath"

	"github.com/espresso-avs/espresso/operator"
)

// CredentialsDir is where systemd provides the files of /etc/espresso/keys to the operator's service.
const CredentialsDir = "/run/credentials/espresso-operator.service"

// ResolveCredentials replaces each path in CredentialsDir with that of the original file, which is in the keys
// directory next to the configuration file. Commands need this because CredentialsDir only exists for the service.
func ResolveCredentials(file string, c *operator.Config) {
	for _, path := range []*string{
		&c.Key.Keystore, &c.Key.PasswordFile, &c.Signer.Certificate, &c.Signer.Key, &c.Signer.Signer,
	} {
		if filepath.Dir(*path) == CredentialsDir {
			*path = filepath.Join(filepath.Dir(file), "keys", filepath.Base(*path))
		}
	}
}

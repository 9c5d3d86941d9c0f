package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/operator/store"
)

// evidence is the file of cases against operators.
func (c *Config) evidence() string {
	if c.EvidenceFile != "" {
		return c.EvidenceFile
	}
	return filepath.Join(c.DataDir, "evidence")
}

// place fills in where the first configurations had their vault, and refuses one that names a new place while the
// record or the evidence still lies in the old one: a node without its record signs nothing for up to two epochs.
func (c *Config) place() error {
	vault := filepath.Join(c.DataDir, "vault")
	if c.Key.Vault == "" {
		c.Key.Vault = vault
	}
	var left []error
	if !c.Signer.Set() {
		left = append(left, moved("key.vault", c.Key.Vault, vault, "record"))
	}
	return errors.Join(append(left, moved("evidence_file", c.evidence(), filepath.Join(c.DataDir, "evidence"), ""))...)
}

// moved is an error when there is nothing at the place that a key names, and something at the old one.
func moved(key, now, old, file string) error {
	if _, err := os.Lstat(filepath.Join(now, file)); err == nil || now == old {
		return nil
	}
	if _, err := os.Lstat(filepath.Join(old, file)); err != nil {
		return nil //nolint:nilerr // nothing lies there either
	}
	return fmt.Errorf("%s names %s, and what belongs there is in %s: write that path, or move it while the node is "+
		"stopped "+
		"(move, never copy)", key, now, old)
}

// removable adds to an error about the data directory what may be removed from it and what never.
func (c *Config) removable(err error) error {
	if err == nil || errors.Is(err, store.ErrInUse) || errors.Is(err, store.ErrSchema) ||
		errors.Is(err, store.ErrCorrupt) { // a DamageError has its own remedy
		return err
	}
	return fmt.Errorf("%w. If there is no other way, stop the node and remove %s: it is fetched again from the "+
		"others. Never remove "+
		"%s (what the key signed) or %s (evidence)", err, filepath.Join(c.DataDir, "store"), c.Key.Vault, c.evidence())
}

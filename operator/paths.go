package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator/store"
)

// evidence returns the path of the evidence file.
func (c *Config) evidence() string { return string(incident.Of(c.EvidenceFile, c.DataDir)) }

// fallbackFile returns the path of the file with the latest commit of a fallback era.
func (c *Config) fallbackFile() string { return c.evidence() + ".fallback" }

// approvalFile returns the path of the operator's approval to renew old stake tables.
func (c *Config) approvalFile() string { return renewal.File(c.DataDir) }

// conflictFile returns the path of the commit on another branch that has stopped the node.
func (c *Config) conflictFile() string { return c.evidence() + ".conflict" }

// resolvePaths sets the default path of the slashing protection database. It returns an error if the configuration
// names a new location while the saved voting state or the slashing evidence is still at the default one. A node that
// starts without its voting state cannot sign for up to two epochs.
func (c *Config) resolvePaths() error {
	vault := filepath.Join(c.DataDir, "vault")
	if c.Key.Vault == "" {
		c.Key.Vault = vault
	}
	var left []error
	if !c.Signer.Set() {
		left = append(left, checkRelocated("key.vault", c.Key.Vault, vault, "record"))
	}
	return errors.Join(append(left, checkRelocated("evidence_file", c.evidence(), filepath.Join(c.DataDir, "evidence"),
		""))...)
}

// checkRelocated returns an error if a file is missing at the configured location but exists at the old one.
func checkRelocated(key, now, old, file string) error {
	if _, err := os.Lstat(filepath.Join(now, file)); err == nil || now == old {
		return nil
	}
	if _, err := os.Lstat(filepath.Join(old, file)); err != nil {
		return nil //nolint:nilerr // The old location is empty too.
	}
	return fmt.Errorf("%s is set to %s, but the data is in %s: use that path, or move the data while the node is "+
		"stopped (move, never copy)", key, now, old)
}

// withRemovalAdvice extends an error about the data directory with advice on which files are safe to remove.
func (c *Config) withRemovalAdvice(err error) error {
	if err == nil || errors.Is(err, store.ErrInUse) || errors.Is(err, store.ErrSchema) ||
		errors.Is(err, store.ErrCorrupt) { // A DamageError includes its own remedy.
		return err
	}
	return fmt.Errorf("%w. As a last resort, stop the node and remove %s, which is then fetched again from peers. "+
		"Never remove %s (slashing protection) or %s (evidence)", err, filepath.Join(c.DataDir, "store"), c.Key.Vault,
		c.evidence())
}

// directories returns the directories that the node writes to, each of which can be on its own disk.
func (c *Config) directories() []string {
	dirs := []string{c.DataDir, filepath.Dir(c.evidence())}
	if !c.Signer.Set() {
		dirs = append(dirs, c.Key.Vault)
	}
	return dirs
}

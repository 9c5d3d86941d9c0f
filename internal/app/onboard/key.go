package onboard

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// ensureKey returns the node's BLS key, once both the key and its slashing protection database are on disk. configured
// is true if the node has a configuration, and so may have run.
//
// An empty database allows any signature, so it is only ever created for a key that this call has generated. A key that
// is read from disk may have signed. A new key is therefore stored under a pending name, and gets its final name after
// its database exists. After an interruption, a pending key is used if it has a database, and is discarded otherwise.
func (l Layout) ensureKey(domain types.Domain, cost keystore.Cost, configured bool) (*bls.SecretKey, error) {
	_, err := vault.Inspect(l.vault())
	hasRecord := !errors.Is(err, fs.ErrNotExist)
	var key *bls.SecretKey
	switch {
	case !isMissing(l.keystore()):
		return l.openKey(l.keystore(), domain)
	case configured || hasRecord && isMissing(l.pendingKeystore()):
		return nil, fmt.Errorf("%s is missing, but a node has been set up here before: restore the keystore and its "+
			"password from your backup, or use a new directory", l.keystore())
	case hasRecord:
		key, err = l.openKey(l.pendingKeystore(), domain)
	default:
		key, err = l.generateKey(domain, cost)
	}
	if err != nil {
		return nil, err
	}
	return key, l.publishKey()
}

// openKey unlocks a stored key. It returns an error unless the key has an intact slashing protection database, or a
// running node holds that database.
func (l Layout) openKey(path string, domain types.Domain) (*bls.SecretKey, error) {
	password, err := keystore.ReadPasswordFile(l.password())
	if err != nil {
		return nil, err
	}
	key, err := keystore.LoadBLS(path, password)
	if err != nil {
		return nil, err
	}
	err = vault.Check(l.vault(), key.Public(), domain)
	if err != nil && (!errors.Is(err, vault.ErrLocked) || path != l.keystore()) {
		return nil, fmt.Errorf("the key in %s has no usable slashing protection database: %w\nNo empty database was "+
			"created, because the key may have signed. To move a key or to recover from a lost database, follow "+
			"docs/operators/keys.md", path, err)
	}
	return key, nil
}

// generateKey stores a new key under the pending name, and creates its slashing protection database.
func (l Layout) generateKey(domain types.Domain, cost keystore.Cost) (*bls.SecretKey, error) {
	if isMissing(l.password()) {
		if err := atomicfile.Write(l.password(), []byte(rand.Text()+"\n"), 0o600); err != nil {
			return nil, fmt.Errorf("write the password: %w", err)
		}
	}
	password, err := keystore.ReadPasswordFile(l.password())
	if err != nil {
		return nil, err
	}
	if err := os.Remove(l.pendingKeystore()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	key, err := bls.NewSecretKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	if err := keystore.CreateBLS(l.pendingKeystore(), key, password, cost); err != nil {
		return nil, err
	}
	return key, vault.Init(l.vault(), key, domain)
}

// publishKey gives the pending key its final name. The caller must hold the lock.
func (l Layout) publishKey() error {
	state := filepath.Dir(l.vault())
	for _, dir := range []string{l.vault(), state} {
		if err := atomicfile.SyncDir(dir); err != nil {
			return err
		}
	}
	if err := atomicfile.RenameNew(l.pendingKeystore(), l.keystore()); err != nil {
		return err
	}
	return atomicfile.SyncDir(l.keys())
}

package vault

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/filelock"
)

// Check reports whether Open would accept the slashing protection database in dir, without writing anything. It returns
// the error that Open would return. ErrLocked means that a node or a signer has the database open.
func Check(dir string, key *bls.PublicKey, domain types.Domain) error {
	err := directory(dir).checkUnlocked()
	if err == nil {
		err = checkRecord(directory(dir), ownerOf(key, domain.Separator()))
	}
	if err != nil {
		return fmt.Errorf("vault %s: %w", dir, err)
	}
	return nil
}

// checkUnlocked returns ErrLocked if the directory is locked. It releases the lock immediately, so that a node can
// start during the check. It does not create the lock file, because that file would belong to the user who runs the
// check.
func (d directory) checkUnlocked() error {
	lock, err := filelock.AcquireExisting(d.path(lockName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return lockError(err)
	}
	return lock.Close()
}

func checkRecord(d disk, owner types.Hash) error {
	s, body, err := openRecordFile(d, owner)
	if err != nil {
		return err
	}
	j, _, err := decodeBody(body)
	if err == nil && j.retired {
		err = ErrRetired
	}
	return errors.Join(err, s.file.Close())
}

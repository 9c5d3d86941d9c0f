package onboard

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/filelock"
	"github.com/espresso-avs/espresso/operator"
)

// These are the names that the Debian package uses.
const (
	configName   = "operator.yaml"
	serviceDir   = "/etc/espresso"
	serviceState = "/var/lib/espresso/operator"
	serviceUser  = "espresso-operator"
)

// Layout determines where a node's files are stored.
type Layout struct {
	Dir     string   // Holds the configuration and the keys. Without a service, it also holds the node's state.
	Service *Service // Nil if the current user runs the node.
}

// Service describes the systemd service that runs the node.
type Service struct {
	State    string // The absolute path of its state directory.
	UID, GID int
}

// ServiceLayout returns the layout of the Debian package. It returns an error if the package is not installed, or if
// the current user is not root.
func ServiceLayout() (Layout, error) {
	account, err := user.Lookup(serviceUser)
	if err != nil {
		return Layout{}, fmt.Errorf("--systemd requires the Debian package: %w", err)
	}
	if os.Geteuid() != 0 {
		return Layout{}, errors.New("--systemd requires root: run the command with sudo")
	}
	uid, uidErr := strconv.Atoi(account.Uid)
	gid, gidErr := strconv.Atoi(account.Gid)
	return Layout{serviceDir, &Service{serviceState, uid, gid}}, errors.Join(uidErr, gidErr)
}

// Config returns the path of the configuration file.
func (l Layout) Config() string { return filepath.Join(l.Dir, configName) }

func (l Layout) deployment() string { return filepath.Join(l.Dir, "deployment.json") }
func (l Layout) proof() string      { return filepath.Join(l.Dir, "proof.json") }
func (l Layout) keys() string       { return filepath.Join(l.Dir, "keys") }
func (l Layout) keystore() string   { return filepath.Join(l.keys(), "bls.json") }
func (l Layout) password() string   { return filepath.Join(l.keys(), "bls.password") }

// pendingKeystore holds a new key until its slashing protection database exists.
func (l Layout) pendingKeystore() string { return filepath.Join(l.keys(), ".bls.pending") }

func (l Layout) vault() string {
	if l.Service != nil {
		return filepath.Join(l.Service.State, "vault")
	}
	return filepath.Join(l.Dir, "vault")
}

// setPaths sets the paths as the configuration file states them.
func (l Layout) setPaths(c *operator.Config) {
	keys, state := "keys", ""
	if l.Service != nil {
		keys, state = doctor.CredentialsDir, l.Service.State
	}
	c.Deployment = "deployment.json"
	c.DataDir, c.EvidenceFile = filepath.Join(state, "data"), filepath.Join(state, "evidence")
	c.Key.Keystore, c.Key.PasswordFile = filepath.Join(keys, "bls.json"), filepath.Join(keys, "bls.password")
	c.Key.Vault = filepath.Join(state, "vault")
}

// lock creates the directory of the keys, and excludes other calls of Init from it.
func (l Layout) lock() (io.Closer, error) {
	if err := atomicfile.MkdirAll(l.keys(), 0o700); err != nil {
		return nil, err
	}
	lock, err := filelock.AcquireExisting(l.keys())
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", l.keys(), err)
	}
	return lock, nil
}

// chownState gives the state directory and the slashing protection database to the service's user. That user can create
// links there, so the changes are confined to the directory.
func (l Layout) chownState() error {
	if l.Service == nil {
		return nil
	}
	root, err := os.OpenRoot(l.Service.State)
	if err != nil {
		return err
	}
	chown := func(path string) error { return root.Lchown(path, l.Service.UID, l.Service.GID) }
	err = fs.WalkDir(root.FS(), "vault", func(path string, _ fs.DirEntry, err error) error {
		return errors.Join(err, chown(path))
	})
	return errors.Join(err, chown("."), root.Close())
}

// copyDeployment stores the deployment file, and the genesis record if one is next to it. It keeps existing copies, and
// returns an error if they are for a different network.
func (l Layout) copyDeployment(from string, d *deploy.Deployment) error {
	existing, err := deploy.Load(l.deployment())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = d.Save(l.deployment())
	case err == nil && existing.Domain() != d.Domain():
		err = fmt.Errorf("%s is for a different network: use a new directory", l.deployment())
	case err == nil && l.Service != nil:
		err = os.Chmod(l.deployment(), 0o644) // The service's user must be able to read it.
	}
	source, target := registry.RecordFile(from), registry.RecordFile(l.deployment())
	if err != nil || isMissing(source) || !isMissing(target) {
		return err
	}
	record, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	return atomicfile.Write(target, record, 0o644)
}

// isMissing reports whether it is certain that nothing has the given name.
func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

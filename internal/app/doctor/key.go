package doctor

import (
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

const signerTimeout = 3 * time.Second

// checkKey unlocks the BLS key as the node would, and checks its slashing protection database. It opens neither while
// the node is running.
func (c *checker) checkKey(ctx context.Context) {
	const check = "key"
	switch {
	case c.node != nil:
		c.ok(check, "the running node holds the key and its safety record")
		return
	case c.cfg.Signer.Set():
		c.checkSigner(ctx)
		return
	case c.stalled != "":
		c.unknown(check, "not opened, because a disk does not respond")
		return
	}
	password, err := keystore.ReadPasswordFile(c.cfg.Key.PasswordFile)
	if err != nil {
		c.record(check, Fault, err.Error(), "set key.password_file to the file with the keystore's password")
		return
	}
	key, err := keystore.LoadBLS(c.cfg.Key.Keystore, password)
	if err != nil {
		c.record(check, Fault, err.Error(), "key.keystore and key.password_file must belong together, and only the "+
			"node's user may be able to read them; to create a key, run `espresso keys new --kind bls …`")
		return
	}
	c.key = key.Public()
	c.ok(check, c.cfg.Key.Keystore+" was unlocked with its password")
	c.checkRecord()
}

// checkRecord checks the slashing protection database.
func (c *checker) checkRecord() {
	const check = "record"
	err := vault.Check(c.cfg.Key.Vault, c.key, c.deployment.Domain())
	switch {
	case err == nil:
		c.ok(check, "the safety record is intact and matches this key and chain")
	case errors.Is(err, vault.ErrLocked):
		c.record(check, Fault, err.Error(), "another process is using this slashing protection database: stop it "+
			"before you start the node; if it is this node, its API is not responding at api.listen")
	case errors.Is(err, vault.ErrNoRecord):
		c.record(check, Warning, err.Error(), "for a key that has never signed, `espresso keys new --vault` writes "+
			"the first record; otherwise start the node, which recovers within two epochs; never restore a backup")
	case errors.Is(err, vault.ErrOtherKey):
		c.record(check, Fault, err.Error(), "set key.vault to this key's own slashing protection database")
	default:
		c.record(check, Fault, err.Error(), "read docs/operators/keys.md before you change anything in that directory")
	}
}

// checkSigner connects to the remote signer and checks its state.
func (c *checker) checkSigner(ctx context.Context) {
	const check = "signer"
	cfg, err := c.cfg.Signer.Load(c.deployment.Domain(), zerolog.Nop())
	if err != nil {
		c.record(check, Fault, err.Error(),
			"set the keys under signer to the files that `espresso signer certs` created; see docs/operators/keys.md")
		return
	}
	cfg.Patience = signerTimeout
	client, err := remote.Dial(ctx, cfg)
	if errors.Is(err, remote.ErrBusy) {
		c.record(check, Fault, err.Error(), "stop the other node that is connected to the signer; if it is this node, "+
			"its API is not responding at api.listen")
		return
	}
	if err != nil {
		c.record(check, Fault, err.Error(),
			"start `espresso signer run` on the signer's machine, and open its port to this machine")
		return
	}
	defer func() { _ = client.Close() }() // Nothing was signed, so an error here does not matter.
	if c.key = client.Public(); client.Observing() {
		c.record(check, Warning, c.cfg.Signer.Address+" has lost its safety record",
			"start the node; it recovers automatically within two epochs")
		return
	}
	c.ok(check, c.cfg.Signer.Address+" holds the key and its safety record")
}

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

const signerPatience = 3 * time.Second

// checkKey opens the consensus key as the node does, and looks at the record of what it signed. It leaves both alone
// while the node has them.
func (e *examination) checkKey(ctx context.Context) {
	const check = "key"
	switch {
	case e.node != nil:
		e.ok(check, "the running node has it, and the record of what it signed")
		return
	case e.cfg.Signer.Set():
		e.checkSigner(ctx)
		return
	}
	password, err := keystore.ReadPasswordFile(e.cfg.Key.PasswordFile)
	if err != nil {
		e.judge(check, Fault, err.Error(), "name the file with the keystore's password under key.password_file")
		return
	}
	key, err := keystore.LoadBLS(e.cfg.Key.Keystore, password)
	if err != nil {
		e.judge(check, Fault, err.Error(), "key.keystore and key.password_file must belong together, and be readable "+
			"by the node's user alone; a new key: `espresso keys new --kind bls`")
		return
	}
	e.key = key.Public()
	e.ok(check, e.cfg.Key.Keystore+" opens with its password")
	e.checkRecord()
}

// checkRecord looks at the vault.
func (e *examination) checkRecord() {
	const check = "record"
	err := vault.Check(e.cfg.Key.Vault, e.key, e.deployment.Domain())
	switch {
	case err == nil:
		e.ok(check, "the vault has a whole record of this key and chain")
	case errors.Is(err, vault.ErrLocked):
		e.judge(check, Fault, err.Error(), "another program signs with this vault: stop it before you start the node; "+
			"if it is this node, its API does not answer at api.listen")
	case errors.Is(err, vault.ErrNoRecord):
		e.judge(check, Warning, err.Error(), "a key that never signed: `espresso keys new --vault` writes its first "+
			"record, or start the node, which signs after two epochs at most; never restore a backup")
	case errors.Is(err, vault.ErrOtherKey):
		e.judge(check, Fault, err.Error(), "name this key's own vault under key.vault")
	default:
		e.judge(check, Fault, err.Error(), "see docs/keys.md before you change anything there")
	}
}

// checkSigner asks the process that has the key.
func (e *examination) checkSigner(ctx context.Context) {
	const check = "signer"
	cfg, err := e.cfg.Signer.Load(e.deployment.Domain(), zerolog.Nop())
	if err != nil {
		e.judge(check, Fault, err.Error(), "name the certificates that `espresso signer` wrote, see docs/keys.md")
		return
	}
	cfg.Patience = signerPatience
	client, err := remote.Dial(ctx, cfg)
	if errors.Is(err, remote.ErrBusy) {
		e.judge(check, Fault, err.Error(), "stop the other node; if it is this one, its API does not answer at "+
			"api.listen")
		return
	}
	if err != nil {
		e.judge(check, Fault, err.Error(), "start `espresso signer run` there, and open its port to this machine")
		return
	}
	defer func() { _ = client.Close() }() // nothing was signed
	if e.key = client.Public(); client.Observing() {
		e.judge(check, Warning, e.cfg.Signer.Address+" has lost its record",
			"start the node: it signs again by itself after two epochs at most")
		return
	}
	e.ok(check, e.cfg.Signer.Address+" has key and record")
}

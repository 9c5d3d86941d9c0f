package daemon

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// vaultFixture is a network that has not started. Its latest block is from the past until catchUp is called.
type vaultFixture struct {
	*chaintest.Network
	t *testing.T
}

func (f vaultFixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// catchUp mines a block that stays current for the rest of the test.
func (f vaultFixture) catchUp() { f.must(f.L1.Skip(24 * time.Hour)) }

// newNode returns the configuration of a node with a new key and no slashing protection database.
func (f vaultFixture) newNode() (operator.Config, *bls.SecretKey) {
	dir, cfg := f.t.TempDir(), operator.DefaultConfig()
	cfg.Deployment, cfg.L1RPC = filepath.Join(dir, "deployment.json"), []string{f.L1.HTTP()}
	cfg.Key = operator.KeyFiles{Keystore: filepath.Join(dir, "bls.json"), PasswordFile: filepath.Join(dir, "password"),
		Vault: filepath.Join(dir, "operator", "vault")}
	f.must(f.Deployment.Save(cfg.Deployment))
	f.must(os.WriteFile(cfg.Key.PasswordFile, []byte("only for this test\n"), 0o600))
	password, err := keystore.ReadPasswordFile(cfg.Key.PasswordFile)
	f.must(err)
	key, err := bls.NewSecretKey(rand.Reader)
	f.must(err)
	f.must(keystore.CreateBLS(cfg.Key.Keystore, key, password, keystore.Light))
	return cfg, key
}

func (f vaultFixture) register(key *bls.SecretKey) {
	signer, err := f.L1.Signer(1)
	f.must(err)
	token, err := bindings.NewDevTokenTransactor(f.Deployment.Token, f.L1.Client())
	f.must(err)
	tx, err := token.Mint(signer, signer.From, big.NewInt(1e18))
	f.must(err)
	devl1test.Mined(f.t, f.L1, tx)
	o, err := enroll.New(f.L1.Client(), enroll.Config{Deployment: f.Deployment, BLS: key, Socket: "127.0.0.1:9470",
		Wallet: enroll.FromKey(f.L1.Account(1).Key), Strategy: f.Tokens[0].Strategy, Deposit: big.NewInt(1e18)})
	f.must(err)
	_, err = o.Run(f.t.Context(), true)
	f.must(err)
}

// creates checks that InitVault creates a database for the key.
func (f vaultFixture) creates(cfg operator.Config, key *bls.SecretKey) {
	f.t.Helper()
	if created, err := InitVault(f.t.Context(), cfg); err != nil || !created {
		f.t.Fatalf("created: %t, error: %v", created, err)
	}
	f.must(vault.Check(cfg.Key.Vault, key.Public(), f.Deployment.Domain()))
}

// rejects empties the node's volume, and checks that InitVault fails without creating a database.
func (f vaultFixture) rejects(cfg operator.Config, reason string) {
	f.t.Helper()
	f.must(os.RemoveAll(cfg.Key.Vault))
	if _, err := InitVault(f.t.Context(), cfg); err == nil || !strings.Contains(err.Error(), reason) {
		f.t.Errorf("the error is %v, want %q", err, reason)
	}
	if _, err := os.Stat(cfg.Key.Vault); !errors.Is(err, fs.ErrNotExist) {
		f.t.Errorf("the vault was created: %v", err)
	}
}

func TestInitVaultOnlyServesKeysThatCannotHaveSigned(t *testing.T) {
	f := vaultFixture{chaintest.Deploy(t, chaintest.Options{}), t}
	founder, key := f.newNode()
	f.rejects(founder, "syncing or has stalled")
	f.catchUp()
	f.register(key)
	f.creates(founder, key) // The key is registered, but the chain has not started.

	owner, err := f.L1.Signer(0)
	f.must(err)
	f.must(deploy.Genesis(t.Context(), f.L1.Client(), owner, f.Deployment, 0))
	offline := founder
	offline.L1RPC = nil
	if created, err := InitVault(t.Context(), offline); err != nil || created {
		t.Errorf("with an existing vault, created: %t, error: %v", created, err)
	}
	newcomer, newKey := f.newNode()
	shared := newcomer
	shared.Key.Vault = founder.Key.Vault
	if _, err := InitVault(t.Context(), shared); !errors.Is(err, vault.ErrOtherKey) {
		t.Errorf("with the vault of a different key: %v", err)
	}
	f.rejects(founder, "the key may have signed")
	f.creates(newcomer, newKey)
}

package onboard

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

var testDomain = types.Domain{ChainID: 7}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contentOf(path string) string {
	content, _ := os.ReadFile(path)
	return string(content)
}

// pendingLayout returns the files as they are just before a new key gets its final name.
func pendingLayout(t *testing.T) (Layout, *bls.PublicKey) {
	l := Layout{Dir: t.TempDir()}
	must(t, os.Mkdir(l.keys(), 0o700))
	key, err := l.generateKey(testDomain, keystore.Light)
	must(t, err)
	return l, key.Public()
}

func (l Layout) record() string { return filepath.Join(l.vault(), "record") }

func TestEnsureKeyResumesAfterEachStep(t *testing.T) {
	for name, c := range map[string]struct {
		interrupt func(Layout) error
		sameKey   bool // A key that was on disk without a database must not get one.
	}{
		"password": {func(l Layout) error {
			return errors.Join(os.RemoveAll(l.vault()), os.Remove(l.pendingKeystore()))
		}, false},
		"pending key":     {func(l Layout) error { return os.RemoveAll(l.vault()) }, false},
		"vault directory": {func(l Layout) error { return os.Remove(l.record()) }, false},
		"record":          {func(Layout) error { return nil }, true},
		"link":            {func(l Layout) error { return os.Link(l.pendingKeystore(), l.keystore()) }, true},
		"final name":      {Layout.publishKey, true},
	} {
		t.Run(name, func(t *testing.T) {
			l, first := pendingLayout(t)
			password := contentOf(l.password())
			must(t, c.interrupt(l))
			_, err := l.ensureKey(testDomain, keystore.Light, false)
			must(t, err)
			key, err := l.openKey(l.keystore(), testDomain)
			must(t, err)
			if key.Public().Equal(first) != c.sameKey || contentOf(l.password()) != password {
				t.Errorf("want the same password, and the same key: %v", c.sameKey)
			}
		})
	}
}

func TestEnsureKeyChangesNothingIfTheKeyMayHaveSigned(t *testing.T) {
	for name, c := range map[string]struct {
		damage     func(Layout) error
		configured bool
	}{
		"lost vault":     {damage: func(l Layout) error { return os.RemoveAll(l.vault()) }},
		"lost record":    {damage: func(l Layout) error { return os.Remove(l.record()) }},
		"damaged record": {damage: func(l Layout) error { return os.Truncate(l.record(), 10) }},
		"lost key":       {damage: func(l Layout) error { return os.Remove(l.keystore()) }},
		"lost password":  {damage: func(l Layout) error { return os.Remove(l.password()) }},
		"lost vault after an interruption": {damage: func(l Layout) error {
			return errors.Join(os.Link(l.keystore(), l.pendingKeystore()), os.RemoveAll(l.vault()))
		}},
		"lost key and vault": {configured: true, damage: func(l Layout) error {
			return errors.Join(os.Remove(l.keystore()), os.RemoveAll(l.vault()))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l, _ := pendingLayout(t)
			must(t, l.publishKey())
			must(t, c.damage(l))
			files := func() string { return contentOf(l.record()) + contentOf(l.keystore()) + contentOf(l.password()) }
			before := files()
			if _, err := l.ensureKey(testDomain, keystore.Light, c.configured); err == nil || files() != before {
				t.Errorf("error %v, files changed: %v", err, files() != before)
			}
		})
	}
}

package onboard

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// networkOptions starts a network whose only operator reports timing, and returns the options to join it.
func networkOptions(t *testing.T, timing p2p.Timing) Options {
	socket, err := p2p.Loopback()
	must(t, err)
	w, dir := avstest.New(t, avstest.Options{Operators: 1, Sockets: []string{socket}}), t.TempDir()
	identity, err := p2p.LoadIdentity(filepath.Join(dir, "identity"))
	must(t, err)
	self, domain := w.Start.Table[0].Operator, w.Start.Domain
	members := p2p.NewCommittees(domain, self)
	members.Admit(w.Start.Table)
	peer, err := p2p.New(p2p.Config{Listen: []string{socket}, Identity: identity, Domain: domain, Operator: self,
		Signer: vault.Observer(w.Key(0), domain), Members: members, Now: time.Now, Log: zerolog.Nop(), Timing: timing,
		Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil }})
	must(t, err)
	ended := make(chan error, 1)
	go func() { ended <- peer.Run(t.Context()) }()
	t.Cleanup(func() { <-ended })
	o := Options{
		Layout:     Layout{Dir: t.TempDir()},
		Deployment: filepath.Join(dir, "network.json"),
		L1RPC:      []string{w.L1.HTTP()},
		Socket:     "127.0.0.1:9470",
		Account:    operator.Account{Address: "0x" + strings.Repeat("12", 20)},
		Cost:       keystore.Light,
		Warn:       func(message string) { t.Log(message) },
	}
	must(t, w.Deployment.Save(o.Deployment))
	return o
}

func checkFile(t *testing.T, path string, mode fs.FileMode, uid, gid int) {
	t.Helper()
	info, err := os.Stat(path)
	must(t, err)
	if s := info.Sys().(*syscall.Stat_t); info.Mode().Perm() != mode || int(s.Uid) != uid || int(s.Gid) != gid {
		t.Errorf("%s has mode %v and owner %d:%d, want %v and %d:%d", path, info.Mode(), s.Uid, s.Gid, mode, uid, gid)
	}
}

func TestInitAdoptsTheNetworksSettingsAndCanBeRepeated(t *testing.T) {
	o := networkOptions(t, p2p.Timing{ViewTimeout: 7 * time.Second, L1Delay: time.Minute})
	must(t, os.WriteFile(registry.RecordFile(o.Deployment), []byte("genesis"), 0o600))
	first, err := Init(t.Context(), o)
	must(t, err)
	c, err := operator.LoadConfig(first.Config)
	must(t, err)
	if c.Consensus.ViewTimeout != 7*time.Second || c.Consensus.L1Delay != time.Minute || c.Key.Vault != first.Vault ||
		c.Key.Doppelganger != 14*time.Second || contentOf(registry.RecordFile(c.Deployment)) != "genesis" ||
		c.API.EigenServices != "object" {
		t.Errorf("configuration:\n%s", contentOf(first.Config))
	}
	for _, path := range []string{first.Config, first.Keystore, first.PasswordFile} {
		checkFile(t, path, 0o600, os.Getuid(), os.Getgid())
	}
	if again, err := Init(t.Context(), o); err != nil || !reflect.DeepEqual(again, first) {
		t.Errorf("second run: %+v, %v", again, err)
	}
	o.Socket = "127.0.0.1:9471"
	if _, err := Init(t.Context(), o); err == nil || !strings.Contains(err.Error(), "never overwritten") {
		t.Errorf("with a different socket: %v", err)
	}
}

func TestInitSetsUpThePackagesService(t *testing.T) {
	o, warnings := networkOptions(t, p2p.Timing{}), ""
	o.Warn = func(message string) { warnings += message }
	service := &Service{State: filepath.Join(t.TempDir(), "operator"), UID: os.Getuid(), GID: os.Getgid()}
	if service.UID == 0 {
		service.UID, service.GID = 901, 902
	}
	o.Layout.Service = service
	must(t, exec.Command("../../../packaging/configure.sh", o.Layout.Dir, doctor.CredentialsDir+"/").Run())
	sample := strings.ReplaceAll(contentOf(o.Layout.Config()), serviceState, service.State)
	must(t, os.WriteFile(o.Layout.Config(), []byte(sample), 0o644))

	r, err := Init(t.Context(), o)
	must(t, err)
	checkFile(t, r.Config, 0o640, os.Getuid(), service.GID)
	checkFile(t, service.State, 0o700, service.UID, service.GID)
	checkFile(t, o.Layout.record(), 0o600, service.UID, service.GID)
	c, err := ReadConfig(r.Config)
	must(t, err)
	if c.Key.Keystore != r.Keystore || !strings.Contains(contentOf(r.Config), doctor.CredentialsDir) ||
		contentOf(r.Config+".sample") != sample {
		t.Errorf("configuration:\n%s", contentOf(r.Config))
	}
	if !strings.Contains(warnings, "default of 2s") {
		t.Errorf("no operator reported its view timeout, but the warnings are %q", warnings)
	}
}

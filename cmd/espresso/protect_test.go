package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"
	"github.com/urfave/cli/v2"
	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// deployedShell returns a shell with a deployment file and a BLS key that has voted in view 5.
func deployedShell(t *testing.T) (*shell, types.Domain) {
	t.Helper()
	s := newShell(t)
	d := &deploy.Deployment{ChainID: 7, DeployedAtBlock: 1}
	d.EspressoAVS[0], d.LightClient[0], d.Slasher[0] = 1, 2, 3
	d.AllocationManager[0], d.DelegationManager[0], d.StrategyManager[0], d.KeyRegistrar[0] = 4, 5, 6, 7
	d.Strategies = append(d.Strategies, d.EspressoAVS)
	if err := d.Save(s.path("deployment.json")); err != nil {
		t.Fatal(err)
	}
	s.must("keys new --kind bls --keystore @bls.json --password-file @password --deployment @deployment.json --vault " +
		"@vault")
	v := s.vault("vault", d.Domain())
	if err := v.Persist(recordOf(voteIn(5)), voteIn(5)); err != nil {
		t.Fatal(err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	return s, d.Domain()
}

func voteIn(view types.View) types.Vote {
	return types.Vote{Slot: types.Slot{View: view}, Block: types.Hash{1}, Justify: types.Rank{View: view - 1}}
}

// recordOf returns the consensus state that a replica stores on disk (its safety record) if its last vote was v.
func recordOf(v types.Vote) []byte {
	r := hotshot.NewRecord(types.Hash{1})
	r.Vote, r.Voted, r.HighestJustify, r.HighQC.Slot.View = &v, v.Slot.View, v.Justify, v.Justify.View
	return hotshot.EncodeRecord(r)
}

func (s *shell) vault(dir string, domain types.Domain) *vault.Vault {
	s.t.Helper()
	key, err := keystore.LoadBLS(s.path("bls.json"), mustPassword(s.t))
	if err != nil {
		s.t.Fatal(err)
	}
	v, err := vault.Open(s.path(dir), key, domain)
	if err != nil {
		s.t.Fatal(err)
	}
	return v
}

func (s *shell) says(line, want string) {
	s.t.Helper()
	if out := s.must(line); !strings.Contains(out, want) {
		s.t.Fatalf("%s printed %q, want %q", line, out, want)
	}
}

func TestProtectionMovesToAnotherMachine(t *testing.T) {
	s, domain := deployedShell(t)
	const with = " --keystore @bls.json --password-file @password --deployment @deployment.json"
	s.says("keys protect show --vault @vault", "armed above epoch/era/view 0/0/5")
	s.says("keys list --dir @. --vault @vault", "armed above epoch/era/view 0/0/5")
	// A mistyped path must not be reported as a slashing protection database that has lost its state.
	s.refused("keys protect show --vault @nowhere", "no slashing protection database")
	s.refused("keys protect show --vault @.", "no slashing protection database")
	s.refused("keys protect export --vault @nowhere --out @p.json"+with, "no slashing protection database")
	s.says("keys protect export --vault @vault --out @early.json"+with, "still signs")
	s.says("keys protect export --vault @vault --out @p.json --retire"+with, "retired at epoch/era/view 0/0/5")
	s.refused("keys protect export --vault @vault --out @p.json"+with, "file exists")
	if out := s.must("keys protect export --vault @vault --out @late.json" + with); strings.Contains(out,
		"still signs") {
		t.Errorf("of a retired vault: %s", out)
	}
	s.says("keys protect show --vault @vault", "retired")
	s.says("keys protect show --json --vault @vault", `"view": 5`)

	s.says("keys protect import --vault @there --from @p.json"+with, "Nothing was written")
	if _, err := os.Lstat(s.path("there")); err == nil {
		t.Error("a dry run left a directory")
	}
	s.refused("keys protect import --vault @there --from @p.json --write"+with, "--nothing-signed-since")
	s.says("keys protect import --vault @there --from @p.json --write --nothing-signed-since"+with,
		"armed above epoch/era/view 0/0/5")
	v := s.vault("there", domain)
	if _, err := v.Sign(voteIn(5)); err != nil {
		t.Errorf("the same vote: %v", err)
	}
	other := voteIn(5)
	other.Block = types.Hash{2}
	if _, err := v.Sign(other); err == nil {
		t.Error("another vote in the slot")
	}
	if len(v.Record()) == 0 {
		t.Error("the machine's record did not come along")
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	s.refused("keys protect import --vault @vault --from @p.json --write"+with, "nothing newer")
	again := decode[importedState](t, s.must("keys protect import --vault @there --from @p.json --write --json"+with))
	if again.Before.State != again.After.State || !again.Written || !again.After.Signs {
		t.Errorf("imported twice: %+v", again)
	}
	if err := os.Remove(s.path("there/record")); err != nil {
		t.Fatal(err)
	}
	s.says("keys protect show --vault @there", "observing")
}

// If an imported slashing protection file lacks the vote that its consensus state refers to, that state counts as lost.
// The key must then not sign until it has recovered.
func TestProtectImportTreatsAPartialFileAsALostRecord(t *testing.T) {
	s, domain := deployedShell(t)
	const with = " --keystore @bls.json --password-file @password --deployment @deployment.json"
	s.must("keys protect export --vault @vault --out @p.json --retire" + with)
	text, err := os.ReadFile(s.path("p.json"))
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Metadata any              `json:"metadata"`
		Data     []map[string]any `json:"data"`
	}
	if err := json.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}
	file.Data[0]["signed_votes"] = []any{}
	part, err := json.Marshal(file)
	if err != nil {
		t.Fatal(err)
	}
	s.write("part.json", string(part))
	s.says("keys protect import --vault @there --from @part.json --write --nothing-signed-since"+with, "coming back")
	v := s.vault("there", domain)
	defer v.Close()
	other := voteIn(5)
	other.Block = types.Hash{2}
	if _, err := v.Sign(other); err == nil {
		t.Error("another vote in the slot")
	}
}

func TestProtectExplainsRejectedInput(t *testing.T) {
	s, domain := deployedShell(t)
	const with = " --keystore @bls.json --password-file @password --deployment @deployment.json"
	s.must("keys protect export --vault @vault --out @p.json" + with)
	text, err := os.ReadFile(s.path("p.json"))
	if err != nil {
		t.Fatal(err)
	}
	s.write("chain.json", strings.Replace(string(text), `"chain_id": "7"`, `"chain_id": "8"`, 1))
	s.write("cut.json", string(text[:len(text)/2]))
	s.write("votes.json", strings.Replace(string(text), `"signed_votes"`, `"signed_proposals"`, 1))
	s.write("record.json", strings.Replace(string(text), `"record": "`, `"record": "AAAA`, 1))
	for file, want := range map[string]string{"chain.json": "is for chain 8", "cut.json": "truncated JSON",
		"record.json": "bad safety record", "votes.json": "duplicate field", "none.json": "no such file"} {
		s.refused("keys protect import --vault @vault --write --from @"+file+with, want)
	}
	v := s.vault("vault", domain)
	defer v.Close()
	s.refused("keys protect export --vault @vault --out @q.json"+with, "in use by another process")
	if top, _ := v.Protection().Top(); top != (types.Rank{View: 5}) {
		t.Errorf("a refused import changed the vault: %s", top)
	}
}

// signer runs `espresso signer` in this process until ctx ends. The channel receives its result.
func (s *shell) signer(ctx context.Context, line string) <-chan error {
	app := &cli.App{Name: "espresso", Writer: new(bytes.Buffer), ErrWriter: new(bytes.Buffer),
		ExitErrHandler: func(*cli.Context, error) {},
		Commands:       []*cli.Command{signerCommand()}}
	args := []string{"espresso"}
	for _, word := range strings.Fields(line) {
		if name, ok := strings.CutPrefix(word, "@"); ok {
			word = s.path(name)
		}
		args = append(args, word)
	}
	done := make(chan error, 1)
	go func() { done <- app.RunContext(ctx, args) }()
	return done
}

func exitCode(err error) int {
	var coded cli.ExitCoder
	if errors.As(err, &coded) {
		return coded.ExitCode()
	}
	return -1
}

func TestSignerRunsAndStops(t *testing.T) {
	s, domain := deployedShell(t)
	if err := <-s.signer(t.Context(), "signer certs --out @certs"); err != nil {
		t.Fatal(err)
	}
	if err := <-s.signer(t.Context(), "signer certs --out @certs"); exitCode(err) != exitRejected {
		t.Errorf("certificates overwritten: %v", err)
	}
	address := freeAddress(t)
	s.write("signer.yaml",
		"deployment: deployment.json\nkeystore: bls.json\npassword_file: password\nvault: vault\nlisten: "+address+
			"\ntls: {certificate: certs/signer.crt, key: certs/signer.key, node_certificate: "+
			"certs/node.crt}\nlog_level: error\n")
	ctx, cancel := context.WithCancel(t.Context())
	done := s.signer(ctx, "signer run --config @signer.yaml")
	own, err := remote.LoadPair(s.path("certs/node.crt"), s.path("certs/node.key"))
	if err != nil {
		t.Fatal(err)
	}
	pin, err := remote.LoadPin(s.path("certs/signer.crt"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := remote.Dial(t.Context(), remote.ClientConfig{Address: address, Certificate: own, Server: pin,
		Domain: domain, Patience: time.Minute, Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Sign(voteIn(6)); err != nil {
		t.Error(err)
	}
	if _, err := c.Sign(voteIn(4)); err == nil {
		t.Error("an older vote was signed")
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-s.signer(t.Context(),
		"signer run --listen 127.0.0.1:0 --config @signer.yaml"); exitCode(err) != exitRejected ||
		!errors.Is(err, vault.ErrLocked) {
		t.Errorf("a second signer: %v", err)
	}
	cancel()
	if err := <-done; err != nil {
		t.Errorf("stopped with %v", err)
	}
	s.must("keys protect export --vault @vault --out @p.json --retire --keystore @bls.json --password-file @password " +
		"--deployment @deployment.json")
	if err := <-s.signer(t.Context(), "signer run --config @signer.yaml"); exitCode(err) != exitRejected ||
		!errors.Is(err, vault.ErrRetired) {
		t.Errorf("a retired vault: %v", err)
	}
}

func TestSignerConfiguration(t *testing.T) {
	raw, err := os.ReadFile(filepath.Join("..", "..", "config-files", "signer.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var cfg daemon.SignerConfig
	dec := yaml.NewDecoder(bytes.NewReader(raw))
	dec.KnownFields(true)
	if err := errors.Join(dec.Decode(&cfg), cfg.Validate()); err != nil || cfg.Comeback {
		t.Errorf("config-files/signer.yaml: %v", err)
	}
	s := newShell(t)
	s.write("odd.yaml", "keystroke: bls.json\n")
	for line, want := range map[string]string{"signer run": "tls.node_certificate",
		"signer run --config @odd.yaml": "keystroke", "signer run --config @none.yaml": "no such file"} {
		if err := <-s.signer(t.Context(), line); exitCode(err) != exitRejected || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestKeysNewRejectsAUsedVaultBeforeCreatingTheKey(t *testing.T) {
	s, _ := deployedShell(t)
	s.refused("keys new --kind bls --keystore @second.json --password-file @password --deployment @deployment.json "+
		"--vault @vault", "directory of its own")
	if _, err := os.Lstat(s.path("second.json")); err == nil {
		t.Error("a key without a record was left")
	}
}

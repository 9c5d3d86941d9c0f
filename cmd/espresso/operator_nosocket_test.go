package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

func TestOperatorNeedsNoSocketOnlyWhileHubsAreSelected(t *testing.T) {
	testsize.Slow(t)
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	l1 := s.chainFor("eth.json")
	d, err := deploy.Load(s.path("deployment.json"))
	check(err)
	selectHubs := func(from uint16) { announceHubs(t, l1, d, from) }
	const cause = "has not selected hubs"
	flags := "--view-timeout 2s --l1-delay 1s --dir " + s.path("node") + " --deployment " + s.path("deployment.json") +
		" --rpc " + l1.HTTP() + " --ecdsa-keystore " + s.path("eth.json") + " --ecdsa-password-file " +
		s.path("password") + " --api-listen " + freeAddress(t)

	_, printed, err := answerInit(t, flags, "none", "127.0.0.1:9470")
	if err != nil || !strings.Contains(printed, cause) || strings.Contains(printed, `Answer "none"`) {
		t.Errorf("without hubs: %v, and the dialog:\n%s", err, printed)
	}
	o, _, err := answerInit(t, flags+" --socket none")
	check(err)
	o.Cost = keystore.Light
	if _, err := onboard.Init(t.Context(), o); err == nil || !strings.Contains(err.Error(), cause) {
		t.Fatalf("init without hubs: %v", err)
	}
	selectHubs(100)
	if _, printed, err = answerInit(t, flags, "none"); err != nil || !strings.Contains(printed, `Answer "none"`) {
		t.Errorf("with hubs: %v, and the dialog:\n%s", err, printed)
	}
	if !strings.Contains(printed, "may be a mesh") {
		t.Errorf("the dialog has no warning before the deadline:\n%s", printed)
	}
	printed, o.Warn = "", func(message string) { printed += message }
	files, err := onboard.Init(t.Context(), o)
	if check(err); !strings.Contains(printed, "may be a mesh") {
		t.Errorf("init without a dialog warns %q", printed)
	}
	if cfg, err := operator.LoadConfig(files.Config); err != nil || len(cfg.P2P.Listen) != 0 {
		t.Fatalf("the node listens on %v: %v", cfg.P2P.Listen, err)
	}

	on := " --config " + files.Config
	s.refused("operator register --deployment @deployment.json --rpc "+l1.HTTP()+" --ecdsa-keystore @eth.json "+
		"--ecdsa-password-file @password --bls-keystore "+files.Keystore+" --bls-password-file "+files.PasswordFile,
		"--socket is required")
	s.must("operator register --deposit 1 --magnitude 1 --broadcast" + on)
	if got := decode[enroll.Status](t, s.must("operator status --json"+on)); !got.Member || got.Socket != "none" {
		t.Fatalf("the status is %+v", got)
	}
	expectRole(t, files.Config, doctor.Warning) // The deadline has not passed.
	selectHubs(types.NoHubs)
	expectRole(t, files.Config, doctor.Fault)
	s.prints("operator register"+on, "nothing to do")
	s.must("operator socket --socket 127.0.0.1:9470 --broadcast" + on)
	s.refused("operator socket --socket none"+on, cause)
	selectHubs(100)
	s.prints("operator socket --socket none"+on, `to "none"`)
}

// expectRole checks the grade of the doctor's finding about the node's role.
func expectRole(t *testing.T, config string, want doctor.Grade) {
	t.Helper()
	report := doctor.Run(t.Context(), doctor.Options{Config: config, Machine: doctor.ThisMachine()})
	if !slices.ContainsFunc(report.Findings, func(f doctor.Finding) bool {
		return f.Check == "role" && f.Grade == want
	}) {
		t.Errorf("the role is not graded %s: %v", want, report.Findings)
	}
}

// announceHubs selects hubs as the AVS admin, and finalizes that notice.
func announceHubs(t *testing.T, l1 *devl1.L1, d *deploy.Deployment, from uint16) {
	t.Helper()
	avs, err := bindings.NewEspressoAVS(d.EspressoAVS, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	tx, err := avs.AnnounceRelease(signerOf(t, l1, 0), registry.VersionWithHubs("v9", types.ProtocolHubs, from),
		types.Hash{1}, 1<<32, "")
	if err == nil {
		_, err = bind.WaitMined(t.Context(), l1.Client(), tx)
	}
	if err == nil {
		err = l1.Mine(int(l1.Finality()) + 1)
	}
	if err != nil {
		t.Fatal(err)
	}
}

package main

import (
	"bufio"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// answerInit returns the options that `operator init` builds from flags and answers, and what it has printed. Without
// answers, there is no terminal.
func answerInit(t *testing.T, flags string, answers ...string) (o onboard.Options, printed string, err error) {
	var terminal *bufio.Reader
	if answers != nil {
		terminal = bufio.NewReader(strings.NewReader(strings.Join(answers, "\n") + "\n"))
	}
	out := new(strings.Builder)
	app := &cli.App{Flags: initCommand().Flags, ErrWriter: out, Action: func(c *cli.Context) (err error) {
		o, err = initOptions(c, terminal)
		return err
	}}
	err = app.RunContext(t.Context(), strings.Fields("init "+flags))
	return o, out.String(), err
}

func TestInitRepeatsAQuestionAndNamesTheAcceptedStake(t *testing.T) {
	n, home := chaintest.Deploy(t, chaintest.Options{}), t.TempDir()
	t.Setenv("HOME", home)
	file, rpc := filepath.Join(home, "net.json"), n.L1.HTTP()
	if err := n.Deployment.Save(file); err != nil {
		t.Fatal(err)
	}
	o, printed, err := answerInit(t, "--view-timeout 2s --l1-delay 1s --dir "+home, "", "~/absent.json", "~/net.json",
		"localhost:8545", rpc+",ftp://secret", rpc, "127.0.0.1", "300.0.0.1:9470", "0.0.0.0:9470", "127.0.0.1:9470",
		strings.Repeat("5e", 32), mistyped, checksummed)
	if err != nil || o.Deployment != file || !slices.Equal(o.L1RPC, []string{rpc}) || o.Socket != "127.0.0.1:9470" ||
		o.Account.Address != checksummed || strings.Count(printed, "Try again") != 8 ||
		strings.Contains(printed, "secret") || strings.Contains(printed, "5e5e") {
		t.Fatalf("got %+v, %v, and the dialog:\n%s", o, err, printed)
	}
	_, printed, err = answerInit(t, "--l1-rpc "+rpc+" --socket 127.0.0.1:1 --deployment "+file, checksummed)
	if err != nil || !strings.HasPrefix(printed, "Address of") {
		t.Errorf("with only the address missing: %v, and the dialog:\n%s", err, printed)
	}

	o.Cost = keystore.Light
	result, err := onboard.Init(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	r := initReport{Result: *result, Doctor: new(doctor.Report)}
	r.Status, r.Next = commandsAfterInit(o)
	advice := r.text(true)
	pod, tokens := strings.Index(advice, "espresso operator pod create"), strings.Index(advice, "STAKE, LST")
	if pod < 0 || tokens < pod || !strings.Contains(advice, "operator status") ||
		strings.Contains(advice, "--deposit") {
		t.Errorf("the advice is:\n%s", advice)
	}
}

func TestInitStopsIfAValueCannotBeRequested(t *testing.T) {
	for _, c := range []struct {
		flags   string
		answers []string
		want    string
	}{
		{"", nil, "--deployment is missing"},
		{"", []string{"absent.json"}, "--deployment is missing"},
		{"--deployment absent.json", []string{"http://127.0.0.1:1"}, "--deployment: read the deployment file"},
	} {
		if _, _, err := answerInit(t, c.flags, c.answers...); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestInitTakesOmittedFlagsFromVariables(t *testing.T) {
	for name, value := range map[string]string{
		"DEPLOYMENT": "net.json", "L1_RPC": "http://a,http://b", "P2P_SOCKET": "a:1", "ACCOUNT_ADDRESS": checksummed,
	} {
		t.Setenv("ESPRESSO_OPERATOR_"+name, value)
	}
	o, _, err := answerInit(t, "--socket b:2")
	if err != nil || o.Deployment != "net.json" || len(o.L1RPC) != 2 || o.Socket != "b:2" ||
		o.Account.Address != checksummed || o.APIListen != "127.0.0.1:8770" {
		t.Errorf("got %+v, %v", o, err)
	}
}

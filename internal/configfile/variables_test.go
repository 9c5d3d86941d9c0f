package configfile

import (
	stdlog "log"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

type service struct {
	settings `yaml:",inline"`
	P2P      struct {
		Socket string `yaml:"socket"`
	} `yaml:"p2p"`
	Names  map[uint32]string `yaml:"names"`
	Grants []struct {
		Rate int `yaml:"rate"`
	} `yaml:"grants"`
}

// loadService loads an operator's file with the variables, which are given as NAME=VALUE without their prefix.
func loadService(t *testing.T, path string, variables ...string) (s service, err error) {
	for _, entry := range variables {
		name, value, _ := strings.Cut(entry, "=")
		t.Setenv("ESPRESSO_OPERATOR_"+name, value)
	}
	s.example = example{Dir: "data", Level: "info", Count: 1}
	err = Load(path, "config-files/operator.yaml", &s, s.validate, &s.Dir)
	return s, err
}

func writeFile(t *testing.T, dir, name, text string) string {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, name)
}

func TestVariablesOverrideTheFile(t *testing.T) {
	dir := t.TempDir()
	want, err := loadService(t, writeFile(t, dir, "want.yaml", `{dir: new, count: 2, rate: 0.5, poll: 3s, `+
		`keep: {blocks: 7, namespaces: []}, urls: ["http://a/#x", "null"], p2p: {socket: "[::1]:1"}, `+
		`names: {2: b}, grants: [{rate: 4}]}`))
	if err != nil {
		t.Fatal(err)
	}
	got, err := loadService(t, writeFile(t, dir, "old.yaml", `{dir: old, count: 2, archive: true, urls: [x, y, z], `+
		`keep: {blocks: 7, namespaces: [1]}, names: {1: a}}`),
		"DIR=new", "COUNT=", "RATE=0.5", "POLL=3s", "ARCHIVE=false", "KEEP_NAMESPACES=[]", "URLS=http://a/#x, null",
		"P2P_SOCKET=[::1]:1", "NAMES={2: b}", "GRANTS=[{rate: 4}]")
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("got %+v, %v, want %+v", got, err, want)
	}
}

func TestVariablesSufficeWithoutAFile(t *testing.T) {
	s, err := loadService(t, NoFile, "POLL=1m", "KEEP_NAMESPACES=1,2")
	if err != nil || s.Poll != time.Minute || s.Dir != "data" || len(s.Keep.Namespaces) != 2 {
		t.Fatalf("%+v, %v", s, err)
	}
	if _, err := loadService(t, filepath.Join(t.TempDir(), "absent.yaml")); err == nil {
		t.Fatal("the variables hide that the named file is missing")
	}
}

func TestVariablesAreCheckedWithoutPrintingTheirValues(t *testing.T) {
	for entry, want := range map[string]string{
		"P2P_SOKCET=secret":       "did you mean ESPRESSO_OPERATOR_P2P_SOCKET?",
		"SOCKET=secret":           "did you mean ESPRESSO_OPERATOR_P2P_SOCKET?",
		"p2p_socket=secret":       "did you mean ESPRESSO_OPERATOR_P2P_SOCKET?",
		"COUNT=https://a/secret":  "expected a whole number",
		"COUNT=null":              "expected a whole number",
		"COUNT=0100":              "ambiguous",
		"COUNT=0":                 "count: must be positive (ESPRESSO_OPERATOR_COUNT)",
		"URLS=secret,":            "empty entry",
		"URLS=[*secret]":          "expected YAML",
		"URLS=http://secret/${A}": "not expanded",
		"NAMES=1=secret":          "expected YAML",
		"GRANTS=[{rte: 1}]":       "unknown key",
		`DIR="secret"`:            "remove the quotes",
		`URLS="secret,b"`:         "remove the quotes",
		"DIR=~/secret":            "~ is not expanded",
	} {
		t.Run("", func(t *testing.T) {
			name, _, _ := strings.Cut(entry, "=")
			_, err := loadService(t, NoFile, entry)
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") ||
				!strings.Contains(err.Error(), "ESPRESSO_OPERATOR_"+name) {
				t.Errorf("%s: got %v, want %q", entry, err, want)
			}
		})
	}
}

// Scripts had such variables before services read any, and must keep working.
func TestVariablesThatResembleNoSettingAreIgnored(t *testing.T) {
	if _, err := loadService(t, NoFile, "COUNT=1", "IMAGE=espresso:0.4.0"); err != nil {
		t.Fatal(err)
	}
}

func TestUnknownVariablesOnlyCauseAWarningIfThereIsAFile(t *testing.T) {
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	warned.Clear()
	defer stdlog.SetOutput(stdlog.Writer())
	stdlog.SetOutput(log)
	t.Setenv("ESPRESSO_OPERATOR_ADDRESS", "secret")
	var s struct {
		Account, Signer struct {
			Address string `yaml:"address"`
		}
	}
	for range 2 {
		if err := Load(writeFile(t, dir, "a.yaml", ""), "operator.yaml", &s, func() error { return nil }); err != nil {
			t.Fatal(err)
		}
	}
	const want = "warning: environment variable ESPRESSO_OPERATOR_ADDRESS is not a setting, and is ignored; did you " +
		"mean ESPRESSO_OPERATOR_ACCOUNT_ADDRESS or ESPRESSO_OPERATOR_SIGNER_ADDRESS?\n"
	if got, _ := os.ReadFile(log.Name()); string(got) != want {
		t.Errorf("got %q", got)
	}
}

func TestVariablesOfKubernetesServicesAreIgnored(t *testing.T) {
	for _, suffix := range []string{"", "P2P_"} {
		for name, value := range map[string]string{
			"SERVICE_HOST": "10.0.0.1", "SERVICE_PORT": "9470", "SERVICE_PORT_P2P": "9470",
			"PORT": "tcp://10.0.0.1:9470", "PORT_9470_TCP": "tcp://10.0.0.1:9470", "PORT_9470_TCP_PROTO": "tcp",
			"PORT_9470_TCP_PORT": "9470", "PORT_9470_UDP_ADDR": "10.0.0.1",
		} {
			t.Setenv("ESPRESSO_OPERATOR_"+suffix+name, value)
		}
	}
	if _, err := loadService(t, NoFile); err != nil || HasVariables("operator.yaml") {
		t.Fatal("a variable of Kubernetes counts as a setting:", err)
	}
}

func TestUnsetVariablesOnlyRemovesSettingsOfServices(t *testing.T) {
	for _, name := range []string{"ESPRESSO_ROLLUP_GENESIS", "ESPRESSO_PRECONFER_POLL", "ESPRESSO_LOG_FORMAT"} {
		t.Setenv(name, "x")
	}
	err := UnsetVariables("preconfer")
	if err != nil || HasVariables("rollup.yaml") || !HasVariables("preconfer.yaml") ||
		os.Getenv("ESPRESSO_LOG_FORMAT") == "" {
		t.Fatal("the wrong variables remain:", err)
	}
}

package parse

import (
	"os"
	"os/user"
	"strings"
	"testing"
	"time"
)

func TestAddressRejectsAWrongChecksum(t *testing.T) {
	const meant = "0x2Ae2247310E3d06aAa4a46c9D4Ed9582a890dfC1"
	for _, text := range []string{meant, meant[2:], " " + meant, strings.ToLower(meant), strings.ToUpper(meant)} {
		if got, err := Address(text); err != nil || got.Hex() != meant {
			t.Errorf("%q: %s, %v", text, got, err)
		}
	}
	for _, text := range []string{meant[:41] + "7", meant[2:41] + "7", strings.Replace(meant, "A", "a", 1)} {
		if _, err := Address(text); err == nil || !strings.Contains(err.Error(), "checksum") {
			t.Errorf("%q: %v", text, err)
		}
	}
	if _, err := Address(strings.Repeat("5e", 32)); err == nil || strings.Contains(err.Error(), "5e5e") {
		t.Errorf("a private key: %v", err)
	}
}

func TestIntegerNeverReadsOctal(t *testing.T) {
	for text, want := range map[string]int64{
		"0": 0, "00": 0, "007": 7, "100": 100, "0x100": 256, "1_000": 1000, "-3": -3,
	} {
		if got, err := Integer(text); err != nil || got.Int64() != want {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"0100", "010", "08", "0_10", "+0010", "-010", "", "1.5", "1,000"} {
		if got, err := Integer(text); err == nil {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}

func TestDurationAcceptsDays(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"7d": 168 * time.Hour, "1d12h": 36 * time.Hour, "0.1d": 144 * time.Minute, "90s": 90 * time.Second, "0": 0,
	} {
		if got, err := Duration(text); err != nil || got != want {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"7", "d", "1d5", "1d0", "1d-1h", "1h1d", "1M", "7days", "999999d", ""} {
		if got, err := Duration(text); err == nil {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}

func TestPathExpandsTheHomeDirectory(t *testing.T) {
	t.Setenv("HOME", "/home/a")
	t.Chdir(t.TempDir())
	if err := os.MkdirAll("~/vault", 0o700); err != nil {
		t.Fatal(err)
	}
	cases := map[string]string{"~/x": "/home/a/x", "a/~/x": "a/~/x", "~$x": "~$x", "-": "-", "~/vault": "~/vault"}
	if root, err := user.Lookup("root"); err == nil {
		cases["~root/x"] = root.HomeDir + "/x"
	}
	for text, want := range cases {
		if got, err := Path(text); err != nil || got != want {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}

func TestSocketRejectsMistypedHosts(t *testing.T) {
	for _, text := range []string{
		"192.0.2.1:9470", ":0", "[::1]:1", "[fe80::1%eth0]:1", "a-1.example.org.:1", "my_service:1", "3com.net:1",
		"/ip4/192.0.2.1/tcp/1", "/dns4/example.org/tcp/1",
	} {
		if err := Socket(text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	for _, text := range []string{
		"300.0.0.1:9470", "127.0.0:9470", "192.168.001.1:1", "1.2.3.4.5:1", "/dns/127.0.0/tcp/1", "a..b:1", "a b:1",
		"1,2.3.4:1", "example.org", "example.org:65536", "http://example.org:1", "::1:9470",
	} {
		if Socket(text) == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

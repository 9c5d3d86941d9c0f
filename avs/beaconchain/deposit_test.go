package beaconchain_test

import (
	"encoding/json"
	"math/big"
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

func depositFile(t *testing.T) string {
	t.Helper()
	raw, err := os.ReadFile("testdata/deposit_data.json")
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

func TestParseDepositsAcceptsCommonVariants(t *testing.T) {
	file := depositFile(t)
	one := strings.Trim(strings.TrimSpace(file), "[]")
	for name, text := range map[string]string{
		"as written": file, "with a byte-order mark": "\ufeff" + file,
		"with Windows' line ends": "\r\n" + file + "\r\n",
		"one deposit alone":       one, "with 0x": strings.ReplaceAll(file, `": "b96b`, `": "0xB96B`),
	} {
		got, err := beaconchain.ParseDeposits([]byte(text))
		if err != nil || len(got) != 1 || got[0].Gwei != 32e9 || got[0].Fork != [4]byte{0x10, 0, 9, 0x10} {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

// The deposit contract accepts any signature, and the ETH is lost if it is invalid.
func TestParseDepositsRejectsInvalidDeposits(t *testing.T) {
	change := func(what func(map[string]any)) string {
		var list []map[string]any
		if err := json.Unmarshal([]byte(depositFile(t)), &list); err != nil {
			t.Fatal(err)
		}
		what(list[0])
		raw, err := json.Marshal(list)
		if err != nil {
			t.Fatal(err)
		}
		return string(raw)
	}
	for want, text := range map[string]string{
		"not a deposit_data file": "hello",
		"no deposit in it":        "[]",
		"signature does not":      change(func(d map[string]any) { d["fork_version"] = "00000000" }),
		"roots do not match":      change(func(d map[string]any) { d["amount"] = 31000000000 }),
		"96 hexadecimal":          change(func(d map[string]any) { d["pubkey"] = "b96b" }),
	} {
		if _, err := beaconchain.ParseDeposits([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		}
	}
}

func TestWriteDepositsRoundTrips(t *testing.T) {
	d, err := beaconchain.SignDeposit(big.NewInt(1234), beaconchain.Credentials(2, [20]byte{1}), 64e9, [4]byte{1})
	if err != nil {
		t.Fatal(err)
	}
	entry := beaconchain.DepositEntry{Deposit: *d, Fork: [4]byte{1}, Network: "devnet"}
	raw, err := beaconchain.WriteDeposits(entry)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := beaconchain.ParseDeposits(raw); err != nil || len(got) != 1 || got[0] != entry {
		t.Errorf("%+v, %v", got, err)
	}
}

// indentedDepositFile returns a deposit file that has the public key in line 3 and the amount in line 5.
func indentedDepositFile(t *testing.T) string {
	t.Helper()
	entries, err := beaconchain.ParseDeposits([]byte(depositFile(t)))
	if err != nil {
		t.Fatal(err)
	}
	raw, err := beaconchain.WriteDeposits(entries...)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

func TestParseDepositsAcceptsUTF16AndAQuotedAmount(t *testing.T) {
	file := strings.Replace(indentedDepositFile(t), "32000000000", `"32000000000"`, 1)
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		raw, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().Bytes([]byte(file))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := beaconchain.ParseDeposits(raw); err != nil || got[0].Gwei != 32e9 {
			t.Errorf("%+v, %v", got, err)
		}
	}
}

func TestParseDepositsErrorsNameTheLine(t *testing.T) {
	for _, c := range []struct{ old, replacement, want string }{
		{"32000000000,", "32000000000", "line 6"},
		{"32000000000", "32.5", "line 5: [0].amount"},
		{"32000000000", `"32 ETH"`, "line 5: [0].amount"},
		{`"amount"`, `"value"`, `line 2: [0]: "amount" is missing`},
		{`"pubkey": "b9`, `"pubkey": "`, "line 3: [0].pubkey: expected 96"},
		{`"pubkey"`, `"crypto": {}, "pubkey"`, "validator keystore"},
	} {
		_, err := beaconchain.ParseDeposits([]byte(strings.Replace(indentedDepositFile(t), c.old, c.replacement, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.replacement, err, c.want)
		}
	}
}

package released

import "testing"

// Scenario names the files that record-scenario.sh recorded with one release. README.md describes their contents.
type Scenario string

// These are the scenarios of version 0.3.0.
const (
	Signer    Scenario = "0.3.0-signer"
	Fork      Scenario = "0.3.0-fork"
	Storage   Scenario = "0.3.0-storage"
	Encrypted Scenario = "0.3.0-encrypted"
	Market    Scenario = "0.3.0-market"
)

// Unpack is like Devnet.Unpack.
func (s Scenario) Unpack(t testing.TB, part string) string {
	t.Helper()
	return Devnet{Release: string(s)}.Unpack(t, part)
}

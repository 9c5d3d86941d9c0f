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

// These are the scenarios of version 0.4.0.
const (
	Signer040    Scenario = "0.4.0-signer"
	Fork040      Scenario = "0.4.0-fork"
	Storage040   Scenario = "0.4.0-storage"
	Encrypted040 Scenario = "0.4.0-encrypted"
	Market040    Scenario = "0.4.0-market"
	Blobs040     Scenario = "0.4.0-blobs"
	Rare040      Scenario = "0.4.0-rare"
)

// These are the scenarios of version 0.5.0.
const (
	Signer050    Scenario = "0.5.0-signer"
	Fork050      Scenario = "0.5.0-fork"
	Storage050   Scenario = "0.5.0-storage"
	Encrypted050 Scenario = "0.5.0-encrypted"
	Market050    Scenario = "0.5.0-market"
	Blobs050     Scenario = "0.5.0-blobs"
	Rare050      Scenario = "0.5.0-rare"
	Hubs050      Scenario = "0.5.0-hubs"
	Incident050  Scenario = "0.5.0-incident"
	Scan050      Scenario = "0.5.0-scan"
)

// Unpack is like Devnet.Unpack.
func (s Scenario) Unpack(t testing.TB, part string) string {
	t.Helper()
	return Devnet{Release: string(s)}.Unpack(t, part)
}

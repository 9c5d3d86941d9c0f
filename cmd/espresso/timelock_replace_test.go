package main

import (
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// The network starts with the light client of earlier releases, because only then does --strict-checkpoints matter.
func TestTimelockReplacesTheLightClientAtAnAnchor(t *testing.T) {
	s, w, on := newTimelockShellWith(t, avstest.Options{PlainCheckpoints: true})
	by := on + " --ecdsa-password-file @password --ecdsa-keystore @proposer.json"
	deploy, nonce := "timelock deploy-replacement --contract light-client"+by, w.Nonce(t, 0)
	s.refused("timelock deploy-replacement --contract bridge"+by, "choose one of light-client, slasher")
	s.refused("timelock deploy-replacement --contract slasher --strict-checkpoints"+by, "requires --contract light")
	s.prints(deploy+" --strict-checkpoints", "create StrictLightClient")
	s.prints(deploy, "create LightClient", "create EquivocationSlasher", "Nothing was sent")
	r := decode[replacementResult](t, s.must(deploy+" --broadcast --json"))
	s.prints(deploy+" --broadcast", "--light-client "+r.LightClient.Hex(), "Nothing to do")
	if sent := w.Nonce(t, 0) - nonce; sent != 3 {
		t.Fatalf("the account sent %d transactions, want 3", sent)
	}

	hash := `"` + w.Start.Block.Hash().String() + `"`
	table := `{"commitment": ` + hash + `, "l1_block": 5}`
	s.write("anchor.json", `{"height": 7, "block_hash": `+hash+`, "table": `+table+`, "next_table": `+table+`}`)
	s.write("misspelled.json", `{"height": 7, "blockhash": `+hash+`, "table": `+table+`, "next_table": `+table+`}`)
	change := " --light-client " + r.LightClient.Hex() + " --upgrade " + r.Implementation.Hex() + " --slasher " +
		r.Slasher.Hex()
	for flags, want := range map[string]string{
		change:                    "--min-total is required",
		change + " --min-total 0": "not a positive amount",
		" --anchor @anchor.json":  "--anchor requires --light-client",
		change + " --min-total 1 --anchor @misspelled.json": "a field is missing",
	} {
		s.refused("timelock propose"+flags+by, want)
	}
	change += " --min-total 1 --anchor @anchor.json --broadcast"
	reader := func() string { return strings.Fields(s.must("deploy reader --broadcast" + by))[1] }
	before := reader()
	s.prints("timelock propose"+change+by, "waiting until", "takeOverAt(", "anchor: {height: 7, blockHash: 0x")
	w.Mine(t, 30)
	s.prints("timelock execute"+change+by, ": done")
	s.prints("timelock execute"+change+by, "Nothing to do")
	current, err := w.Deployment.CurrentLightClient(&bind.CallOpts{Context: t.Context()}, w.L1.Client())
	if err != nil || current != r.LightClient {
		t.Fatalf("the network uses the light client %s, want %s: %v", current, r.LightClient, err)
	}
	s.prints("timelock deploy-implementation"+by, r.Implementation.Hex(), "Nothing to do")
	after := reader()
	s.prints("timelock contracts --address "+before+","+after+on, current.Hex()+"  current",
		before+"  stranded", "NamespaceReader      "+after+"  current", "upgrading.md")
	s.refused("timelock contracts --address "+after+" --address "+w.Deployment.Timelock.Hex()+on, "check the address")
}

// A stranger's deposit of 1 wei in the old escrow must not keep a builder out of the new one.
func TestBuilderMovesToAReplacedEscrow(t *testing.T) {
	s, w, on := newTimelockShell(t)
	by := func(name string) string {
		return on + " --broadcast --ecdsa-password-file @password --ecdsa-keystore @" + name + ".json"
	}
	const force = "market deposit --amount 2 --despite-old-balance"
	builder := " --builder " + w.L1.Account(0).Address.Hex()
	s.refused(force+by("proposer"), "first escrow")
	s.must("market deposit --amount 0.000000000000000001" + builder + by("anyone"))

	next := *w.Deployment
	next.Escrow = decode[replacementResult](t,
		s.must("timelock deploy-replacement --contract escrow --json"+by("anyone"))).Escrow
	on = " --rpc " + w.L1.HTTP() + " --deployment @next.json"
	if err := next.Save(s.path("next.json")); err != nil {
		t.Fatal(err)
	}
	s.refused("market deposit --amount 2"+by("proposer"), "--despite-old-balance")
	s.refused(force+builder+by("anyone"), "builder's own account")
	s.must(force + by("proposer"))
	s.prints("market show --account "+w.L1.Account(0).Address.Hex()+on, "deposit  2 ETH")
}

package rollup

import (
	"encoding/json"
	"math/big"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/rollup/derive"
)

func testParams() GenesisParams {
	return GenesisParams{ChainID: 77, StartHeight: 9, Timestamp: 1000,
		Balances: map[common.Address]*big.Int{{1}: big.NewInt(3)},
		Terms: Terms{Namespace: 5, Contract: common.Address{2}, L1Chain: 1,
			Rules: derive.Rules{Silence: 8, FeeRecipient: common.Address{0xfe}}}}
}

// newTestGenesis returns a version 1 genesis.
func newTestGenesis(t *testing.T) *Genesis {
	t.Helper()
	p := testParams()
	p.Terms.FeeRecipient = common.Address{}
	g, err := NewGenesis(p.ChainID, p.Terms, derive.Cursor{Height: p.StartHeight}, p.Timestamp, p.Balances)
	ok(t, err)
	return g
}

func newTestGenesisV2(t *testing.T) *Genesis {
	t.Helper()
	g, err := BuildGenesis(testParams())
	ok(t, err)
	return g
}

func genesisText(t *testing.T, g *Genesis) string {
	t.Helper()
	raw, err := json.Marshal(g)
	ok(t, err)
	return string(raw)
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one that contains %q", err, text)
	}
}

func TestParseGenesisReadsWhatWasWritten(t *testing.T) {
	for _, want := range []*Genesis{newTestGenesis(t), newTestGenesisV2(t)} {
		got, err := ParseGenesis([]byte(genesisText(t, want)))
		ok(t, err)
		if !reflect.DeepEqual(got.Terms, want.Terms) ||
			got.Ethereum.ToBlock().Hash() != want.Ethereum.ToBlock().Hash() {
			t.Errorf("%+v became %+v", want, got)
		}
	}
}

// Release 0.2.0 rejects a file without the key "espresso", and ignores all keys that it does not know.
func TestGenesisVersion2LacksTheKeyThatOlderNodesNeed(t *testing.T) {
	if strings.Contains(genesisText(t, newTestGenesisV2(t)), `"espresso"`) {
		t.Error(`the file has the key "espresso"`)
	}
}

// Every existing version 2 genesis would be rejected if this hash changed.
func TestBuildGenesisKeepsTheEncodingOfItsParameters(t *testing.T) {
	p := testParams()
	p.Terms.Deadline, p.Terms.Submitters, p.Terms.Partners = 60, []common.Address{{1}}, testPartners[:1]
	g, err := BuildGenesis(p)
	ok(t, err)
	const want = "0xcac5b736190143494010e1b9f78b24ececb98a7369895c0cc85d4a14593c277d"
	if got := g.Ethereum.Mixhash.Hex(); got != want {
		t.Errorf("mixHash is %s, want %s", got, want)
	}
}

func TestParseGenesisRejectsInvalidFiles(t *testing.T) {
	type edit struct{ old, new, want string }
	shared := []edit{
		{`"namespace"`, `"name_space"`, "name_space: unknown key"},
		{`"namespace":5`, `"namespace":5,"submiters":[]`, "submiters: unknown key"},
		{`"namespace":5`, `"namespace":null`, `"namespace" is missing`},
		{`"deadline":0,`, ``, `"deadline" is missing`},
		{`"espresso`, `"expresso`, "neither"},
		{`"extraData":"0x00000000000000090`, `"extraData":"0x0`, "expected 32 bytes, found 24"},
		{`"osakaTime":0`, `"osakaTime":null`, "osakaTime"},
		{`"l1_chain":1`, `"l1_chain":5`, "l1_chain and partners require"},
		{`"chainId":77`, `"chainId":1`, "chainId and l1_chain are both 1"},
		{`"4500000000000000000000000000000000000001":{"code":"0x`,
			`"4500000000000000000000000000000000000001":{"code":"0x00`, "wrong code"},
		{`"storage":{`, `"storage":{"0x07":"0x01",`, "storage slot"},
		{`"000f3df6`, `"111f3df6`, "system contract"},
	}
	for text, edits := range map[string][]edit{
		genesisText(t, newTestGenesis(t)): {
			{`"namespace":5`, `"namespace":5,"version":2`, "version: unknown key"},
			{`"espresso":{`, `"espresso":{},"x":{`, `"silence" is missing`},
		},
		genesisText(t, newTestGenesisV2(t)): {
			{`"version":2`, `"version":5,"new":1`, "newer release"},
			{`"version":2`, `"version":3`, "mixHash"},
			{`"namespace":5`, `"namespace":6`, "mixHash"},
			{`"submitters":[],`, ``, `"submitters" is missing`},
			{`"timestamp"`, `"timestamq"`, "timestamq: unknown key"},
			{`"chainId"`, `"bpo1Tiem":0,"chainId"`, "bpo1Tiem: unknown key"},
			{`"alloc"`, `"espresso":{},"alloc"`, "older nodes"},
		},
	} {
		for _, e := range append(edits, shared...) {
			_, err := ParseGenesis([]byte(strings.Replace(text, e.old, e.new, 1)))
			wantError(t, err, e.want)
		}
	}
}

func TestBuildGenesisRejectsInvalidParameters(t *testing.T) {
	for want, change := range map[string]func(*GenesisParams){
		"fee_recipient":   func(p *GenesisParams) { p.Terms.FeeRecipient = common.Address{} },
		"both 1":          func(p *GenesisParams) { p.ChainID = 1 },
		"gasLimit":        func(p *GenesisParams) { p.GasLimit = 21_000 },
		"system contract": func(p *GenesisParams) { p.Balances[OutboxAddress] = common.Big1 },
		"[0].chain_id":    func(p *GenesisParams) { p.Terms.Partners = []Partner{{1, common.Address{3}, "a"}} },
		"[0].contract":    func(p *GenesisParams) { p.Terms.Partners = []Partner{{9, common.Address{2}, "a"}} },
	} {
		p := testParams()
		change(&p)
		_, err := BuildGenesis(p)
		wantError(t, err, want)
	}
}

func TestLoadGenesisRejectsInconsistentPartners(t *testing.T) {
	for want, change := range map[string]func(*GenesisParams){
		"":                   func(*GenesisParams) {},
		"this genesis lists": func(p *GenesisParams) { p.Terms.Contract = common.Address{9} },
		"one another":        func(p *GenesisParams) { p.Terms.Partners = nil },
		"same contracts":     func(p *GenesisParams) { p.Terms.Partners[0].Contract = common.Address{9} },
		"timestamp":          func(p *GenesisParams) { p.Timestamp = 5 },
		"silence":            func(p *GenesisParams) { p.Terms.Silence = 5 },
		"namespace":          func(p *GenesisParams) { p.Terms.Namespace-- },
	} {
		dir := t.TempDir()
		for i, own := range testPartners {
			p := testParams()
			p.ChainID, p.Terms.Contract, p.Terms.Partners = own.ChainID, own.Contract, []Partner{testPartners[1-i]}
			if i == 1 {
				p.Terms.Namespace++
				change(&p)
			}
			g, err := BuildGenesis(p)
			ok(t, err)
			ok(t, os.WriteFile(filepath.Join(dir, own.Genesis), []byte(genesisText(t, g)), 0o600))
		}
		g, err := LoadGenesis(filepath.Join(dir, testPartners[0].Genesis))
		if want != "" {
			wantError(t, err, want)
		} else if err != nil || len(g.Partners) != 1 {
			t.Errorf("consistent partners: %v", err)
		}
	}
}

func TestOpenRejectsChangedParameters(t *testing.T) {
	dir := t.TempDir()
	open := func(change func(*Genesis)) error {
		g := newTestGenesis(t)
		change(g)
		n, err := Open(Config{DataDir: dir, Listen: "127.0.0.1:0"}, g, Sources{Log: zerolog.Nop()})
		if err != nil {
			return err
		}
		return n.close()
	}
	ok(t, open(func(*Genesis) {}))
	for want, change := range map[string]func(*Genesis){
		`namespace was "5" and is now "0"`: func(g *Genesis) { g.Terms.Namespace = 0 },
		"deadline was":                     func(g *Genesis) { g.Terms.Deadline = 1 },
		"submitters was":                   func(g *Genesis) { g.Terms.Submitters = []common.Address{{1}} },
		"chainId was":                      func(g *Genesis) { g.Ethereum.Config.ChainID = big.NewInt(78) },
		"partner 77: silence was":          func(g *Genesis) { g.Partners = []*Genesis{newTestGenesis(t)} },
	} {
		wantError(t, open(change), want)
	}
	ok(t, open(func(*Genesis) {}))
}

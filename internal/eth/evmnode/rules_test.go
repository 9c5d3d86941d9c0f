package evmnode

import (
	"encoding/json"
	"testing"
)

// Existing devnets and rollup genesis files have exactly this configuration.
func TestOsakaRulesDoNotChange(t *testing.T) {
	const want = `{"chainId":7,"homesteadBlock":0,"eip150Block":0,"eip155Block":0,"eip158Block":0,"byzantiumBlock":0,` +
		`"constantinopleBlock":0,"petersburgBlock":0,"istanbulBlock":0,"muirGlacierBlock":0,"berlinBlock":0,` +
		`"londonBlock":0,"arrowGlacierBlock":0,"grayGlacierBlock":0,"shanghaiTime":0,"cancunTime":0,"pragueTime":0,` +
		`"osakaTime":0,"terminalTotalDifficulty":0,` +
		`"depositContractAddress":"0x0000000000000000000000000000000000000000","blobSchedule":{` +
		`"cancun":{"target":3,"max":6,"baseFeeUpdateFraction":3338477},` +
		`"prague":{"target":6,"max":9,"baseFeeUpdateFraction":5007716}}}`
	rules := OsakaRules(7)
	if got, err := json.Marshal(rules); err != nil || string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
	if !rules.IsEIP170(rules.EIP158Block, 0) {
		t.Error("the contract size limit is not active")
	}
}

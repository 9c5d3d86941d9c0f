package doctor

import (
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

func TestReportStatusExplainsLeavingStake(t *testing.T) {
	for _, tc := range []struct {
		status enroll.Status
		grade  Grade
		text   string
	}{
		{enroll.Status{SlashableGwei: 32e9}, Warning, "32 ETH can still be slashed"},
		{enroll.Status{}, Warning, "is not in the operator set"},
		{enroll.Status{Member: true, SlashableGwei: 32e9}, Fault, "being deallocated"},
		{enroll.Status{Member: true, SlashableGwei: 32e9, WeightGwei: 16e9}, OK, "16 ETH"},
	} {
		c := &checker{}
		c.reportStatus("registration", &tc.status)
		if f := c.report.Findings[0]; f.Grade != tc.grade || !strings.Contains(f.String(), tc.text) {
			t.Errorf("got %s, want %s with %q", f, tc.grade, tc.text)
		}
	}
}

func TestReportReplacedKeyComparesKeys(t *testing.T) {
	members := epochstest.NewGenesis(t, 2).Tables[0].Members()
	c := &checker{members: members, key: members[0].Key}
	if c.reportReplacedKey("registration", common.Address(members[0].Operator)) {
		t.Error("the registered key was reported as replaced")
	}
	if !c.reportReplacedKey("registration", common.Address(members[1].Operator)) ||
		c.report.Findings[0].Grade != Fault {
		t.Errorf("a replaced key gives %v", c.report.Findings)
	}
}

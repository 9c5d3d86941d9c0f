package doctor

import (
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/eth/position"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

func TestReportStatusExplainsLeavingAndSlashedStake(t *testing.T) {
	staked := []*position.Strategy{{Unit: position.Ether, Slashable: position.Amount{Int: big.NewInt(2e18)}}}
	for _, tc := range []struct {
		status  enroll.Status
		slashes []position.Slash
		grade   Grade
		text    string
	}{
		{enroll.Status{SlashableGwei: 2e9}, nil, Warning, "2 ETH can still be slashed"},
		{enroll.Status{}, nil, Warning, "is not in the operator set"},
		{enroll.Status{Member: true}, nil, Fault, "being deallocated"},
		{enroll.Status{Member: true, WeightGwei: 16e9}, nil, OK, "16 ETH"},
		{enroll.Status{Member: true, WeightGwei: 16e9}, []position.Slash{{Block: 7}}, Fault, "rotate-key"},
	} {
		c := &checker{}
		tc.status.Position = &position.Position{Strategies: staked, Slashes: tc.slashes}
		tc.status.Position.Sets[0].Member = tc.status.Member
		c.reportStatus("registration", &tc.status)
		f := c.report.Findings[len(c.report.Findings)-1]
		if f.Grade != tc.grade || !strings.Contains(f.String(), tc.text) {
			t.Errorf("got %s, want %s with %q", f, tc.grade, tc.text)
		}
	}
}

func TestReportStatusOmitsTheSlashIfTheStopWasReported(t *testing.T) {
	c := &checker{stopped: true}
	c.reportStatus("registration", &enroll.Status{Member: true, WeightGwei: 16e9,
		Position: &position.Position{Slashes: []position.Slash{{Block: 7}}}})
	if len(c.report.Findings) != 1 || c.report.Findings[0].Grade != OK {
		t.Errorf("got %v", c.report.Findings)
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

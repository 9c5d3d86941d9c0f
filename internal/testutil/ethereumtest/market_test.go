package ethereumtest

import (
	"encoding/json"
	"time"

	"github.com/espresso-avs/espresso/avs/marketplace"
)

// market returns a command of the marketplace guide, whose variable "on" includes --broadcast.
func (s *scenario) market(name string) command {
	return s.marketGuide.next("marketplace "+name) + " --broadcast"
}

// offerRounds makes the admin both a seller and a buyer, and the newcomer the agent of the staker's validators.
func (s *scenario) offerRounds() {
	s.admin.run(commandf(`espresso marketplace group --seller %s --bond 10 "${on[@]}" --broadcast`, s.admin.Address))
	s.admin.run(s.market("join"))
	bond := s.market("bond")
	s.admin.run(bond)
	s.newcomer.run(bond)
	s.staker.run(s.market("appoint").with("--agent", s.newcomer.Address.Hex()))
}

// takeRound proves to the contract that one of the staker's validators is about to propose.
func (s *scenario) takeRound() {
	ctx := s.t.Context()
	contract, err := marketplace.Open(ctx, s.l1.client, chainID, s.deployment.Marketplace)
	must(s.t, err)
	// Bidding and taking have deadlines, so the commands get as much time as on Ethereum.
	s.l1.setInterval(12 * time.Second)
	defer s.l1.setInterval(idleInterval)
	periodBegins := func() bool { return s.l1.slot%uint64(contract.Period) == 0 }
	s.l1.skipUntil("a new period", periodBegins)
	s.admin.run(s.market("bid"))
	s.l1.skipUntil("the period of the bid", periodBegins)
	s.admin.run(`espresso marketplace settle --group 1 "${on[@]}" --broadcast`)

	take := s.market("take").with("--seller", s.admin.Address.Hex()).with("--beacon", "$beacon")
	var taken struct{ Round uint64 }
	must(s.t, json.Unmarshal([]byte(s.newcomer.run(take+" --json")), &taken))
	holding, err := contract.Holding(ctx, nil, s.admin.Address, taken.Round)
	must(s.t, err)
	taking, err := contract.Taking(ctx, nil, holding.Right, taken.Round)
	must(s.t, err)
	if taking.Preconfer != s.newcomer.Address {
		s.t.Errorf("round %d was taken by %s, want the agent %s", taken.Round, taking.Preconfer, s.newcomer.Address)
	}
}

package doctor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// timingPeers is the number of operators whose settings are compared.
const timingPeers = 16

// NetworkTiming queries the largest operators with a socket, other than self, for their consensus settings. It returns
// the values that more than half of their stake reports. A field is zero if there is no such value.
func NetworkTiming(ctx context.Context, domain types.Domain, members []committee.Member, sockets []string,
	self types.Address) (p2p.Timing, error) {
	visitor, err := p2p.NewVisitor(nil, domain, members, time.Now)
	if err != nil {
		return p2p.Timing{}, err
	}
	defer func() { _ = visitor.Close() }() // It has no state to lose.
	var largest []int
	for i, m := range members {
		if m.Operator != self && sockets[i] != "" {
			largest = append(largest, i)
		}
	}
	slices.SortFunc(largest, func(a, b int) int { return cmp.Compare(members[b].Weight, members[a].Weight) })
	n := min(timingPeers, len(largest))
	weights, timeouts, delays := make([]types.Weight, n), make([]time.Duration, n), make([]time.Duration, n)
	var all sync.WaitGroup
	for k, i := range largest[:n] {
		weights[k] = members[i].Weight
		all.Go(func() {
			if t, err := visitor.Timing(ctx, p2p.Peer{Operator: members[i].Operator, Socket: sockets[i]}); err == nil {
				timeouts[k], delays[k] = t.ViewTimeout, t.L1Delay
			}
		})
	}
	all.Wait()
	return p2p.Timing{ViewTimeout: majority(timeouts, weights), L1Delay: majority(delays, weights)}, ctx.Err()
}

// majority returns the value that has more than half of the total weight, or zero.
func majority(values []time.Duration, weights []types.Weight) time.Duration {
	var total types.Weight
	support := map[time.Duration]types.Weight{}
	for i, value := range values {
		total += weights[i]
		support[value] += weights[i]
	}
	for value, weight := range support {
		if weight > total/2 {
			return value
		}
	}
	return 0
}

// checkTiming compares the view timeout with that of the other operators.
func (c *checker) checkTiming(ctx context.Context) {
	const check = "view timeout"
	if c.peersRemedy != "" && len(c.ahead) == 0 {
		c.unknown(check, "no operator is reachable to compare it with")
		return
	}
	self := types.Address(common.HexToAddress(c.report.Operator))
	network, err := NetworkTiming(ctx, c.deployment.Domain(), c.members, c.sockets, self)
	switch own := c.cfg.Consensus.ViewTimeout; {
	case err != nil:
		c.unknown(check, err.Error())
	case network.ViewTimeout == 0:
		c.unknown(check, fmt.Sprintf("too few operators report theirs; confirm %s with the network's admin", own))
	case network.ViewTimeout != own:
		c.record(check, Warning, fmt.Sprintf("%s, but the other operators use %s", own, network.ViewTimeout),
			fmt.Sprintf("set consensus.view_timeout to %s", network.ViewTimeout))
	default:
		c.ok(check, fmt.Sprintf("%s, as on the other operators", own))
	}
}

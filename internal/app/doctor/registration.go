package doctor

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/eth/position"
	"github.com/espresso-avs/espresso/internal/eth/position/nextsteps"
	"github.com/espresso-avs/espresso/operator"
)

// checkRegistration looks up the operator that registered the key, and checks its membership and stake.
func (c *checker) checkRegistration(ctx context.Context) {
	const check = "registration"
	if c.ethereum == nil {
		c.unknown(check, "no working Ethereum endpoint to read the registration from")
		return
	}
	var err error
	if c.members, c.sockets, err = operator.NewEthereum(c.l1, c.deployment).Table(ctx, c.final); err != nil {
		c.unknown("operators", err.Error())
	}
	owner, err := c.owner(ctx)
	if err != nil {
		c.unknown(check, err.Error())
		return
	}
	if owner == (common.Address{}) {
		c.record(check, Warning, "this key is not registered yet",
			"`espresso operator status` lists the steps, up to `espresso operator register`")
		return
	}
	c.report.Operator = owner.Hex()
	op, err := enroll.New(c.ethereum, enroll.Config{Deployment: c.deployment, Wallet: enroll.Wallet{Address: owner}})
	if err == nil {
		c.status, err = op.Status(ctx)
	}
	if err != nil {
		c.unknown(check, err.Error())
		return
	}
	if !c.reportReplacedKey(check, owner) {
		c.reportStatus(check, c.status)
	}
}

// reportReplacedKey records a fault and returns true if the operator is registered with a different key.
func (c *checker) reportReplacedKey(check string, owner common.Address) bool {
	for _, m := range c.members {
		if c.key != nil && common.Address(m.Operator) == owner && !m.Key.Equal(c.key) {
			c.record(check, Fault, "operator "+owner.Hex()+" is registered with a different BLS key",
				"set key.keystore, key.password_file and key.vault to the key that `espresso operator rotate-key` "+
					"registered")
			return true
		}
	}
	return false
}

// owner returns the operator that registered the key, or the zero address if there is none.
func (c *checker) owner(ctx context.Context) (common.Address, error) {
	switch {
	case c.node != nil:
		return common.Address(c.node.Operator), nil
	case c.key == nil:
		return common.Address{}, errors.New("the key cannot be read")
	default:
		return enroll.OwnerOf(ctx, c.ethereum, c.deployment, c.key)
	}
}

func (c *checker) reportStatus(check string, s *enroll.Status) {
	p, weight := s.Position, position.FormatWeight(s.WeightGwei)
	switch {
	case !s.Member && s.SlashableGwei > 0:
		c.record(check, Warning, fmt.Sprintf("operator %s has left the operator set, but %s can still be slashed",
			s.Operator, p.SlashableText()), "keep the node running, the BLS key secret and the slashing protection "+
			"database unchanged; `espresso operator status` shows for how long")
	case !s.Member:
		c.record(check, Warning, "operator "+s.Operator+" has registered this key, but is not in the operator set",
			"`espresso operator status` lists the remaining steps")
	case s.WeightGwei < p.Required():
		c.record(check, Fault, fmt.Sprintf("operator %s has a stake weight of %s, but the AVS requires %s",
			s.Operator, weight, position.FormatWeight(p.Required())),
			"add stake as `espresso operator status` describes, or the operator can be ejected; stake that is being "+
				"deallocated or withdrawn has no weight, and neither has stake in a retired strategy")
	default:
		c.ok(check, fmt.Sprintf("operator %s is one of %d members, with a stake weight of %s", s.Operator, s.Members,
			weight))
	}
	if s.EjectionAfterBlock > 0 {
		c.record("ejection", Fault, fmt.Sprintf("anyone can eject this operator after L1 block %d (current block: %d)",
			s.EjectionAfterBlock, s.Block), "cancel the ejection with `espresso operator contest --broadcast`; if "+
			"the stake is below the minimum, increase it first")
	}
	block := nextsteps.OpenSlash(p, func(block uint64) bool { return SlashAcknowledged(&c.cfg, block) })
	if block > 0 && !c.stopped { // checkEvidence has reported a stop, which has the same remedy.
		c.record("slash", Fault, fmt.Sprintf("this AVS slashed the operator in L1 block %d", block),
			nextsteps.SlashAdvice)
	}
}

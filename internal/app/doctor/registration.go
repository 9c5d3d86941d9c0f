package doctor

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/operator"
)

// checkRegistration finds the key's operator on Ethereum, and how it stands there.
func (e *examination) checkRegistration(ctx context.Context) {
	const check = "registration"
	if e.ethereum == nil {
		e.unknown(check, "no endpoint says who is registered")
		return
	}
	var err error
	if e.members, e.sockets, err = operator.NewEthereum(e.l1, e.deployment).Table(ctx, e.final); err != nil {
		e.unknown("operators", err.Error())
	}
	owner, err := e.owner(ctx)
	if err != nil {
		e.unknown(check, err.Error())
		return
	}
	if owner == (common.Address{}) {
		e.judge(check, Warning, "nobody has registered this key yet",
			"`espresso operator register` shows every step that is missing, and what it costs")
		return
	}
	e.report.Operator = owner.Hex()
	op, err := enroll.New(e.ethereum, enroll.Config{Deployment: e.deployment, Wallet: enroll.Wallet{Address: owner}})
	if err == nil {
		e.standing, err = op.Status(ctx)
	}
	if err != nil {
		e.unknown(check, err.Error())
		return
	}
	e.judgeStanding(check, e.standing)
}

// owner is the operator whose key this is; zero: nobody has registered it.
func (e *examination) owner(ctx context.Context) (common.Address, error) {
	switch {
	case e.node != nil:
		return common.Address(e.node.Operator), nil
	case e.key == nil:
		return common.Address{}, errors.New("the key cannot be read")
	default:
		return enroll.OwnerOf(ctx, e.ethereum, e.deployment, e.key)
	}
}

func stake(gwei uint64) string { return enroll.FormatUnits(new(big.Int).SetUint64(gwei), 9) }

func (e *examination) judgeStanding(check string, s *enroll.Status) {
	switch {
	case !s.Member:
		e.judge(check, Warning, "operator "+s.Operator+" has this key and is not in the operator set",
			"`espresso operator register` joins, and says what it waits for")
	case s.WeightGwei < s.MinimumWeightGwei:
		e.judge(check, Fault, fmt.Sprintf("operator %s has %s at stake, and the AVS asks for %s", s.Operator,
			stake(s.WeightGwei), stake(s.MinimumWeightGwei)), "`espresso operator stake` brings more; "+
			"without it, it is left out")
	default:
		e.ok(check, fmt.Sprintf("operator %s is one of %d, with %s at stake", s.Operator, s.Members,
			stake(s.WeightGwei)))
	}
	if s.EjectionAfterBlock > 0 {
		e.judge("ejection", Fault, fmt.Sprintf("anybody may remove this operator after L1 block %d, now it is %d",
			s.EjectionAfterBlock, s.Block), "`espresso operator contest --broadcast` ends it; raise too small a "+
			"stake first")
	}
}

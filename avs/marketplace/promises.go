package marketplace

import (
	"context"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/market"
)

// Messages returns the constants that a reader of announcements and preconfirmations needs.
func (p *Params) Messages() *market.Marketplace {
	return &market.Marketplace{
		Domain:    p.Domain,
		Namespace: p.Namespace,
		Genesis:   p.Genesis,
		Round:     p.Round,
		Padded:    p.Padded,
	}
}

// LightClient returns the light client against which the contract checks proofs, which is the AVS's current one.
func (c *Contract) LightClient(ctx context.Context, at *big.Int) (common.Address, error) {
	light, err := c.caller.LightClient(callOpts(ctx, at))
	return light, failed("the address of the light client", err)
}

// AnswerGas returns the gas whose price a challenger must deposit, for a stake table with this many operators.
func (c *Contract) AnswerGas(ctx context.Context, operators int) (*big.Int, error) {
	gas, err := c.caller.AnswerGas(callOpts(ctx, nil), big.NewInt(int64(operators)))
	return gas, failed("the stake of a challenge", err)
}

// Contradict encodes the report of two preconfirmations that cannot be in one chain. b must not have the lower number.
func (c *Contract) Contradict(a, b *market.Preconfirmation) (poster.Call, error) {
	return c.call(nil, "contradict", signed(a), signed(b))
}

// RaiseChallenge encodes the claim that the preconfirmation with this number was not included in time. promised is that
// preconfirmation or a later one of the same round, and must have a cover.
func (c *Contract) RaiseChallenge(promised *market.Preconfirmation, number uint32,
	over bindings.PreconfirmationsRoundEnd, stake *big.Int) (poster.Call, error) {
	return c.call(stake, "challenge", signed(promised), number, over)
}

// Answer encodes the proof that a challenged preconfirmation was included in time.
func (c *Contract) Answer(d *bindings.PreconfirmationsDelivery) (poster.Call, error) {
	return c.call(nil, "answer", *d)
}

// Compensate encodes the payment of a broken preconfirmation's cover.
func (c *Contract) Compensate(p *market.Preconfirmation) (poster.Call, error) {
	return c.call(nil, "compensate", signed(p))
}

// Overridden encodes the report of an announcement that ignores an Ethereum proposer's purchase of the round.
func (c *Contract) Overridden(a *market.Announcement) (poster.Call, error) {
	return c.call(nil, "overridden", bindings.MarketplaceAnnouncement{
		Right:     a.Right,
		Round:     a.Round,
		Preconfer: common.Address(a.Preconfer),
		Endpoint:  a.Endpoint(),
	}, a.Signature[:])
}

func signed(p *market.Preconfirmation) bindings.PreconfirmationsSigned {
	return bindings.PreconfirmationsSigned{Signature: p.Signature[:], P: bindings.PreconfirmationsPreconfirmation{
		Round:     p.Round,
		Second:    p.Second,
		Number:    p.Number,
		Parent:    p.Parent,
		Payee:     common.Address(p.Payee),
		CoverGwei: p.CoverGwei,
		Body:      p.Body,
	}}
}

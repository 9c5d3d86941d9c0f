package devnet

import (
	"context"
	"crypto/ecdsa"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// cheaterCoverGwei is the cover of a Cheater's promises.
const cheaterCoverGwei = 50_000_000

// Cheater is a buyer that breaks its promises, which `espresso preconfer run` never does.
type Cheater struct {
	Contract  *marketplace.Contract
	Sequencer *client.Client
	Key       *ecdsa.PrivateKey
}

// Announced is the JSON output of `espresso devnet cheat announce`.
type Announced struct {
	Rounds [2]uint64 `json:"rounds"`
}

// Announce names the cheater as the preconfer of the first two rounds of a period that can still be announced, and
// waits if the period is not near yet. The announcements have no URL, so the rollups' nodes never see the cheater's
// promises and cannot submit them.
func (c *Cheater) Announce(ctx context.Context, seller common.Address, period uint32) (*Announced, error) {
	const ahead = market.AnnounceAhead - 1 // so that the second round can also be announced
	self, first := crypto.PubkeyToAddress(c.Key.PublicKey), c.Contract.FirstRound(period)
	holding, err := c.Contract.Holding(ctx, nil, seller, first)
	if err != nil {
		return nil, err
	} else if holding.Holder != self {
		return nil, fmt.Errorf("%s does not hold the rounds of period %d", self, period)
	}
	if err := clock.Sleep(ctx, max(time.Until(time.Unix(int64(c.Contract.Start(first-ahead)), 0)), 0)); err != nil {
		return nil, err
	}
	first = c.Contract.RoundAt(uint64(time.Now().Unix())) + ahead
	if c.Contract.PeriodOf(first+1) != period {
		return nil, fmt.Errorf("period %d has no two rounds left", period)
	}
	out := &Announced{Rounds: [2]uint64{first, first + 1}}
	var messages [][]byte
	for _, round := range out.Rounds {
		a := market.Announcement{Right: holding.Right, Round: round, Preconfer: types.Address(self)}
		if a.Signature, err = c.sign(a.Digest(c.Contract.Domain)); err != nil {
			return nil, err
		}
		messages = append(messages, a.Encode())
	}
	header, err := c.submit(ctx, messages...)
	if err != nil {
		return nil, err
	}
	if in := c.Contract.RoundAt(header.TimestampMs / 1000); in >= first || in+ahead < first {
		return nil, fmt.Errorf("the announcements do not count, because they were included in round %d", in)
	} else if header.L1.Number < holding.SettledAt {
		return nil, fmt.Errorf("the announcements do not count, because the sale of period %d was not final", period)
	}
	return out, nil
}

// Promise signs a preconfirmation that gives the first position of a round to a transaction, and does not submit it. If
// contradict is set, it submits a different preconfirmation for that position.
func (c *Cheater) Promise(ctx context.Context, round uint64, namespace types.NamespaceID, tx *gethtypes.Transaction,
	contradict bool) (*Signed, error) {
	sender, err := gethtypes.Sender(gethtypes.LatestSignerForChainID(tx.ChainId()), tx)
	if err != nil {
		return nil, fmt.Errorf("invalid transaction: %w", err)
	}
	body := market.EncodeBody([]payload.Transaction{{Namespace: namespace, Data: encodeTransactions(tx)[0]}})
	promise := market.Preconfirmation{Round: round, Payee: types.Address(sender), CoverGwei: cheaterCoverGwei,
		Body: types.Keccak(body), Data: body}
	empty := market.Preconfirmation{Round: round, Body: types.Keccak(nil)}
	for _, p := range []*market.Preconfirmation{&promise, &empty} {
		if p.Signature, err = c.sign(p.Digest(c.Contract.Domain)); err != nil {
			return nil, err
		}
	}
	if contradict {
		_, err = c.submit(ctx, empty.Encode())
	}
	return &Signed{Data: promise.Encode()}, err
}

func (c *Cheater) sign(digest types.Hash) (signature types.AccountSignature, err error) {
	raw, err := crypto.Sign(digest[:], c.Key)
	copy(signature[:], raw)
	signature[crypto.RecoveryIDOffset] += 27 // contracts expect 27 or 28
	return signature, err
}

// submit submits messages to the marketplace's namespace, and returns the header of their block.
func (c *Cheater) submit(ctx context.Context, messages ...[]byte) (*types.Header, error) {
	data := slices.Concat(c.Contract.Messages().Pack(messages...)...)
	hash, err := c.Sequencer.Submit(ctx, c.Contract.Namespace, data)
	if err != nil {
		return nil, err
	}
	found, err := c.Sequencer.Decided(ctx, hash, waitTimeout)
	if err != nil {
		return nil, err
	}
	block, err := c.Sequencer.Block(ctx, types.Height(found.BlockHeight))
	if err != nil {
		return nil, err
	}
	return &block.Header, nil
}

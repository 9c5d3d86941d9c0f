package dispute

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// ErrNotCheckpointed means that a proof needs a block that the light client has not finalized yet.
var ErrNotCheckpointed = errors.New("the light client on Ethereum has not finalized the end of the round yet: wait " +
	"for the next checkpoint")

// errStop ends a call of Sequencer.Follow.
var errStop = errors.New("enough blocks were read")

// L1 is the part of an Ethereum client that this package needs. *ethclient.Client implements it.
type L1 interface {
	bind.ContractCaller
	ethlogs.Source
}

// Prover reads rounds from the sequencer, and builds the transactions of a dispute.
type Prover struct {
	Contract  *marketplace.Contract
	L1        L1
	Sequencer Sequencer
}

// Read returns the complete record of a round. If messages of the round can still be in time, it waits for more blocks.
func (p *Prover) Read(ctx context.Context, key Key) (*Record, error) {
	m := p.Contract.Messages()
	from, err := firstAt(ctx, p.Sequencer, m.Start(key.Round))
	if err != nil {
		return nil, err
	}
	record, s := NewRecord(m, key), newScanner(m)
	err = p.Sequencer.Follow(ctx, from, func(b *client.Namespace) error {
		s.scan(b, func(round uint64) bool { return round == key.Round }, func(signer Key, run []market.Placed) {
			if signer != key {
				return
			}
			for _, found := range s.check(key, run) {
				record.Add(found.Preconfirmation, s.locate(b, found))
			}
		})
		if s.closed(key.Round) {
			return errStop
		}
		return nil
	})
	if !errors.Is(err, errStop) {
		return nil, fmt.Errorf("read the blocks of round %d: %w", key.Round, err)
	}
	return record, nil
}

// Override returns an announcement with which the holder of a round ignored an Ethereum proposer's purchase. It returns
// nil if the sequencer's chain has none. If the round has not begun, it waits.
func (p *Prover) Override(ctx context.Context, right, round uint64) (override *market.Announcement, err error) {
	holder, _, err := p.Contract.Price(ctx, nil, right, round)
	if err != nil {
		return nil, err
	}
	taking, err := p.Contract.Taking(ctx, nil, right, round)
	if err != nil || taking.Price.Sign() == 0 {
		return nil, err
	}
	from, err := firstAt(ctx, p.Sequencer, p.Contract.Start(max(round, market.AnnounceAhead)-market.AnnounceAhead))
	if err != nil {
		return nil, err
	}
	err = p.Sequencer.Follow(ctx, from, func(b *client.Namespace) error {
		for a := range p.Contract.Messages().Announcements(b.Bytes) {
			honored := common.Address(a.Preconfer) == taking.Preconfer && a.URL == taking.URL
			if a.Right != right || a.Round != round || honored {
				continue
			}
			signer, err := market.Recover(a.Digest(p.Contract.Domain), a.Signature)
			if err == nil && common.Address(signer) == holder {
				override = a
				return errStop
			}
		}
		if b.TimestampMs/1000 >= p.Contract.Start(round) {
			return errStop
		}
		return nil
	})
	if !errors.Is(err, errStop) {
		return nil, fmt.Errorf("read the announcements of round %d: %w", round, err)
	}
	return override, nil
}

// Challenge builds the challenge of a number in the round of promised. The stake is twice the contract's current
// minimum, so that the transaction stays valid if the base fee rises.
func (p *Prover) Challenge(ctx context.Context, promised *market.Preconfirmation, number uint32) (poster.Call, error) {
	a, err := p.anchor(ctx)
	if err != nil {
		return poster.Call{}, err
	}
	over, err := p.Sequencer.Header(ctx, max(a.words.Height, market.Lag)-market.Lag)
	if err != nil {
		return poster.Call{}, err
	}
	if over.Header.TimestampMs/1000 < p.Contract.Start(promised.Round+1)+market.Grace {
		return poster.Call{}, ErrNotCheckpointed
	}
	below, err := p.proveFinal(ctx, a, over.Height)
	if err != nil {
		return poster.Call{}, err
	}
	table, err := p.Sequencer.Table(ctx, over.Slot.Epoch)
	if err != nil {
		return poster.Call{}, err
	}
	gas, err := p.Contract.AnswerGas(ctx, table.N())
	if err != nil {
		return poster.Call{}, err
	}
	head, err := p.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return poster.Call{}, fmt.Errorf("read Ethereum's base fee: %w", err)
	}
	end := bindings.PreconfirmationsRoundEnd{Words: calldata.Words(over), Below: below, Table: calldata.Table(table)}
	return p.Contract.RaiseChallenge(promised, number, end, gas.Lsh(gas.Mul(gas, head.BaseFee), 1))
}

// anchor is the light client's latest block, and its index in the light client's history.
type anchor struct {
	words *types.Words
	entry uint64
}

func (p *Prover) anchor(ctx context.Context) (*anchor, error) {
	address, err := p.Contract.LightClient(ctx, nil)
	if err != nil {
		return nil, err
	}
	light, err := bindings.NewLightClientCaller(address, p.L1)
	if err != nil {
		return nil, fmt.Errorf("bind the light client: %w", err)
	}
	opts := &bind.CallOpts{Context: ctx}
	final, err := light.Finalized(opts)
	if err != nil {
		return nil, fmt.Errorf("read the light client's latest block: %w", err)
	}
	words, err := p.Sequencer.Header(ctx, types.Height(final.Height))
	if err != nil {
		return nil, err
	}
	entries, err := light.HISTORY(opts)
	for entry := uint64(0); err == nil && entry < entries.Uint64(); entry++ {
		var hash types.Hash
		if hash, err = light.HistoryEntry(opts, new(big.Int).SetUint64(entry)); err == nil && hash == words.Hash() {
			return &anchor{words: words, entry: entry}, nil
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the light client's history: %w", err)
	}
	return nil, fmt.Errorf("the node's block %d is not in the light client's history", final.Height)
}

// proveFinal proves to the light client that block h is final.
func (p *Prover) proveFinal(ctx context.Context, a *anchor, h types.Height) (bindings.ILightClientBlockProof, error) {
	if h > a.words.Height {
		return bindings.ILightClientBlockProof{}, ErrNotCheckpointed
	}
	if h == a.words.Height {
		return calldata.Below(a.entry, a.words, nil), nil
	}
	path, err := p.Sequencer.Path(ctx, h, a.words.Height)
	return calldata.Below(a.entry, a.words, path), err
}

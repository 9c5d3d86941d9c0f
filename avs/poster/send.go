package poster

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

// maxRejectedAttempts is how many signed transactions are kept for one nonce of a replaceable job. Beyond that, the
// newest is discarded for the next one if pools rejected it.
const maxRejectedAttempts = 32

// errOverBudget means that a pending transaction needs a higher fee, which would exceed the limit.
var errOverBudget = errors.New("the fee is at the limit")

func (p *Poster) sendAll(ctx context.Context, v *chainState) error {
	var errs error
	for _, s := range p.j.Nonces {
		// Do not resend a transaction whose nonce is already used on chain. A pool that lags behind the head would
		// reject it as an underpriced replacement.
		if v.used > s.Nonce || s.Abandoned {
			continue
		}
		if err := p.send(ctx, v, s); err != nil {
			if errors.Is(err, ErrJournal) {
				return err
			}
			errs = errors.Join(errs, fmt.Errorf("send nonce %d: %w", s.Nonce, err))
		}
	}
	return errs
}

// send signs a first transaction or a replacement for a pending nonce if one is due. It broadcasts the nonce's newest
// transaction at least once per block, in case a pool dropped it.
func (p *Poster) send(ctx context.Context, v *chainState, s *nonceEntry) error {
	head := v.head.Number.Uint64()
	due := p.needsAttempt(v, s)
	if !due && !s.resend && head <= s.lastSentBlock {
		return nil
	}
	var unsigned error
	if due {
		unsigned = p.addAttempt(ctx, v, s)
	}
	if s.atLimit = errors.Is(unsigned, errOverBudget); s.atLimit {
		unsigned = nil
		p.log.Warn().Uint64("nonce", s.Nonce).Stringer("job", s.Job.ID).Stringer("base_fee", v.head.BaseFee).
			Msg("Ethereum's gas price is above the configured limit; waiting before sending")
	}
	if len(s.Attempts) == 0 || errors.Is(unsigned, ErrJournal) {
		return unsigned
	}
	return errors.Join(unsigned, p.broadcast(ctx, s, head))
}

// needsAttempt reports whether a new transaction should be signed for the nonce.
func (p *Poster) needsAttempt(v *chainState, s *nonceEntry) bool {
	if len(s.Attempts) > 0 && p.feeLimit == nil && p.nonceGap(v) != nil {
		return false // A replacement would only raise the fee.
	}
	if len(s.Attempts) == 0 || s.last().Job != s.Job.ID || s.underpriced {
		return true
	}
	if v.head.Number.Uint64() < s.last().SentAt+p.cfg.BumpAfter {
		return false
	}
	if s.accepted() {
		return true
	}
	// A higher fee does not help a rejected transaction. It is signed again only if the market has moved so far that
	// its fee may be the reason for the rejection.
	f, ok := p.quoteFees(v, s, s.Job, s.Gas)
	return s.rejection != nil && ok && s.last().fees().farFrom(f)
}

// addAttempt checks the budget and the balance, and then signs the nonce's next transaction.
func (p *Poster) addAttempt(ctx context.Context, v *chainState, s *nonceEntry) error {
	f, ok := p.quoteFees(v, s, s.Job, s.Gas)
	if !ok || len(s.Attempts) >= maxAttempts && s.rejection == nil {
		return errOverBudget
	}
	if err := p.checkBalance(ctx, v, s, s.Job.cost(s.Gas, f.cap)); err != nil {
		return err
	}
	return p.sign(ctx, s, f, v.head.Number.Uint64())
}

// sign signs a new transaction for the nonce and writes it to the journal, before anything is broadcast.
func (p *Poster) sign(ctx context.Context, s *nonceEntry, f fees, head uint64) error {
	tx, err := p.signer.Sign(ctx, p.chainID, types.NewTx(&types.DynamicFeeTx{
		ChainID:   p.chainID,
		Nonce:     s.Nonce,
		GasTipCap: f.tip,
		GasFeeCap: f.cap,
		Gas:       s.Gas,
		To:        s.Job.recipient(),
		Value:     s.Job.Value.ToInt(),
		Data:      s.Job.Data,
	}))
	if err != nil {
		return fmt.Errorf("sign the transaction: %w", err)
	}
	raw, err := tx.MarshalBinary()
	if err != nil {
		return fmt.Errorf("encode transaction: %w", err)
	}
	// A pool that rejects every new checkpoint for days must not fill the journal. Forgetting the last signed
	// transaction is safe here because no pool ever accepted it, and because a checkpoint that is posted twice reverts
	// in simulation.
	if n := len(s.Attempts); s.rejection != nil && !s.accepted() &&
		(n >= maxRejectedAttempts && s.Job.Lane != "" || n >= maxAttempts) {
		s.Attempts = s.Attempts[:n-1]
	}
	s.Attempts = append(s.Attempts, attempt{
		Tx: tx.Hash(), Job: s.Job.ID, Tip: (*hexutil.Big)(f.tip), Cap: (*hexutil.Big)(f.cap), SentAt: head, Raw: raw,
	})
	s.underpriced, s.rejection = false, nil
	return p.save()
}

// broadcast sends the nonce's newest signed transaction to the network, or only to the private relay while it may still
// be hidden. It records whether a pool accepted the transaction. Only a receipt shows whether it was executed.
func (p *Poster) broadcast(ctx context.Context, s *nonceEntry, head uint64) error {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.CallTimeout)
	defer cancel()
	a := *s.last()
	tx, err := a.transaction()
	if err != nil {
		return err
	}
	again := s.lastSentBlock != 0 && s.lastSentTx == a.Tx
	hidden := p.isRelayOnly(s, head)
	err = p.submit(ctx, tx, hidden)
	s.resend, s.underpriced, s.rejection = false, false, nil
	switch {
	case err == nil, ethrpc.Known(err):
		s.pooled, s.lastSentBlock, s.lastSentTx = &a, head, a.Tx
	case ethrpc.Outdated(err): // the nonce is used; the next Step finds out by which transaction
		s.rejection, s.lastSentBlock, s.lastSentTx = err, head, a.Tx
	default:
		s.resend, s.underpriced, s.rejection = true, ethrpc.ReplacementUnderpriced(err), err
		return err
	}
	if err == nil {
		what := "transaction sent"
		if again {
			what = "a pool had dropped the transaction; sent again"
		}
		p.log.Info().Uint64("nonce", s.Nonce).Stringer("job", s.Job.ID).Stringer("tx", a.Tx).
			Stringer("fee_cap", a.Cap.ToInt()).Int("attempt", len(s.Attempts)).Bool("private", hidden).Msg(what)
	}
	return nil
}

// last returns the newest transaction that was signed with the nonce. There must be one.
func (n *nonceEntry) last() *attempt { return &n.Attempts[len(n.Attempts)-1] }

// accepted reports whether a pool has accepted the newest transaction that was signed with the nonce.
func (n *nonceEntry) accepted() bool { return n.pooled != nil && n.pooled.Tx == n.last().Tx }

// toOutbid returns the signed transaction whose fees a replacement must exceed, or nil if no pool is known to hold the
// nonce.
func (n *nonceEntry) toOutbid() *attempt {
	switch {
	case n == nil || len(n.Attempts) == 0:
		return nil
	case n.underpriced:
		return n.last()
	default:
		return n.pooled
	}
}

func (a *attempt) fees() fees { return fees{tip: a.Tip.ToInt(), cap: a.Cap.ToInt()} }

func (a *attempt) transaction() (*types.Transaction, error) {
	tx := new(types.Transaction)
	if err := tx.UnmarshalBinary(a.Raw); err != nil {
		return nil, fmt.Errorf("%w: decode transaction %s: %w", ErrJournal, a.Tx, err)
	}
	return tx, nil
}

// isRelayOnly reports whether a nonce's transaction should only be sent to the private endpoint. That is the case for a
// private job during its first Config.PublicAfter blocks.
func (p *Poster) isRelayOnly(s *nonceEntry, head uint64) bool {
	return s.Job.Private && p.cfg.Relay != nil && head < s.Attempts[0].SentAt+p.cfg.PublicAfter
}

func (p *Poster) submit(ctx context.Context, tx *types.Transaction, hidden bool) error {
	if hidden {
		if err := p.cfg.Relay.SendTransaction(ctx, tx); err != nil {
			return fmt.Errorf("send to the private transaction endpoint: %w", err)
		}
		return nil
	}
	return p.chain.SendTransaction(ctx, tx)
}

package poster

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
)

// Errors of a Sender, in addition to ErrInsufficientFunds and ErrJournal.
var (
	// ErrFeeLimit means that nothing was sent because gas costs more than SenderConfig.MaxFee.
	ErrFeeLimit = errors.New("the fee limit is reached")
	// ErrNonceUsed means that a call was not sent because the account sent another transaction after the call was
	// planned.
	ErrNonceUsed = errors.New("the account sent another transaction after this step was planned: run the command again")
	// ErrRejected means that no transaction pool accepted the transaction.
	ErrRejected = errors.New("the transaction pool rejected the transaction")
	// ErrReverted means that a call reverted, either in simulation or in a block.
	ErrReverted = errors.New("the transaction reverted")
)

// defaultMaxFee is the fee limit in wei per gas if SenderConfig has none.
const defaultMaxFee = 500 * params.GWei

// Client is the part of an Ethereum client that a Sender needs. *ethclient.Client implements it.
type Client interface {
	Chain
	PendingNonceAt(ctx context.Context, account common.Address) (uint64, error)
	CallContract(ctx context.Context, call ethereum.CallMsg, block *big.Int) ([]byte, error)
}

var _ Client = (*ethclient.Client)(nil)

// SenderConfig configures a Sender. The zero value is valid.
type SenderConfig struct {
	// Dir is the directory of the journal. If it is empty, the journal is kept in memory and a later process cannot
	// resume this one's work.
	Dir string
	// Action identifies the command and its arguments. A run resumes an interrupted run that has the same Action.
	Action string
	// MaxFee is the highest fee cap, in wei per gas. The default is 500 gwei.
	MaxFee *big.Int
	// Note receives progress messages. It may be nil.
	Note func(message string)
}

// Call is one transaction for a Sender.
type Call struct {
	// ID is optional. A call with an ID is executed at most once, even if the command is interrupted and run again,
	// until Sender.Finish is called.
	ID string
	// To is nil to create a contract.
	To    *common.Address
	Data  []byte
	Value *big.Int
	// Gas is the gas limit. If it is 0, the call waits until all earlier calls are mined and is then estimated.
	// Otherwise, it is sent without simulation while earlier calls are still pending.
	Gas uint64
	// Nonce is optional. If it is set and the account's next nonce differs, the call fails with ErrNonceUsed.
	Nonce *uint64
	// OnSend is optional. It is called when a pool has accepted the transaction, and again for each replacement.
	OnSend func(tx *types.Transaction)
}

func (c *Call) job(id common.Hash) Job {
	job := Job{ID: id, Data: c.Data, Create: c.To == nil}
	if c.To != nil {
		job.To = *c.To
	}
	if c.Value != nil && c.Value.Sign() != 0 {
		job.Value = (*hexutil.Big)(c.Value)
	}
	return job
}

// Sender is the transaction manager's interface for commands, which send a few transactions, wait for them and exit.
// It holds the journal's lock only during a method call, so it does not need to be closed. It is not safe for
// concurrent use.
type Sender struct {
	chain  Client
	signer Signer
	cfg    SenderConfig

	chainID *big.Int
	memory  journal // The whole journal if SenderConfig.Dir is empty, or else only its confirmed transactions.
	plans   plans   // This run's plans (see Plan), saved to the journal with the first call that has an ID.
	next    *uint64 // the nonce that follows the state on which the caller planned; nil until Settle has run
}

// NewSender returns a Sender for the signer's account. It does not access the disk or the network.
func NewSender(chain Client, signer Signer, cfg SenderConfig) *Sender {
	if cfg.MaxFee == nil {
		cfg.MaxFee = big.NewInt(defaultMaxFee)
	}
	if cfg.Note == nil {
		cfg.Note = func(string) {}
	}
	return &Sender{chain: chain, signer: signer, cfg: cfg, plans: plans{}}
}

// Settle completes the transactions that an earlier run left in flight, and waits until the account has no other
// pending transaction. Call it before reading the chain to decide what to send, because a plan that does not see a
// pending transaction would repeat its work. On a nil Sender, it does nothing.
func (s *Sender) Settle(ctx context.Context) error {
	if s == nil {
		return nil
	}
	return s.withJournal(ctx, func(x *session) error { return x.settle(ctx) })
}

// Send executes the calls in order, and returns their receipts once all have succeeded and the RPC's newest block
// includes them. On an error it returns the receipts so far, so calls[len(receipts)] is the call that failed.
func (s *Sender) Send(ctx context.Context, calls ...Call) (receipts []*types.Receipt, err error) {
	if s == nil || s.signer.Sign == nil {
		return nil, errors.New("this account cannot sign: provide its keystore")
	}
	err = s.withJournal(ctx, func(x *session) error {
		if s.next == nil {
			if err := x.settle(ctx); err != nil {
				return err
			}
		}
		receipts, err = x.sendAll(ctx, calls)
		return err
	})
	if err != nil {
		s.next = nil
	}
	return receipts, err
}

// Finish marks the current command as complete in the journal. After that, running the same command starts anew instead
// of resuming this run. Call it once the result has been reported. On a nil Sender, it does nothing.
func (s *Sender) Finish(ctx context.Context) error {
	if s == nil || s.chainID == nil {
		return nil
	}
	return s.withJournal(ctx, func(x *session) error {
		x.forgetAction()
		return nil
	})
}

func (s *Sender) notef(format string, args ...any) { s.cfg.Note(fmt.Sprintf(format, args...)) }

// revertedError keeps the message of its cause, and also matches ErrReverted.
type revertedError struct{ error }

func (e revertedError) Unwrap() []error { return []error{e.error, ErrReverted} }

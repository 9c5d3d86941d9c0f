package deploy

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
)

// DefaultWaitLimit is how long a Deployer waits for one transaction to be mined.
const DefaultWaitLimit = 15 * time.Minute

// Deployer sends the steps of a deployment from one account, through the transaction manager. Each step is estimated
// just before it is sent, and is mined before the next one is sent. It is not safe for concurrent use.
type Deployer struct {
	// Progress is called with a line of text before each step. It may be nil.
	Progress func(line string)
	// WaitLimit is how long to wait for one transaction. After that, the method returns context.DeadlineExceeded.
	WaitLimit time.Duration

	backend Backend
	from    common.Address
	sender  *poster.Sender
}

// NewDeployer returns a Deployer for the account from, for which sender signs.
func NewDeployer(backend Backend, from common.Address, sender *poster.Sender) *Deployer {
	return &Deployer{WaitLimit: DefaultWaitLimit, backend: backend, from: from, sender: sender}
}

// DeployerFor returns a Deployer that signs with signer and keeps its transaction journal in memory.
func DeployerFor(backend Backend, signer *bind.TransactOpts) *Deployer {
	account := poster.Signer{Address: signer.From,
		Sign: func(_ context.Context, _ *big.Int, tx *types.Transaction) (*types.Transaction, error) {
			return signer.Signer(signer.From, tx)
		}}
	client, ok := backend.(poster.Client)
	if !ok {
		client = &nonceTracker{Backend: backend}
	}
	return NewDeployer(backend, signer.From, poster.NewSender(client, account, poster.SenderConfig{}))
}

// Send sends the steps in order and waits until all have succeeded. It estimates their gas and ignores Step.Gas.
func Send(ctx context.Context, backend Backend, signer *bind.TransactOpts, steps []Step) error {
	return DeployerFor(backend, signer).Send(ctx, steps)
}

// Send sends the steps in order and waits until all have succeeded. It estimates their gas and ignores Step.Gas.
func (de *Deployer) Send(ctx context.Context, steps []Step) error {
	if err := de.Settle(ctx); err != nil {
		return err
	}
	_, err := de.run(ctx, steps)
	return err
}

// SendOnce is like Send, for a plan that poster.Plan returned. It skips the steps that an interrupted run of the same
// command has executed.
func (de *Deployer) SendOnce(ctx context.Context, steps []Step) error {
	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].id = fmt.Sprint("step ", i)
	}
	_, err := de.run(ctx, steps)
	return err
}

// Settle waits until the account has no pending transactions, so that a plan sees the effects of an interrupted run.
func (de *Deployer) Settle(ctx context.Context) error {
	return de.within(ctx, "wait for the earlier transactions of "+de.from.Hex(), de.sender.Settle)
}

// resume waits for the account's pending transactions, and returns begun, the record of an unfinished deployment. If
// begun is nil, it returns the record of a deployment that begins now.
func (de *Deployer) resume(ctx context.Context, begun *Unfinished) (*Unfinished, error) {
	if err := de.Settle(ctx); err != nil || begun != nil {
		return begun, err
	}
	return beginNow(ctx, de.backend, de.from)
}

// run sends the steps in order, and returns the block that includes the first one. The account must have no pending
// transactions.
func (de *Deployer) run(ctx context.Context, steps []Step) (first uint64, err error) {
	for i, step := range steps {
		if de.Progress != nil {
			de.Progress(fmt.Sprintf("[%d/%d] %s", i+1, len(steps), step.Name))
		}
		err := de.within(ctx, step.Name, func(ctx context.Context) error {
			receipt, err := de.transact(ctx, step)
			if err == nil && i == 0 {
				first = receipt.BlockNumber.Uint64()
			}
			return err
		})
		if err != nil {
			return 0, err
		}
	}
	return first, nil
}

// within runs work for at most WaitLimit, and adds the name of the action to its error.
func (de *Deployer) within(ctx context.Context, action string, work func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, de.WaitLimit)
	defer cancel()
	err := work(limited)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil && !errors.Is(err, ctx.Err()):
		return fmt.Errorf("%s: %w", action, ctx.Err())
	case ctx.Err() == nil && limited.Err() != nil:
		return fmt.Errorf("%s: not mined within %v; check that the chain produces blocks and that the account has no "+
			"stuck transaction: %w", action, de.WaitLimit, limited.Err())
	default:
		return fmt.Errorf("%s: %w", action, err)
	}
}

// transact estimates a step, sends it, and waits until the node's head block includes it.
func (de *Deployer) transact(ctx context.Context, step Step) (*types.Receipt, error) {
	receipts, err := de.sender.Send(ctx, poster.Call{ID: step.id, To: step.To, Data: step.Data, Nonce: step.nonce})
	if err != nil {
		return nil, err
	}
	if got := receipts[0].ContractAddress; step.At != nil && got != *step.At {
		return nil, fmt.Errorf("the contract is at %s instead of %s, because another program used the account", got,
			step.At)
	}
	return receipts[0], nil
}

// nonceTracker adds NonceAt, which the transaction manager needs, to a Backend that lacks it.
type nonceTracker struct {
	Backend
	sent []*types.Transaction // The transactions that were sent with the latest nonce.
}

func (n *nonceTracker) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	if len(n.sent) > 0 && n.sent[0].Nonce() != tx.Nonce() {
		n.sent = nil
	}
	n.sent = append(n.sent, tx)
	return n.Backend.SendTransaction(ctx, tx)
}

// NonceAt derives the mined nonce from the receipt of the last transaction. Before the first one, it returns the
// pending nonce.
func (n *nonceTracker) NonceAt(ctx context.Context, account common.Address, _ *big.Int) (uint64, error) {
	if len(n.sent) == 0 {
		return n.PendingNonceAt(ctx, account)
	}
	for _, tx := range n.sent {
		if _, err := n.TransactionReceipt(ctx, tx.Hash()); err == nil {
			return tx.Nonce() + 1, nil
		}
	}
	return n.sent[0].Nonce(), nil
}

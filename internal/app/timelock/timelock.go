// Package timelock plans the transactions that change EspressoAVS through its owner, an OpenZeppelin
// TimelockController. It only reads the chain. The caller sends the returned steps with a deploy.Deployer.
//
// An operation's id follows from the requested changes, so the same Changes value finds the operation again without
// logs or local files. That makes proposing, canceling and executing safe to repeat.
package timelock

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// State is the stage of an operation.
type State string

// The states of an operation.
const (
	NotProposed State = "not_proposed" // never proposed, or canceled
	Waiting     State = "waiting"      // proposed, and the delay is not over
	Ready       State = "ready"        // anyone can execute it
	Done        State = "done"         // executed, or the changes are in effect anyway
)

var (
	proposerRole = crypto.Keccak256Hash([]byte("PROPOSER_ROLE"))
	cancelerRole = crypto.Keccak256Hash([]byte("CANCELLER_ROLE"))
)

// doneTimestamp is what TimelockController.getTimestamp returns for an executed operation.
const doneTimestamp = 1

// Call is one call that the timelock makes when an operation is executed.
type Call struct {
	To   common.Address `json:"to"`
	Data hexutil.Bytes  `json:"data"`
	Text string         `json:"text"` // the decoded call

	value *big.Int // wei
}

// Operation is a list of calls that are executed in one transaction.
type Operation struct {
	ID      common.Hash `json:"id"`
	State   State       `json:"state"`
	ReadyAt time.Time   `json:"ready_at,omitzero"` // when the delay ends, in the states Waiting and Ready
	Calls   []Call      `json:"calls"`

	salt, predecessor common.Hash
	single            bool // proposed by another tool with schedule instead of scheduleBatch
}

// Timelock is the timelock of one deployment.
type Timelock struct {
	client     *ethclient.Client
	deployment *deploy.Deployment
	contract   *bindings.TimelockControllerCaller
	avs        *bindings.EspressoAVSCaller
	proxyAdmin common.Address
}

// Open returns the timelock of a deployment. It fails if that timelock does not own EspressoAVS.
func Open(ctx context.Context, client *ethclient.Client, d *deploy.Deployment) (_ *Timelock, err error) {
	t := &Timelock{client: client, deployment: d}
	if t.contract, err = bindings.NewTimelockControllerCaller(d.Timelock, client); err != nil {
		return nil, err
	}
	if t.avs, err = bindings.NewEspressoAVSCaller(d.EspressoAVS, client); err != nil {
		return nil, err
	}
	owner, err := t.avs.Owner(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the owner of EspressoAVS: %w", err)
	}
	if owner != d.Timelock {
		return nil, fmt.Errorf("EspressoAVS is owned by %s, but the timelock in the deployment file is %s", owner,
			d.Timelock)
	}
	if t.proxyAdmin, err = t.proxySlot(ctx, "admin"); err != nil {
		return nil, err
	}
	return t, nil
}

// Delay returns the time between a proposal and its earliest execution.
func (t *Timelock) Delay(ctx context.Context) (time.Duration, error) {
	seconds, err := t.contract.GetMinDelay(&bind.CallOpts{Context: ctx})
	if err != nil {
		return 0, fmt.Errorf("read the delay of the timelock: %w", err)
	}
	return time.Duration(seconds.Int64()) * time.Second, nil
}

// Find returns the operation that makes the changes, in whatever state it is.
//
// The timelock accepts each id only once, and a setting may return to an earlier value. The salt therefore counts how
// often the same calls have been executed before.
func (t *Timelock) Find(ctx context.Context, changes Changes) (*Operation, error) {
	list, err := t.changeList(ctx, changes)
	if err != nil {
		return nil, err
	}
	op := new(Operation)
	for _, c := range list {
		data, err := pack(c.meta, c.method, c.args...)
		if err != nil {
			return nil, err
		}
		op.Calls = append(op.Calls, t.newCall(c.to, new(big.Int), data))
	}
	var previous *Operation
	for executed := int64(0); ; executed++ {
		op.salt = common.BigToHash(big.NewInt(executed))
		if op.ID, err = t.hash(ctx, op); err != nil {
			return nil, err
		}
		if err := t.Refresh(ctx, op); err != nil {
			return nil, err
		}
		if op.State != Done {
			break
		}
		previous = new(Operation)
		*previous = *op
	}
	if op.State != NotProposed {
		return op, nil
	}
	applied, err := allInEffect(ctx, list, previous != nil && !changes.Repeat)
	switch {
	case applied && previous != nil:
		return previous, nil
	// The removal of a proposer or strategy is never reported as done here, because it also looks applied if its
	// address or operator set is mistyped. Propose reports that case as an error.
	case applied && changes.RemoveProposer == none && changes.RemoveStrategy == none:
		op.State = Done
	}
	return op, err
}

// Refresh reads the state of the operation with op.ID from the contract.
func (t *Timelock) Refresh(ctx context.Context, op *Operation) error {
	at, err := t.contract.GetTimestamp(&bind.CallOpts{Context: ctx}, op.ID)
	if err != nil {
		return fmt.Errorf("read the state of operation %s: %w", op.ID, err)
	}
	head, err := t.client.HeaderByNumber(ctx, nil)
	if err != nil {
		return fmt.Errorf("read the head block: %w", err)
	}
	op.ReadyAt = time.Time{}
	switch {
	case at.Sign() == 0:
		op.State = NotProposed
	case at.Cmp(big.NewInt(doneTimestamp)) == 0:
		op.State = Done
	case at.Cmp(new(big.Int).SetUint64(head.Time)) <= 0:
		op.State, op.ReadyAt = Ready, time.Unix(at.Int64(), 0).UTC()
	case at.Cmp(big.NewInt(lastDate)) <= 0:
		op.State, op.ReadyAt = Waiting, time.Unix(at.Int64(), 0).UTC()
	default:
		op.State, op.ReadyAt = Waiting, time.Unix(lastDate, 0).UTC()
	}
	return nil
}

// lastDate is the end of the year 9999 in Unix seconds. A proposer may choose a later time, which JSON cannot encode.
const lastDate = 253_402_300_799

// Propose returns the step that schedules op, which Find returned for the changes. It returns no step if op is already
// proposed or done. It rejects changes that would revert, so that a mistake shows before the delay instead of after it.
func (t *Timelock) Propose(ctx context.Context, from common.Address, changes Changes,
	op *Operation) ([]deploy.Step, error) {
	if op.State != NotProposed {
		return nil, nil
	}
	if err := t.requireRole(ctx, proposerRole, from, "propose"); err != nil {
		return nil, err
	}
	if err := t.check(ctx, from, changes); err != nil {
		return nil, err
	}
	calls := op.Calls
	if changes.Implementation != none { // The current implementation may lack the functions of the last calls.
		calls = calls[:len(calls)-len(t.changesAfterUpgrade(changes))]
	}
	for _, call := range calls {
		message := ethereum.CallMsg{From: t.deployment.Timelock, To: &call.To, Data: call.Data}
		if _, err := t.client.CallContract(ctx, message, nil); err != nil {
			return nil, fmt.Errorf("simulate %s: %w", call.Text, revert.Explain(err))
		}
	}
	delay, err := t.Delay(ctx)
	if err != nil {
		return nil, err
	}
	targets, values, payloads := op.columns()
	return t.step("propose", op, "scheduleBatch", targets, values, payloads, op.predecessor, op.salt,
		big.NewInt(int64(delay/time.Second)))
}

// Cancel returns the step that cancels op, or no step if op is not proposed. It fails if op is done.
func (t *Timelock) Cancel(ctx context.Context, from common.Address, op *Operation) ([]deploy.Step, error) {
	if op.State == NotProposed {
		return nil, nil
	}
	if op.State == Done {
		return nil, errors.New("the operation cannot be canceled because it is already in effect; propose the " +
			"opposite change instead")
	}
	if err := t.requireRole(ctx, cancelerRole, from, "cancel"); err != nil {
		return nil, err
	}
	return t.step("cancel", op, "cancel", op.ID)
}

// Execute returns the step that executes op, or no step if op is done. It fails if op is not ready.
func (t *Timelock) Execute(op *Operation) ([]deploy.Step, error) {
	switch op.State {
	case Done:
		return nil, nil
	case NotProposed:
		return nil, fmt.Errorf("operation %s is not proposed, or it was canceled; pass exactly the changes of the "+
			"proposal, or its id from `espresso timelock show`", op.ID)
	case Waiting:
		return nil, fmt.Errorf("operation %s is not ready; it can be executed from %s", op.ID,
			op.ReadyAt.Format(time.RFC3339))
	case Ready:
	}
	targets, values, payloads := op.columns()
	if op.single {
		return t.step("execute", op, "execute", targets[0], values[0], payloads[0], op.predecessor, op.salt)
	}
	return t.step("execute", op, "executeBatch", targets, values, payloads, op.predecessor, op.salt)
}

func (t *Timelock) requireRole(ctx context.Context, role common.Hash, account common.Address, action string) error {
	has, err := t.contract.HasRole(&bind.CallOpts{Context: ctx}, role, account)
	if err != nil {
		return fmt.Errorf("read the roles of %s: %w", account, err)
	}
	if !has {
		return fmt.Errorf("%s may not %s operations; use the proposer's key, or --calldata --account ADDRESS if the "+
			"proposer is a multisig", account, action)
	}
	return nil
}

func (t *Timelock) step(action string, op *Operation, method string, args ...any) ([]deploy.Step, error) {
	data, err := pack(bindings.TimelockControllerMetaData, method, args...)
	if err != nil {
		return nil, err
	}
	return []deploy.Step{{Name: action + " operation " + op.ID.Hex(), To: &t.deployment.Timelock, Data: data}}, nil
}

// hash returns the id that the contract computes for op.
func (t *Timelock) hash(ctx context.Context, op *Operation) (id common.Hash, err error) {
	opts := &bind.CallOpts{Context: ctx}
	targets, values, payloads := op.columns()
	if op.single {
		id, err = t.contract.HashOperation(opts, targets[0], values[0], payloads[0], op.predecessor, op.salt)
	} else {
		id, err = t.contract.HashOperationBatch(opts, targets, values, payloads, op.predecessor, op.salt)
	}
	if err != nil {
		return id, fmt.Errorf("compute the id of the operation: %w", err)
	}
	return id, nil
}

// columns returns the calls as the parallel arrays that the contract takes.
func (op *Operation) columns() (targets []common.Address, values []*big.Int, payloads [][]byte) {
	for _, c := range op.Calls {
		targets, values, payloads = append(targets, c.To), append(values, c.value), append(payloads, c.Data)
	}
	return targets, values, payloads
}

func pack(meta *bind.MetaData, method string, args ...any) ([]byte, error) {
	parsed, err := meta.GetAbi()
	if err != nil {
		return nil, err
	}
	data, err := parsed.Pack(method, args...)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", method, err)
	}
	return data, nil
}

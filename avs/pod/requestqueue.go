package pod

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
)

// requestQueue is a system contract that holds requests until a block passes them to the beacon chain. A block passes
// at most 16 withdrawal requests and 2 consolidation requests, so a mined request may not have an effect yet.
type requestQueue struct {
	address   common.Address
	entrySize uint64 // The storage slots of one request. The first one holds its sender.
	fee       func(*EigenPod.EigenPodCaller, *bind.CallOpts) (*big.Int, error)
}

var (
	withdrawalQueue = requestQueue{
		address:   params.WithdrawalQueueAddress,
		entrySize: 3,
		fee:       (*EigenPod.EigenPodCaller).GetWithdrawalRequestFee,
	}
	consolidationQueue = requestQueue{
		address:   params.ConsolidationQueueAddress,
		entrySize: 4,
		fee:       (*EigenPod.EigenPodCaller).GetConsolidationRequestFee,
	}
)

// The storage layout that EIP-7002 and EIP-7251 specify. The contracts have no function to read their queues.
const (
	queueHeadSlot  = 2
	queueTailSlot  = 3
	queueFirstSlot = 4
)

type storageReader interface {
	StorageAt(ctx context.Context, account common.Address, key common.Hash, block *big.Int) ([]byte, error)
}

var _ storageReader = (*ethclient.Client)(nil)

// awaitQueue waits until the system contract has passed all of the pod's withdrawal or consolidation requests to the
// beacon chain.
func (p *Pod) awaitQueue(ctx context.Context, q requestQueue) error {
	storage, ok := p.chain.(storageReader)
	if !ok {
		return errors.New("the Ethereum client has no StorageAt method, which is needed to track requests")
	}
	var checked, position uint64
	return poll(ctx, func() (bool, error) {
		block, err := p.chain.BlockNumber(ctx)
		if err != nil {
			return false, fmt.Errorf("read the newest block number: %w", err)
		}
		if block <= checked || block < p.last {
			return false, nil
		}
		checked = block
		left, err := q.remaining(p.Address, &position, func(slot uint64) (*big.Int, error) {
			raw, err := storage.StorageAt(ctx, q.address, common.BigToHash(new(big.Int).SetUint64(slot)),
				new(big.Int).SetUint64(block))
			return new(big.Int).SetBytes(raw), err
		})
		if err != nil {
			return false, fmt.Errorf("read the request queue at %s: %w", q.address, err)
		}
		if left > 0 {
			p.cfg.Notify(fmt.Sprintf("waiting for the pod's last request to reach the beacon chain: it is at "+
				"position %d in the queue", left))
		}
		return left == 0, nil
	})
}

// remaining returns how many requests must leave the queue until none from the sender is left. hint stores the index
// after the sender's last entry between calls, so that a long queue is not scanned for every block.
func (q requestQueue) remaining(sender common.Address, hint *uint64,
	read func(slot uint64) (*big.Int, error)) (uint64, error) {
	head, headErr := read(queueHeadSlot)
	tail, tailErr := read(queueTailSlot)
	if err := errors.Join(headErr, tailErr); err != nil {
		return 0, err
	}
	end := tail.Uint64()
	if *hint > head.Uint64() {
		end = min(end, *hint)
	}
	for ; end > head.Uint64(); end-- {
		from, err := read(queueFirstSlot + (end-1)*q.entrySize)
		if err != nil {
			return 0, err
		}
		if common.BigToAddress(from) == sender {
			*hint = end
			return end - head.Uint64(), nil
		}
	}
	return 0, nil
}

package main

// This file mines the blocks of the life cycle test. Their number never depends on the machine's speed, so a seed
// always takes the same course.

import (
	"bytes"
	"regexp"
	"strconv"
	"sync"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
)

// lifeFirstBlock is the block at which every seed starts. The deployment takes fewer blocks, but their number varies.
const lifeFirstBlock = 4 * lifeEpochBlocks

func (w *lifeWorld) head() uint64 { return orPanic(w.l1.Client().BlockNumber(w.t.Context())) }

func (w *lifeWorld) mineUntil(block uint64) {
	if head := w.head(); block > head {
		w.record("wait until block %d", block)
		w.check(w.l1.Mine(int(block - head)))
	}
}

// mineEachTransaction mines exactly one block for each transaction until the seed ends. The chain's own fast mode
// sometimes adds an empty block.
func (w *lifeWorld) mineEachTransaction() {
	w.check(w.l1.Fast(false))
	hashes := make(chan common.Hash)
	subscription := orPanic(w.l1.Client().Client().EthSubscribe(w.t.Context(), hashes, "newPendingTransactions"))
	var miner sync.WaitGroup
	w.t.Cleanup(miner.Wait)
	miner.Go(func() {
		defer subscription.Unsubscribe()
		for {
			select {
			case hash := <-hashes:
				w.include(hash) // If this fails, so does the sender.
			case <-w.t.Context().Done():
				return
			}
		}
	})
}

// include mines a block unless a transaction already has a receipt.
func (w *lifeWorld) include(hash common.Hash) (*types.Receipt, error) {
	w.mining.Lock()
	defer w.mining.Unlock()
	if receipt, err := w.l1.Client().TransactionReceipt(w.t.Context(), hash); err == nil || w.t.Context().Err() != nil {
		return receipt, err
	}
	if err := w.l1.Mine(1); err != nil {
		return nil, err
	}
	return w.l1.Client().TransactionReceipt(w.t.Context(), hash)
}

// mined mines a transaction of the test, which must succeed.
func (w *lifeWorld) mined(tx *types.Transaction, err error) *types.Receipt {
	w.t.Helper()
	w.check(err)
	receipt := orPanic(w.include(tx.Hash()))
	if receipt.Status != types.ReceiptStatusSuccessful {
		w.t.Fatalf("transaction %s reverted", tx.Hash())
	}
	return receipt
}

// lifeProgress is the standard error of a command. If the command reports that it waits, the write mines the blocks
// that it waits for.
type lifeProgress struct {
	w    *lifeWorld
	text bytes.Buffer
}

var blocksRemain = regexp.MustCompile(`(\d+) blocks? remain`)

func (p *lifeProgress) Write(line []byte) (int, error) {
	w := p.w
	if found := blocksRemain.FindSubmatch(line); found != nil {
		w.count("command: waits for a delay", true)
		w.mineUntil(w.head() + orPanic(strconv.ParseUint(string(found[1]), 10, 64)))
	}
	if bytes.Contains(line, []byte("checking the result on the beacon chain")) {
		w.mineUntil(w.head() + 1)
		w.chores++
	}
	return p.text.Write(line)
}

package main

// This file reads the operator's validators from the beacon node.

import (
	"fmt"
	"math"
)

// These are the rules of the test's beacon chain, in which each block is a slot.
const (
	lifeEpochBlocks  = 32
	lifeActiveEpochs = 2 // The time until a new validator may exit.
	lifeExitEpochs   = 2 // The time from an exit request to the payout.
)

// lifeValidator is an entry of the beacon node's response.
type lifeValidator struct {
	Gwei      uint64 `json:"balance,string"`
	Validator struct {
		Active       uint64 `json:"activation_epoch,string"`
		Withdrawable uint64 `json:"withdrawable_epoch,string"`
	}
}

// lifeBeacon sums up the operator's validators.
type lifeBeacon struct {
	balance float64
	exited  uint64 // The block from which the ETH of all exiting validators is in the pod, or 0.
	mayExit uint64 // The block from which all other validators may exit, or 0 if there are none.
}

// paidOut returns the block from which all ETH is in the pod, if the exits are requested as early as possible after a
// block.
func (b lifeBeacon) paidOut(block uint64) uint64 {
	if b.mayExit == 0 {
		return b.exited
	}
	return max(b.exited, afterEpoch(max(block, b.mayExit)/lifeEpochBlocks+lifeExitEpochs))
}

// afterEpoch returns the first block in which the effects of an epoch's start can be proven to a pod.
func afterEpoch(epoch uint64) uint64 { return epoch*lifeEpochBlocks + 2 }

func (w *lifeWorld) readBeacon() (b lifeBeacon) {
	for _, key := range w.validators {
		_, body := getText(fmt.Sprintf("%s/eth/v1/beacon/states/head/validators?id=%#x", w.l1.Beacon(), key[:]))
		for _, v := range decode[struct{ Data []lifeValidator }](w.t, body).Data {
			if b.balance += float64(v.Gwei) / 1e9; v.Validator.Withdrawable == math.MaxUint64 {
				b.mayExit = max(b.mayExit, afterEpoch(v.Validator.Active+lifeActiveEpochs))
			} else {
				b.exited = max(b.exited, afterEpoch(v.Validator.Withdrawable))
			}
		}
	}
	return b
}

// rewardValidator adds ETH that EigenLayer only counts after the pod's next checkpoint.
func (w *lifeWorld) rewardValidator() {
	w.record("a validator earns 0.25 ETH")
	w.l1.RewardValidator(oneOf(w, w.validators...), 25e7)
	w.mineUntil(w.head() + 1)
	w.happened("validator reward")
}

package rollup

import (
	"math/rand/v2"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Together, these limit the padding of resubmissions to about 5 kB per second, or 20 kB with encryption.
const (
	// resubmitInterval is the least time between two resubmissions if batches are padded.
	resubmitInterval = 4 * time.Second
	// isolatedAccounts is the number of accounts in a resubmission that get their own batch despite its padding.
	isolatedAccounts = 4
)

type accountNonce struct {
	account common.Address
	nonce   uint64
}

// submittedTx is a transaction that has been submitted and is still in the pool.
type submittedTx struct {
	slot accountNonce
	due  time.Time // when to resubmit it
}

// inheritDueTimes gives each replacement the due time of the transaction that it has pushed out of the pool. Otherwise,
// the transaction of a wallet that keeps raising its fee would never be overdue.
func inheritDueTimes(fresh []pendingTx, before, remaining map[common.Hash]submittedTx) {
	removed := map[accountNonce]time.Time{}
	for hash, tx := range before {
		if _, ok := remaining[hash]; !ok {
			removed[tx.slot] = tx.due
		}
	}
	for i, tx := range fresh {
		fresh[i].due = removed[accountNonce{tx.from, tx.nonce}]
	}
}

// overdueReporter returns a function that reports to the sequencer's client, and logs at most once per minute.
func (n *Node) overdueReporter() func(submitted time.Time) {
	warning := rate.Sometimes{Interval: time.Minute}
	return func(submitted time.Time) {
		n.from.Nodes.ReportOverdue(submitted)
		warning.Do(func() {
			n.from.Log.Warn().Time("submitted", submitted).
				Msg("a transaction is overdue; submitting it again, to several operators if possible")
		})
	}
}

// paddedSize returns the size to which a rollup's batches are padded, or 0.
func paddedSize(terms *Terms) int {
	switch {
	case terms.Encrypted:
		return encrypted.MinBytes
	case terms.Version >= derive.Version3:
		return derive.MinBatchBytes
	}
	return 0
}

// resubmission takes the overdue transactions of each account, and returns their batches. A leader that censors one
// account drops the entire batch, so accounts only share a batch to fill its padding. They are shuffled, so that each
// account is eventually apart from the censored ones.
func resubmission(accounts [][]pendingTx, paddedSize int) (out [][]pendingTx) {
	var shared []pendingTx
	size := 0
	for i, account := range rand.Perm(len(accounts)) {
		for _, tx := range accounts[account] {
			shared, size = append(shared, tx), size+tx.size()
		}
		if i < isolatedAccounts || size >= paddedSize || i == len(accounts)-1 {
			out, shared, size = append(out, splitBySize(shared)...), nil, 0
		}
	}
	return out
}

package rollup

import (
	"math/rand/v2"
	"time"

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

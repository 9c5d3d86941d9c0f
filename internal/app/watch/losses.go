package watch

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
)

// Losses finds the operators' validators that the beacon chain has slashed, and proves their losses to EigenLayer.
type Losses struct {
	Chain   *ethclient.Client
	Config  pod.Config
	Node    *beaconchain.Node
	MinGwei uint64 // A smaller loss is not worth the gas of its proof.
	Send    bool
}

// Prove checks once. It returns the transactions, and the validators whose loss is too small. It can return them
// together with an error, because an error for one validator must not stop the proofs for the others.
func (l Losses) Prove(ctx context.Context) (steps []pod.Step, small []pod.Standing, failed error) {
	found, failed := pod.FindStale(ctx, l.Chain, l.Config, l.Node, 1)
	for i, v := range found {
		if loss := v.CountsGwei - v.HasGwei; loss < l.MinGwei {
			small = append(small, pod.Standing{Index: new(int(v.Index)), Pubkey: v.Pubkey[:], Gwei: v.HasGwei,
				Text: fmt.Sprintf("slashed, but its loss of %s ETH is below --min-loss (operator %s)",
					enroll.FormatUnits(new(big.Int).SetUint64(loss), 9), v.Operator)})
			continue
		}
		done, err := pod.Report(ctx, l.Chain, l.Config, l.Node, &found[i], l.Send)
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("validator %d of operator %s: %w", found[i].Index,
				found[i].Operator, err))
		}
		steps = append(steps, done...)
	}
	return steps, small, failed
}

// Repeat calls check at every interval until ctx ends, and reports each result to job. It retries sooner after an
// error, which may be temporary.
func Repeat(ctx context.Context, every time.Duration, job *health.Job, note func(string), check func() error) error {
	for retry := backoff.New(5*time.Second, every); ; {
		err, wait := check(), every
		job.Report(err)
		if err == nil {
			retry.Reset()
		} else if ctx.Err() == nil {
			wait = retry.Next()
			note(fmt.Sprintf("check failed, retrying in %s: %v", wait, err))
		}
		if err := clock.Sleep(ctx, wait); err != nil {
			return err
		}
	}
}

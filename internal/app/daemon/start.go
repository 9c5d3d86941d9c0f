package daemon

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator"
)

// startRetry is the longest interval between two attempts to reach a dependency at startup.
const startRetry = 2 * time.Second

// genesisFiles returns the paths at which a service stores the genesis state: in its data directory, and next to the
// deployment file, where other services can use it too.
func genesisFiles(dataDir, deployment string) []string {
	return []string{filepath.Join(dataDir, "genesis.json"), registry.RecordFile(deployment)}
}

// AwaitStart reads the genesis state from files or from L1, verifies it, and saves the result next to the first file.
// If L1 is unreachable or behind, it returns what an earlier call has saved. Without that, it waits until the chain's
// start is finalized. It returns an InputError if an up-to-date L1 contradicts the configuration.
func AwaitStart(
	ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, log zerolog.Logger, files ...string,
) (*registry.Start, error) {
	file := verifiedFile[registry.SavedStart]{deployment: d, log: log}
	if len(files) > 0 {
		file.path = verifiedPath(files[0])
	}
	saved := file.load()
	return Await(ctx, log, ethereumDependency, func() (*registry.Start, error) {
		start, err := registry.LoadStart(ctx, l1, d, files...)
		if err == nil {
			file.save(start.Saved())
			return start, nil
		}
		if err = classifyStartError(ctx, l1, d, err); saved == nil || !isTemporary(ctx, err) {
			return nil, err
		}
		log.Warn().Err(err).Msg("failed to read from L1; starting from the genesis that was verified earlier")
		return saved.Start()
	})
}

// isTemporary reports whether Await would retry after err.
func isTemporary(ctx context.Context, err error) bool {
	return ctx.Err() == nil && !errors.As(err, new(InputError))
}

// classifyStartError returns a failure to read the contracts as an InputError, unless waiting can fix it.
func classifyStartError(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, err error) error {
	switch {
	case errors.Is(err, chain.ErrUnavailable), errors.Is(err, registry.ErrNotStarted):
		return err
	case errors.Is(err, chain.ErrConflict):
		return InputError{err}
	}
	head, behind := currentHead(ctx, l1)
	switch {
	case behind != nil:
		return fmt.Errorf("%w (reading the contracts failed: %s)", behind, err.Error())
	case head.Number < d.DeployedAtBlock:
		return fmt.Errorf("the Ethereum node is at block %d, before the deployment in block %d; it may still be "+
			"syncing", head.Number, d.DeployedAtBlock)
	case !errors.Is(err, chain.ErrNoContract):
		return InputError{err}
	}
	view := l1.At(head)
	err = errors.Join(view.Require(ctx, "light_client", d.LightClient),
		view.Require(ctx, "espresso_avs", d.EspressoAVS))
	switch {
	case err == nil:
		return errors.New("waiting for Ethereum to finalize the deployment of the contracts")
	case errors.Is(err, chain.ErrNoContract):
		return InputError{err}
	}
	return err
}

// currentHead returns the latest L1 block. It returns an error if an endpoint is syncing or has stalled, because
// something that is missing from its latest block may exist on Ethereum.
func currentHead(ctx context.Context, l1 *chain.Chain) (types.L1Ref, error) {
	head, err := l1.Head(ctx)
	if err != nil {
		return head, err
	}
	syncing := l1.Each(ctx, func(ctx context.Context, c *ethclient.Client) error {
		if p, err := c.SyncProgress(ctx); err != nil || p == nil || p.CurrentBlock >= p.HighestBlock {
			return errors.New("not syncing") // Many providers do not support this request.
		}
		return nil
	}) == nil
	if syncing {
		return head, fmt.Errorf("the Ethereum node is still syncing, and is at block %d", head.Number)
	}
	at, err := blockTime(ctx, l1, head)
	if err == nil && time.Since(at) > health.ChainTimeout {
		err = fmt.Errorf("the Ethereum node is syncing or has stalled: its latest block, %d, is from %s", head.Number,
			at.UTC().Format(time.RFC3339))
	}
	return head, err
}

func blockTime(ctx context.Context, l1 *chain.Chain, block types.L1Ref) (time.Time, error) {
	header, err := l1.Header(ctx, block.Hash)
	if err != nil {
		return time.Time{}, err
	}
	return time.Unix(int64(header.Time), 0), nil
}

type registrationWaitKey struct{}

// WithRegistrationWait returns a context in which a node waits for its key to be registered instead of failing.
func WithRegistrationWait(ctx context.Context) context.Context {
	return context.WithValue(ctx, registrationWaitKey{}, true)
}

// AwaitNode creates the operator node. It needs no L1 if the store has blocks and knows the key. Otherwise, it waits
// until the operator's registration is finalized, and a node with an empty store syncs from the latest checkpoint. It
// returns an InputError if the key is not registered at all, or if the store belongs to a different chain.
func AwaitNode(
	ctx context.Context, cfg operator.Config, out operator.Dependencies, l1 operator.Ethereum,
) (*operator.Node, error) {
	for {
		node, err := operator.Open(ctx, cfg, out)
		if errors.Is(err, operator.ErrOtherChain) {
			return nil, InputError{err}
		}
		if !errors.Is(err, operator.ErrNotMember) {
			return node, err
		}
		if out.Members, err = awaitRegistration(ctx, l1, out.Keeper.Public(), out.Log); err != nil {
			return nil, err
		}
	}
}

// awaitRegistration returns the operator set at the finalized L1 block, once it includes key or the key's operator has
// left. It returns an InputError if the latest block does not include the key either, unless ctx is from
// WithRegistrationWait.
func awaitRegistration(ctx context.Context, l1 operator.Ethereum, key *bls.PublicKey,
	log zerolog.Logger) ([]committee.Member, error) {
	hasKey := func(m committee.Member) bool { return m.Key.Equal(key) }
	var checked types.L1Ref // Reading the operator set is expensive, so it is read once per finalized block.
	var pending error       // The result for that block.
	registration := Dependency{"membership", "the operator set on Ethereum (l1_rpc)"}
	return Await(ctx, log, registration, func() ([]committee.Member, error) {
		final, err := l1.Finalized(ctx)
		if err != nil {
			return nil, err
		}
		if final == checked {
			return nil, pending
		}
		members, _, err := l1.Table(ctx, final)
		if err != nil || slices.ContainsFunc(members, hasKey) {
			return members, err
		}
		if former, err := l1.FormerOwner(ctx, key); err != nil || former != (types.Address{}) {
			return members, err
		}
		_, behind := currentHead(ctx, l1.Chain)
		head, err := l1.Chain.Head(ctx)
		if err != nil {
			return nil, err
		}
		if members, _, err = l1.Table(ctx, head); err != nil {
			return nil, err
		}
		switch {
		case slices.ContainsFunc(members, hasKey):
			pending = errors.New("waiting for Ethereum to finalize this operator's registration")
		case behind != nil:
			return nil, fmt.Errorf("this BLS key is not registered yet, but %w", behind)
		case ctx.Value(registrationWaitKey{}) == nil:
			return nil, InputError{operator.ErrNotMember}
		default:
			pending = errors.New("this BLS key is not registered yet: run `espresso operator register` if you have " +
				"not. The node starts once Ethereum has finalized the registration")
		}
		checked = final
		return nil, pending
	})
}

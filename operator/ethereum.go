package operator

import (
	"context"

	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/convictions"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/history"
	"github.com/espresso-avs/espresso/operator/internal/keyguard"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/internal/membership"
	"github.com/espresso-avs/espresso/operator/internal/resumption"
)

// finalizedChain is the node's read-only access to finalized Ethereum blocks. The Ethereum type implements it.
type finalizedChain interface {
	epochs.TableSource
	Watch(ctx context.Context) <-chan types.L1Ref
	Header(ctx context.Context, hash types.Hash) (*gethtypes.Header, error)
}

// Ethereum reads the contracts of one deployment from L1.
type Ethereum struct {
	*chain.Chain
	reader     *registry.Reader
	deployment *deployment.Deployment
}

// The node finds these optional interfaces of its L1 with type assertions.
var (
	_ l1reader.EventSource     = Ethereum{}
	_ l1reader.ReleaseSource   = Ethereum{}
	_ l1reader.SlashSource     = Ethereum{}
	_ l1reader.EjectionSource  = Ethereum{}
	_ l1reader.SlasherSource   = Ethereum{}
	_ history.CheckpointSource = Ethereum{}
	_ membership.FormerSource  = Ethereum{}
	_ resumption.Source        = Ethereum{}
)

// NewEthereum returns a reader for deployment d on chain c.
func NewEthereum(c *chain.Chain, d *deployment.Deployment) Ethereum {
	return Ethereum{c, registry.NewReader(c, d), d}
}

// Table returns the operators and their sockets at a finalized block. Results are cached by block hash.
func (e Ethereum) Table(ctx context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	t, err := e.reader.Table(ctx, at)
	if err != nil {
		return nil, nil, err
	}
	return t.Members, t.Sockets, nil
}

// Releases returns the software releases that the AVS admin announced in the given range of L1 blocks.
func (e Ethereum) Releases(ctx context.Context, from, to uint64) ([]registry.Release, error) {
	return registry.Releases(ctx, e.Chain, e.deployment, max(from, e.deployment.DeployedAtBlock), to)
}

// News returns the checkpoints and slashes in a range of L1 blocks, and any pending ejection of the operator.
func (e Ethereum) News(
	ctx context.Context, operator types.Address, from uint64, to types.L1Ref,
) (*registry.News, error) {
	return registry.ReadNews(ctx, e.Chain, e.deployment, operator, from, to)
}

// SlashedPart returns the fraction of the operator's stake that has been slashed as of an L1 block.
func (e Ethereum) SlashedPart(ctx context.Context, operator types.Address, at types.L1Ref) (float64, error) {
	return registry.SlashedPart(ctx, e.Chain, e.deployment, operator, at)
}

// PendingEjection returns the operator's pending ejection, or nil if there is none. It reads the latest L1 block,
// because the time to contest also passes while Ethereum does not finalize.
func (e Ethereum) PendingEjection(ctx context.Context, operator types.Address) (*registry.Ejection, error) {
	head, err := e.Head(ctx)
	if err != nil {
		return nil, err
	}
	return registry.PendingEjection(ctx, e.Chain, e.deployment, operator, head)
}

// CheckSlashers returns an error unless the slashers of both operator sets at an L1 block can verify timeouts that name
// elected lanes.
func (e Ethereum) CheckSlashers(ctx context.Context, at types.L1Ref) error {
	return l1reader.CheckSlashers(ctx, e.Chain, e.deployment, at)
}

// FormerOwner returns the operator that last joined with a key, if the finalized stake table no longer has that
// operator. Otherwise it returns the zero address.
func (e Ethereum) FormerOwner(ctx context.Context, key *bls.PublicKey) (types.Address, error) {
	return membership.FormerOwner(ctx, e.Chain, e.deployment, key)
}

// convictionSource is an L1 that has the slasher contracts. The Ethereum type implements it.
type convictionSource interface {
	convictionsOf(operator types.Address) keyguard.Convictions
}

var _ convictionSource = Ethereum{}

func (e Ethereum) convictionsOf(operator types.Address) keyguard.Convictions {
	return convictions.Reader{Chain: e.Chain, Deployment: e.deployment, Operator: operator}
}

// LatestAnchor returns the latest checkpoint as of the finalized L1 block.
func (e Ethereum) LatestAnchor(ctx context.Context) (*registry.Anchor, error) {
	return registry.LatestAnchor(ctx, e.Chain, e.deployment)
}

package operator

import (
	"context"
	"errors"
	"runtime"
	"time"

	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/vault"
)

// protoKeyShares is the protocol for sending shares of decryption keys to the operator that combines them.
var protoKeyShares = p2p.Protocol{Name: "keyshares", MaxRequest: decryption.MaxMessage, MaxResponse: 0,
	Timeout: 2 * time.Second, Concurrent: 256, PerPeer: decryption.MaxRequests, Rate: 1000}

// openDecryption creates the service that produces the keys for encrypted transactions.
func (n *Node) openDecryption() error {
	cfg := decryption.Config{
		Self: n.self, Separator: n.deps.Start.Domain.Separator(), Params: n.deps.Start.Params, Chain: finalBlocks{n},
		Network: shareNetwork{n.network}, Committee: n.tables.TableOrStored, DecryptShare: n.decryptShare,
		Submit: n.proposer.SubmitDuty, Workers: runtime.GOMAXPROCS(0) / 2, Now: n.deps.Now, Log: n.deps.Log,
		HubsDue: n.hubsAreDue,
	}
	if change := n.deps.simulation.Decryption; change != nil {
		change(n.parts(), &cfg)
	}
	n.decryption = decryption.New(cfg)
	n.network.Handle(protoKeyShares, func(_ context.Context, from p2p.Caller, b []byte) ([]byte, error) {
		return nil, n.decryption.Receive(from.Operator, b)
	})
	n.registry.MustRegister(n.decryption.Metrics()...)
	return nil
}

func (n *Node) decryptShare(public [64]byte, share [128]byte) ([128]byte, error) {
	signer, ok := n.signer.(vault.ShareDecrypter)
	if !ok {
		return [128]byte{}, errors.New("the signer does not support encrypted transactions")
	}
	return signer.DecryptShare(public, share)
}

// shareNetwork adapts the peer-to-peer network to decryption.Network.
type shareNetwork struct{ *p2p.Network }

// SendShares implements decryption.Network.
func (s shareNetwork) SendShares(ctx context.Context, to types.Address, message []byte) error {
	_, err := s.Request(ctx, to, protoKeyShares, message)
	return err
}

// indexPoll is the time between two checks of the indexer's lag.
const indexPoll = time.Second

// finalBlocks implements decryption.Chain with the decided blocks in the node's store.
type finalBlocks struct{ n *Node }

// Tip implements decryption.Chain.
func (f finalBlocks) Tip() types.Height {
	if tip := f.n.disk.Tip(); tip != nil {
		return tip.Height
	}
	return 0
}

// Read implements decryption.Chain.
func (f finalBlocks) Read(ctx context.Context, h types.Height) (*types.Block, *availability.Data, error) {
	n := f.n
	indexed, err := f.await(ctx, h)
	if err != nil || n.tables.Newest().Protocol() < decryption.FirstProtocol {
		return nil, nil, err
	}
	b, err := n.disk.BlockAt(h)
	if errors.Is(err, store.ErrNotFound) { // The node started from a later checkpoint.
		return nil, nil, nil
	}
	if err != nil || b.Header.PayloadSize < encrypted.MinKeysBytes {
		return b, nil, err
	}
	if expired, err := n.disk.Expired(b, n.retain); err != nil || expired {
		return b, nil, err
	}
	if com, ok := n.tables.TableOrStored(b.Slot.Epoch); !ok || com.Hubs() != nil || com.Dealt() == nil {
		return b, nil, nil
	}
	if missing, err := n.indexer.IsMissing(b); err != nil || missing {
		return b, nil, err // Waiting for an old payload would delay the keys of all later blocks.
	}
	read := n.data.Retrieve
	if indexed {
		read = n.readPayload // This does not store a payload again that storage.shares_only has deleted.
	}
	data, err := read(ctx, b)
	return b, data, err
}

// await waits until the indexer has retrieved the payload at height h. If the indexer is far behind a current chain,
// await only waits until the block is final, and returns false.
func (f finalBlocks) await(ctx context.Context, h types.Height) (indexed bool, err error) {
	n := f.n
	for {
		at, tip := n.progress.IndexedHeight(), f.Tip()
		if h <= at {
			return true, nil
		}
		wait := indexPoll
		if at+indexer.MaxLag < tip && n.isCurrent(tip) {
			if wait /= 20; h <= tip {
				return false, nil
			}
		}
		poll, cancel := context.WithTimeout(ctx, wait)
		_ = n.progress.AwaitIndexed(poll, h) // The loop checks the outcome.
		if cancel(); ctx.Err() != nil {
			return false, ctx.Err()
		}
	}
}

package remote

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrOtherNetwork means that a RemoteLightClient verifies the checkpoints of a different sequencer network.
var ErrOtherNetwork = errors.New("the light client on the second chain belongs to a different network than the " +
	"deployment file")

// LightClient is a deployed RemoteLightClient.
type LightClient struct {
	Address  common.Address
	chain    deploy.Backend
	contract *bindings.RemoteLightClientCaller
	domain   types.Hash
}

// Open returns the RemoteLightClient at an address, or an error if there is none.
func Open(ctx context.Context, chain deploy.Backend, address common.Address) (*LightClient, error) {
	contract, err := bindings.NewRemoteLightClientCaller(address, chain)
	if err != nil {
		return nil, err
	}
	l, opts := &LightClient{Address: address, chain: chain, contract: contract}, &bind.CallOpts{Context: ctx}
	if _, err = contract.LIFETIME(opts); err == nil {
		l.domain, err = contract.DOMAIN(opts)
	}
	if err != nil {
		return nil, fmt.Errorf("read the RemoteLightClient %s (check the address, and that the RPC serves the second "+
			"chain): %w", address, err)
	}
	return l, nil
}

// CheckNetwork returns ErrOtherNetwork unless the contract verifies the checkpoints of the deployment's network.
func (l *LightClient) CheckNetwork(d *deploy.Deployment) error {
	if l.domain != d.Domain().Separator() {
		return ErrOtherNetwork
	}
	return nil
}

// ReaderOf returns the address of the namespace reader that a RemoteLightClient creates in its constructor, after its
// certificate verifier.
func ReaderOf(light common.Address) common.Address { return crypto.CreateAddress(light, 2) }

// Status describes a RemoteLightClient, and compares it with the light client on Ethereum.
type Status struct {
	LightClient    common.Address `json:"light_client"`
	Reader         common.Address `json:"namespace_reader"`
	Owner          common.Address `json:"owner"`
	Height         uint64         `json:"height"`
	BlockHash      types.Hash     `json:"block_hash"`
	Epoch          uint64         `json:"epoch"`
	EthereumHeight uint64         `json:"ethereum_height"`
	EthereumHash   types.Hash     `json:"ethereum_block_hash"`
	Lifetime       uint64         `json:"lifetime_seconds"`
	Expires        time.Time      `json:"expires"` // when the newest stake table expires
	Expired        bool           `json:"expired"`
	// Strict is set if each checkpoint must extend the previous one.
	Strict bool `json:"strict_checkpoints"`
	// Confirmed is set if the light client's block is known to be on the same chain as Ethereum's. See Confirm.
	Confirmed bool `json:"confirmed"`
	// TablesCompared counts the stake tables that both light clients know, starting at the earlier of their epochs.
	TablesCompared int `json:"tables_compared"`
	// Conflict describes a block or a stake table that differs from the one on Ethereum.
	Conflict string `json:"conflict,omitempty"`
}

// Status reads the contract at the second chain's newest block, and compares it with the light client on Ethereum.
func (l *LightClient) Status(ctx context.Context, l1 deploy.Backend, d *deploy.Deployment) (*Status, error) {
	head, err := l.chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read the second chain's newest block: %w", err)
	}
	at := &bind.CallOpts{Context: ctx, BlockNumber: head.Number}
	final, finalErr := l.contract.Finalized(at)
	root, rootErr := l.contract.NextRoot(at)
	expires, expiresErr := l.contract.TableExpiry(at, root.Epoch+1)
	owner, ownerErr := l.contract.OWNER(at)
	reader, readerErr := l.contract.READER(at)
	lifetime, lifetimeErr := l.contract.LIFETIME(at)
	strict, strictErr := deploy.IsStrict(at, l.chain, l.Address)
	if err := errors.Join(finalErr, rootErr, expiresErr, ownerErr, readerErr, lifetimeErr, strictErr); err != nil {
		return nil, fmt.Errorf("read the light client on the second chain: %w", err)
	}
	s := &Status{
		LightClient: l.Address,
		Reader:      reader,
		Owner:       owner,
		Height:      final.Height,
		BlockHash:   final.BlockHash,
		Epoch:       final.Epoch,
		Lifetime:    lifetime,
		Expires:     time.Unix(int64(expires), 0).UTC(),
		Expired:     head.Time > expires,
		Strict:      strict,
	}
	ethereum, err := d.LightClientCaller(l1)
	if err != nil {
		return nil, err
	}
	return s, l.compare(at, ethereum, s, root.Epoch+1)
}

// compare fills in the fields of s that depend on Ethereum's light client.
func (l *LightClient) compare(at *bind.CallOpts, ethereum *bindings.LightClientCaller, s *Status, newest uint64) error {
	latest := &bind.CallOpts{Context: at.Context}
	final, err := ethereum.Finalized(latest)
	if err != nil {
		return fmt.Errorf("read the light client on Ethereum: %w", err)
	}
	s.EthereumHeight, s.EthereumHash = final.Height, final.BlockHash
	s.Confirmed = final.Height == s.Height && final.BlockHash == s.BlockHash
	if final.Height == s.Height && final.BlockHash != s.BlockHash {
		s.Conflict = fmt.Sprintf("the block at height %d differs from the one on Ethereum", s.Height)
	}
	// Ethereum knows at most the two epochs after that of its block.
	for epoch := min(s.Epoch, final.Epoch); epoch <= min(newest, final.Epoch+2); epoch++ {
		here, hereErr := l.contract.TableOf(at, epoch)
		there, thereErr := ethereum.TableOf(latest, epoch)
		if err := errors.Join(hereErr, thereErr); err != nil {
			return fmt.Errorf("read the stake table of epoch %d: %w", epoch, err)
		}
		if types.Hash(here).IsZero() || types.Hash(there).IsZero() {
			continue
		}
		if s.TablesCompared++; here != there {
			s.Conflict = fmt.Sprintf("the stake table of epoch %d differs from the one on Ethereum", epoch)
		}
	}
	return nil
}

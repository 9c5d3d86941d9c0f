package pod

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Source specifies where the beacon chain proofs for a pod come from. If it has both a beacon node and a file, proofs
// in the file are reused while they are valid, and new ones are generated and saved there. Without a node, the file
// must already contain the proofs, for example from another machine.
type Source struct {
	Node *beaconchain.Node // may be nil
	File string            // may be empty
	// Validators lists the validators to verify. If it is nil, all that withdraw to the pod are used, and finding them
	// requires a whole beacon state.
	Validators []beaconchain.Pubkey
}

// wants reports whether a validator should be verified.
func (s *Source) wants(key []byte) bool {
	return len(s.Validators) == 0 || slices.Contains(s.Validators, beaconchain.Pubkey(key))
}

// proofsVersion is the format version of a file of saved proofs. It must be increased whenever the meaning of the file
// changes.
const proofsVersion = 1

// Proofs holds proofs about a pod's validators at one beacon block. They need no trust, because the contracts verify
// them.
type Proofs struct {
	Version int            `json:"version"`
	Kind    Kind           `json:"for"` // Either Verify or ProveBalances.
	ChainID uint64         `json:"chain_id"`
	Pod     common.Address `json:"pod"`
	// Time is the timestamp of the execution block that has the beacon block's root.
	Time     uint64        `json:"execution_time"`
	Block    common.Hash   `json:"beacon_block_root"`
	Root     common.Hash   `json:"root"` // The root of the state, or of the list of balances.
	Proof    hexutil.Bytes `json:"proof"`
	Provable []Provable    `json:"validators"`
	Others   []Standing    `json:"others,omitempty"` // Validators of the pod that cannot be proven.
}

// Provable is a validator with its proof.
type Provable struct {
	Index  uint64        `json:"index"`
	Pubkey hexutil.Bytes `json:"pubkey"`
	Gwei   uint64        `json:"gwei"`
	Leaves []common.Hash `json:"leaves"` // The validator's eight fields, or the leaf with its balance.
	Proof  hexutil.Bytes `json:"proof"`
}

func (p *Provable) hash() beaconchain.Root {
	return beaconchain.PubkeyHash(beaconchain.Pubkey(p.Pubkey))
}

// readProofs reads a proofs file, and checks that it is for this pod and purpose. It returns nil if there is no file.
func (p *Pod) readProofs(file string, kind Kind) (*Proofs, error) {
	if file == "" {
		return nil, nil //nolint:nilnil // a missing file is not an error
	}
	raw, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil //nolint:nilnil // a missing file is not an error
	}
	if err != nil {
		return nil, fmt.Errorf("read the proofs: %w", err)
	}
	out := new(Proofs)
	if err := json.Unmarshal(raw, out); err != nil {
		return nil, refused("%s is not a valid proofs file: %v", file, err)
	}
	switch {
	case out.Version != proofsVersion:
		return nil, refused("%s has version %d, but this binary reads version %d: generate the proofs with the same "+
			"release", file,
			out.Version, proofsVersion)
	case out.Kind != kind:
		return nil, refused("the proofs in %s are for %q, not for %q: use a different file", file, out.Kind, kind)
	case out.Pod != p.Address || out.ChainID != p.cfg.Deployment.ChainID:
		return nil,
			refused("the proofs in %s are for pod %s on chain %d, but yours is %s on chain %d: use a different file",
				file,
				out.Pod, out.ChainID, p.Address, p.cfg.Deployment.ChainID)
	}
	for _, v := range out.Provable {
		if len(v.Pubkey) != len(beaconchain.Pubkey{}) || len(v.Leaves) == 0 {
			return nil, refused("%s is damaged: delete it and generate the proofs again", file)
		}
	}
	return out, nil
}

// usable reports whether the pod would still accept proofs of withdrawal credentials. They must be newer than the pod's
// latest checkpoint, and the EIP-4788 contract must still have their root. It stores roots for about 27 hours, and a
// reorg can replace them.
func (p *Pod) usable(ctx context.Context, proofs *Proofs) (bool, error) {
	latest, err := p.latestCheckpoint(ctx)
	if err != nil || proofs.Time <= latest {
		return false, err
	}
	root, err := p.pod.GetParentBlockRoot(&bind.CallOpts{Context: ctx}, proofs.Time)
	if revert.Is(err, "TimestampOutOfRange") || revert.Is(err, "InvalidEIP4788Response") {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read the beacon block root: %w", revert.Explain(err))
	}
	return root == proofs.Block, nil
}

// latestCheckpoint returns the timestamp of the open EigenPod checkpoint, or else of the last one, or else 0.
func (p *Pod) latestCheckpoint(ctx context.Context) (uint64, error) {
	if !p.Exists {
		return 0, nil
	}
	open, openErr := p.pod.CurrentCheckpointTimestamp(&bind.CallOpts{Context: ctx})
	last, lastErr := p.pod.LastCheckpointTimestamp(&bind.CallOpts{Context: ctx})
	if err := errors.Join(openErr, lastErr); err != nil {
		return 0, fmt.Errorf("read the pod's checkpoint: %w", revert.Explain(err))
	}
	return max(open, last), nil
}

// awaitBlockAfterCheckpoint waits until the newest block is newer than the pod's latest checkpoint, because the pod
// rejects proofs from the block in which a checkpoint started.
func (p *Pod) awaitBlockAfterCheckpoint(ctx context.Context) error {
	latest, err := p.latestCheckpoint(ctx)
	if err != nil {
		return err
	}
	return poll(ctx, func() (bool, error) {
		head, err := p.chain.HeaderByNumber(ctx, nil)
		if err != nil {
			return false, fmt.Errorf("read the newest block: %w", err)
		}
		return head.Time > latest, nil
	})
}

// newProofs returns a Proofs without any validators, for the parent beacon block of the newest execution block. It
// returns an error if the beacon node is not synced.
func (p *Pod) newProofs(ctx context.Context, node *beaconchain.Node, kind Kind) (*Proofs, error) {
	head, _, err := syncedHead(ctx, p.chain, node)
	if err != nil {
		return nil, err
	}
	return &Proofs{Version: proofsVersion, Kind: kind, ChainID: p.cfg.Deployment.ChainID, Pod: p.Address,
		Time: head.Time, Block: *head.ParentBeaconRoot}, nil
}

// save writes proofs to the source's file, if it has one.
func (s *Source) save(proofs *Proofs) error {
	if s.File == "" {
		return nil
	}
	if err := writeFile(s.File, proofs); err != nil {
		return fmt.Errorf("write the proofs: %w", err)
	}
	return nil
}

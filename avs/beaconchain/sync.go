package beaconchain

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
)

// Errors of Node.SyncedHead.
var (
	// ErrSyncing means that the beacon node itself reports that its view of the chain is not current.
	ErrSyncing = errors.New("the beacon node is not synced")
	// ErrBehind means that the beacon node lacks a block that the execution layer already has.
	ErrBehind = errors.New("the beacon node is behind the execution layer")
)

// maxSyncDistance is how many slots a node's head may be behind the clock. Some clients report is_syncing: false while
// they have no peers, and a healthy network does not miss a whole epoch of blocks.
const maxSyncDistance = 32

// SyncedHead returns the slot of the node's head, if the node has reached a given execution block. parent is the parent
// beacon block root in that execution block's header. Before Gloas, the state at that slot includes the execution
// block's deposits and requests. Since Gloas, only a later beacon block applies them.
//
// It returns ErrSyncing or ErrBehind otherwise. Such a node omits recent deposits and exits from its responses without
// any error, so its responses must not be used to decide whether to send ETH.
func (n *Node) SyncedHead(ctx context.Context, parent Root) (slot uint64, err error) {
	if err := n.checkSyncing(ctx); err != nil {
		return 0, err
	}
	block, canonical, err := n.headerByID(ctx, "0x"+hex.EncodeToString(parent[:]))
	if errors.Is(err, errNotFound) || err == nil && (!canonical || block.Root() != parent) {
		return 0, fmt.Errorf("%w, or follows a different chain: its chain does not contain beacon block 0x%x",
			ErrBehind, parent)
	}
	if err != nil {
		return 0, fmt.Errorf("read beacon block 0x%x: %w", parent, err)
	}
	head, _, err := n.headerByID(ctx, "head")
	if err != nil {
		return 0, fmt.Errorf("read the beacon node's head: %w", err)
	}
	// The variable block is the parent of the beacon block that contains the execution block, so a synced node's head
	// must be at a later slot.
	if head.Slot <= block.Slot {
		return 0, fmt.Errorf("%w: its head is slot %d, and the newest execution block is after slot %d",
			ErrBehind, head.Slot, block.Slot)
	}
	return head.Slot, nil
}

func (n *Node) checkSyncing(ctx context.Context) error {
	var reply struct {
		Data *struct {
			Head       uint64 `json:"head_slot,string"`
			Distance   uint64 `json:"sync_distance,string"`
			Syncing    bool   `json:"is_syncing"`
			Optimistic bool   `json:"is_optimistic"`
			Offline    bool   `json:"el_offline"`
		} `json:"data"`
	}
	err := n.json(ctx, "/eth/v1/node/syncing", &reply)
	if err == nil && reply.Data == nil {
		err = errNoData
	}
	if err != nil {
		return fmt.Errorf("read the beacon node's sync status: %w", err)
	}
	switch d := reply.Data; {
	case d.Syncing || d.Distance > maxSyncDistance:
		return fmt.Errorf("%w: it is at slot %d, with %d slots left to sync", ErrSyncing, d.Head, d.Distance)
	case d.Offline:
		return fmt.Errorf("%w: its execution client is offline", ErrSyncing)
	case d.Optimistic:
		return fmt.Errorf("%w: its execution client has not validated its head (optimistic sync)", ErrSyncing)
	}
	return nil
}

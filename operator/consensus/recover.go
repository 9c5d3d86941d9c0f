package consensus

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// recoverState loads the state from which consensus resumes. Its Record is nil if the saved voting state (the safety
// record) is lost. The second result is then the epoch, era and view beyond which the key may sign again, if that is
// known.
func (c *Consensus) recoverState() (found hotshot.DiskState, recovery *hotshot.RecordRecovery, err error) {
	if !c.cfg.Silent() {
		if rank, lost := c.cfg.Signer.Protection().Comeback(); lost {
			recovery = &hotshot.RecordRecovery{Max: rank}
		} else {
			found.Record = hotshot.NewRecord(c.cfg.Machine.Genesis.Hash())
		}
	}
	if raw := c.cfg.Signer.Record(); found.Record != nil && len(raw) > 0 {
		record, err := hotshot.DecodeRecord(raw)
		if err != nil {
			return found, nil, fmt.Errorf("decode the consensus state in the safety record: %w. The record was left "+
				"unchanged: start the version of this program that last ran here. If that version cannot read it "+
				"either, follow \"If the node cannot read its safety record\" in docs/operators/keys.md. Never "+
				"move or delete the slashing protection database, because its signing history is intact and "+
				"prevents a slash", err)
		}
		if found.Record, err = dropVoteWithoutShares(record, c.cfg.Disk, c.cfg.Data.Holds); err != nil {
			return found, nil, err
		}
	}
	tip := c.cfg.Disk.Tip()
	agenda, err := hotshot.DecodeAgenda(tip.Agenda)
	if err != nil {
		return found, nil, err
	}
	if tip.Height > 0 {
		found.Tip = &hotshot.Decided{Block: c.cfg.Tip, Hash: tip.Hash, Tree: tip.Tree, Agenda: agenda}
	}
	if found.HandOver, err = c.cfg.Disk.HandOver(c.cfg.Tip.Slot.Epoch); err != nil &&
		!errors.Is(err, store.ErrNotFound) {
		return found, nil, err
	}
	if err := c.storeHandOverOf(found.Record); err != nil {
		return found, nil, err
	}
	if found.Blocks, err = c.cfg.Disk.Pending(); err != nil {
		return found, nil, err
	}
	c.seedDetector(&found)
	return found, recovery, nil
}

// storeHandOverOf stores the handover in the safety record r, unless the store has it. That is the proof that starts
// the record's epoch, which peers and clients need. The store lacks it if the node crashed right after syncing the
// record, or if the store was removed and has started from a checkpoint in an earlier epoch.
func (c *Consensus) storeHandOverOf(r *hotshot.Record) error {
	if r == nil || r.HandOver == nil {
		return nil
	}
	_, err := c.cfg.Disk.HandOver(r.HandOver.Into)
	if errors.Is(err, store.ErrNotFound) {
		return c.cfg.Disk.PutHandOver(r.HandOver)
	}
	return err
}

// seedDetector passes the stored certificates to the detector of duplicate signers. If all nodes restart together, they
// can then still tell each other which signatures they have seen.
func (c *Consensus) seedDetector(found *hotshot.DiskState) {
	if r := found.Record; r != nil {
		c.cfg.Doppelganger.Remember(&types.QCMsg{QC: r.HighQC})
		if r.HighTC != nil {
			c.cfg.Doppelganger.Remember(&types.TCMsg{TC: *r.HighTC})
		}
	}
	for _, b := range found.Blocks {
		c.cfg.Doppelganger.Remember(&types.QCMsg{QC: b.Cert})
	}
	for h, k := c.cfg.Tip.Height, 0; h > 0 && k < seedBlocks; h, k = h-1, k+1 {
		b, err := c.cfg.Disk.BlockAt(h)
		if err != nil {
			return // The block was pruned, or is not stored yet.
		}
		c.cfg.Doppelganger.Remember(&types.QCMsg{QC: b.Cert})
	}
}

// seedBlocks is the number of decided blocks that seedDetector reads. Any active voter appears in one of their
// certificates.
const seedBlocks = 64

// dropVoteWithoutShares removes the last vote from the saved voting state r if this node lacks the block or its shares
// of the payload. The record and the shares are synced concurrently, so a crash can keep only the record. The vote was
// not sent in that case, and must not be sent now, because it attests to stored shares (Rule R3). The voted view is
// kept, so no other vote is signed for it.
func dropVoteWithoutShares(r *hotshot.Record, blocks blockSource,
	holds func(*types.Block) (bool, error)) (*hotshot.Record, error) {
	if r.Vote == nil {
		return r, nil
	}
	verified := false
	b, err := blocks.Block(r.Vote.Block)
	if err == nil {
		verified, err = holds(b)
	}
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, fmt.Errorf("look up the block of the last vote: %w", err)
	}
	if verified {
		return r, nil
	}
	without := *r
	without.Vote = nil
	return &without, nil
}

package consensus

import (
	"errors"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/store"
)

// oneBlock is a block source with at most one block.
type oneBlock struct{ block *types.Block }

func (o oneBlock) Block(h types.Hash) (*types.Block, error) {
	if o.block == nil || o.block.Hash() != h {
		return nil, store.ErrNotFound
	}
	return o.block, nil
}

// The voting state and the payload shares that a vote attests to are synced concurrently. After a power failure, the
// state can therefore contain a vote whose shares are missing.
func TestDropVoteWithoutSharesAfterCrash(t *testing.T) {
	b := &types.Block{Words: types.Words{Slot: types.Slot{View: 9}, Height: 9}}
	vote := types.Vote{Slot: b.Slot, Block: b.Hash()}
	broken := errors.New("the disk is broken")
	for name, c := range map[string]struct {
		disk  oneBlock
		holds bool
		fault error
		again bool
		err   error
	}{
		"held":     {oneBlock{b}, true, nil, true, nil},
		"no share": {oneBlock{b}, false, nil, false, nil},
		"no block": {oneBlock{}, true, nil, false, nil},
		"no disk":  {oneBlock{b}, false, broken, false, broken},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := dropVoteWithoutShares(&hotshot.Record{Voted: 9, Vote: &vote}, c.disk,
				func(*types.Block) (bool, error) { return c.holds, c.fault })
			if !errors.Is(err, c.err) {
				t.Fatal(err)
			}
			if err == nil && (r.Voted != 9 || (r.Vote != nil) != c.again) {
				t.Errorf("record %+v", r)
			}
		})
	}
}

// A node must still start if a power failure lost the payload of its own proposal.
func TestSendProposalToleratesLostPayload(t *testing.T) {
	w := epochstest.NewGenesis(t, 4)
	com := w.Tables[0]
	disk, err := store.Open(t.TempDir(), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := disk.Close(); err != nil {
			t.Error(err)
		}
	}()
	data, err := availability.New(availability.Config{}, store.Unsynced{Store: disk}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := data.Open(0, com.Weights(), availability.Membership{Member: true}); err != nil {
		t.Fatal(err)
	}
	o := &executor{tables: epochs.NewTables(types.Address{}, types.DefaultParams(), com), data: data,
		log: zerolog.Nop()}
	b := &types.Block{Words: types.Words{Slot: types.Slot{View: 9}, Header: types.Header{Payload: types.Hash{1},
		PayloadSize: 5}},
		Namespaces: []types.Namespace{{ID: 1, End: 5, Count: 1}}}
	if err := o.sendProposal(t.Context(), &types.ProposalMsg{Block: b}); err != nil {
		t.Fatal(err)
	}
}

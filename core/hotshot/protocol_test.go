package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// makeReady informs every node that all operators support a protocol.
func (cl *cluster) makeReady(e types.Epoch, p types.Protocol) {
	for i := range cl.nodes {
		cl.step(types.OperatorIndex(i), "", hotshot.ProtocolReady{Epoch: e, Protocol: p,
			Cert: types.ReadyCert{Signers: types.NewBitmap(cl.replicasIn(e)...), Sig: types.Signature{1}}})
	}
}

func TestProtocolActivatesTwoEpochsAfterItsProposal(t *testing.T) {
	h := newClusterWith(t, 4, epochBlocks, nil, types.ProtocolBase)
	h.silent = true
	h.startEpochs()
	h.run(epochBlocks + 2)
	h.makeReady(1, types.ProtocolLatest)
	h.run(5*epochBlocks + 1)
	h.wantAgreement()
	for _, r := range h.nodes {
		proposed := 0
		for _, d := range r.decided {
			if p := d.Block.Header.Protocol(); p != 0 {
				proposed++
			}
			want := types.ProtocolBase
			if d.Agenda.Now.Epoch >= 3 {
				want = types.ProtocolLatest
			}
			if d.Agenda.Now.Protocol != want {
				t.Fatalf("height %d has protocol %d, want %d", d.Block.Height, d.Agenda.Now.Protocol, want)
			}
		}
		if proposed != 1 {
			t.Fatalf("%d headers propose a protocol", proposed)
		}
	}
}

// A node that does not support a scheduled protocol votes until it activates. It signs nothing afterward, even after a
// restart.
func TestUnsupportedProtocolStopsSigning(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(2)
	h.makeReady(0, types.ProtocolLatest+1)
	h.run(2 * epochBlocks)
	r := h.nodes[1]
	if len(r.outdated) != 1 || r.outdated[0] != (hotshot.UnsupportedProtocol{Epoch: 2, Protocol: types.ProtocolLatest +
		1}) {
		t.Fatalf("outdated: %v", r.outdated)
	}
	again := h.restart(1)
	h.step(1, "", hotshot.Start{})
	h.deliverAll()
	if len(again.outdated) != 1 {
		t.Fatalf("after a restart: %v", again.outdated)
	}
	for _, s := range again.signed {
		if epochOf(s) > 1 {
			t.Fatalf("signed %+v", s)
		}
	}
}

// A schedule that only uses the base protocol keeps the old encoding, so that an older release can read it.
func TestEncodeAgendaUsesOldVersionForBaseProtocol(t *testing.T) {
	genesis := types.Genesis(types.GenesisParams{})
	old, next := hotshot.EncodeAgenda(hotshot.GenesisAgenda(genesis)),
		hotshot.EncodeAgenda(hotshot.FirstAgenda(genesis, 2))
	if old[0] != 2 || next[0] != 3 || len(next) != len(old)+3*2+1 {
		t.Fatalf("versions %d and %d, %d and %d bytes", old[0], next[0], len(old), len(next))
	}
	plan := (len(old)-1-len(types.Hash{}))/3 + 2
	for i := range 3 {
		next[1+len(types.Hash{})+(i+1)*plan-1] = 1 // set each epoch back to the base protocol
	}
	for _, b := range [][]byte{old, next} {
		a, err := hotshot.DecodeAgenda(b)
		if err == nil && string(hotshot.EncodeAgenda(a)) != string(b) {
			t.Fatal("read what is not canonical")
		}
	}
}

func TestMachineRunsNoProtocolAboveItsLimit(t *testing.T) {
	h := newClusterWith(t, 4, epochBlocks, nil, types.ProtocolLatest-1)
	h.silent, h.cfg.Newest = true, types.ProtocolLatest-1
	for i := range types.OperatorIndex(4) {
		h.restart(i)
	}
	h.startEpochs()
	h.makeReady(0, types.ProtocolLatest)
	if h.run(2 * epochBlocks); len(h.nodes[1].outdated) != 1 {
		t.Errorf("at the activation, the node reports %v", h.nodes[1].outdated)
	}
	h.cfg.Committees, h.cfg.Newest = h.newTableSet(), types.ProtocolLatest-2
	if _, err := hotshot.New(h.cfg, hotshot.DiskState{}); err == nil {
		t.Error("a machine starts in an epoch with a newer protocol")
	}
}

package sim

import (
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// showReady passes a node a certificate that 90% of the stake can run the newest protocol version, once per view
// timeout, until the node's epoch runs that protocol. The certificate only exists if enough operators have seen the
// release notice on L1.
func (r *replica) showReady() {
	w := r.w
	if w.cfg.EpochBlocks == 0 || w.cfg.Protocol != 0 || r.machine == nil {
		return
	}
	e := w.epochs[r.machine.Rank().Epoch]
	if e == nil || e.com.Protocol() >= types.ProtocolLatest {
		return
	}
	r.passReady(e, types.Ready{Epoch: e.com.Epoch(), Protocol: types.ProtocolLatest})
	r.afterMs(w.cfg.TauMs, r.showReady)
}

// selectHubs passes a node the certificate for Config.SelectHubs in its current epoch, ten times per view timeout.
func (r *replica) selectHubs() {
	w := r.w
	if w.cfg.SelectHubs == nil || r.machine == nil {
		return
	}
	at := r.machine.Rank().Epoch
	if e, size := w.epochs[at], w.cfg.SelectHubs[at]; e != nil && size != 0 {
		r.passReady(e, types.Ready{Epoch: at, Protocol: e.com.Protocol(), HubsFrom: size})
	}
	r.afterMs(w.cfg.TauMs/10, r.selectHubs)
}

// passReady passes a node the certificate for a statement, if the operators that have seen the notice can create it.
func (r *replica) passReady(e *epoch, said types.Ready) {
	w := r.w
	var sigs []types.Signature
	var signers types.Bitmap
	for index, op := range e.operatorOf {
		if w.hasSeenNotice(op) {
			sigs, signers = append(sigs, w.scheme.sign(op, w.digest(said))), signers.With(types.OperatorIndex(index))
		}
	}
	if weight, err := e.com.Weight(signers); err != nil || weight < types.ReadyWeight(e.table.Total()) {
		return
	}
	sum, err := w.scheme.Aggregate(sigs)
	if err != nil {
		w.violate("aggregate readiness signatures: %v", err)
		return
	}
	r.step("", hotshot.ProtocolReady{Epoch: said.Epoch, Protocol: said.Protocol, HubsFrom: said.HubsFrom,
		Cert: types.ReadyCert{Signers: signers, Sig: sum}})
}

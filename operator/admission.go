package operator

import "github.com/espresso-avs/espresso/operator/internal/admission"

// openAdmission creates the gate that every submission of a client passes.
func (n *Node) openAdmission() error {
	n.admission = admission.New(admission.Config{
		TxBytes:           n.txLimit(),
		BlockBytes:        n.cfg.Payload.MaxBytes,
		ReservedBlobsOnly: n.cfg.Blobs.ReservedOnly,
		Self:              n.self,
		Meter:             n.network,
		Tables:            n.tables,
		Pool:              n.pool,
		Batches:           n.batches,
		Decryption:        n.decryption,
		FairOrder:         n.fairOrder,
		Traces:            n.progress.Traces,
		IsMember:          func() bool { return n.tables.Membership(n.progress.Epoch()).Member },
		IsRecent:          func() bool { return n.isRecent(n.progress.IndexedHeight()) },
		IsFinal:           n.viaHubs.IsFinal,
		Epoch:             n.progress.Epoch,
		Peers:             n.connectedPeers,
		Ordered:           n.progress.NewBytes,
		Now:               n.deps.Now,
	})
	return nil
}

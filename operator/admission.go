package operator

import "github.com/espresso-avs/espresso/operator/internal/admission"

// openAdmission creates the gate that every submission of a client passes.
func (n *Node) openAdmission() error {
	n.admission = admission.New(admission.Config{
		TxBytes:           n.txLimit(),
		BlockBytes:        n.cfg.Payload.MaxBytes,
		ReservedBlobsOnly: n.cfg.Blobs.ReservedOnly,
		Tables:            n.tables,
		Pool:              n.pool,
		Batches:           n.batches,
		Decryption:        n.decryption,
		FairOrder:         n.fairOrder,
		Traces:            n.progress.Traces,
		Uplink:            n.network.Uplink,
		Sendable:          n.sendableRate,
		Now:               n.deps.Now,
	})
	return nil
}

// sendableRate implements admission.Config.Sendable.
func (n *Node) sendableRate() int {
	if n.batches.TwoHops() {
		return n.network.Uplink() * 2 / 3
	}
	return n.network.Uplink() / max(1, n.network.Connected()) // Each peer gets the whole batch.
}

package operator

import (
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/internal/apiview"
)

func (n *Node) newAPIView() *apiview.View {
	return apiview.New(apiview.Config{
		Name:            n.cfg.Name,
		Version:         n.deps.Version,
		Self:            n.self,
		Domain:          n.deps.Start.Domain,
		Params:          n.deps.Start.Params,
		Tables:          n.tables,
		Planned:         n.epochs.PlannedCommittee,
		Disk:            n.disk,
		Dir:             n.cfg.DataDir,
		Retain:          n.retain,
		IsMissing:       n.indexer.IsMissing,
		LastOmitted:     n.indexer.LastOmitted,
		FindAtHubs:      n.viaHubs.Find,
		Now:             n.deps.Now,
		Data:            n.data,
		ReadPayload:     n.readPayload,
		Soundness:       n.soundness,
		Pool:            n.pool,
		Batches:         n.batches,
		Decryption:      n.decryption,
		FairOrder:       n.fairOrder,
		Dealing:         n.epochs.Dealing,
		Evidence:        n.evidence,
		FallbackFile:    n.cfg.fallbackFile(),
		ConflictFile:    n.cfg.conflictFile(),
		Halted:          n.halted.Load,
		Progress:        n.progress,
		Admission:       n.admission,
		Resumptions:     n.resumption,
		Peers:           n.connectedPeers,
		Upgrade:         n.upgrade,
		L1Events:        n.l1Events,
		Account:         n.account,
		OperatorMetrics: n.operatorMetrics,
		Links:           n.network.Peers,
		ClockOffset:     n.network.ClockOffset,
		Socket:          n.network.SocketProblem,
		SocketConfirmed: n.network.SocketConfirmed,
		BlobService:     n.blobService,
		StallAfter:      max(health.ChainTimeout, 4*n.cfg.Consensus.ViewTimeout),
		Signer:          n.signer,
		Observing:       n.mustObserve,
		Archive:         n.archive,
	})
}

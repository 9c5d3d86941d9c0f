package apiview

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// Status implements api.Node.
func (v *View) Status() api.Status {
	s := api.Status{Name: v.cfg.Name, Version: v.cfg.Version, Operator: v.cfg.Self, Domain: v.cfg.Domain,
		Params: v.cfg.Params, Peers: len(v.cfg.Peers())}
	epoch := v.cfg.Progress.Epoch()
	versions := v.cfg.Upgrade.Status()
	s.Upgrade = upgradeStatus(versions)
	s.Services = append(v.cfg.Progress.Health.Services(v.conditions(epoch, s.Upgrade.Outdated)),
		reachServices(v.cfg.ClockOffset(), v.cfg.SocketConfirmed(), v.cfg.Socket())...)
	markSigner(s.Services, v.cfg.Signer, v.cfg.Observing())
	markProtocolAdvisory(s.Services, versions)
	if v.cfg.Halted() {
		markHalted(s.Services)
	}
	s.Services = append(s.Services, v.chainService(), progress.StorageService(v.cfg.Disk.Problem()))
	s.Services = append(s.Services, v.cfg.Progress.MempoolService(v.cfg.Pool.PendingSince(), v.cfg.StallAfter/2),
		v.cfg.BlobService())
	s.Services = append(s.Services, v.cfg.Archive.Services()...)
	s.Health = progress.Overall(s.Services)
	v.cfg.Progress.NoteServices(s.Services)
	v.cfg.Progress.FillStatus(&s)
	membership := v.cfg.Tables.Membership(s.Rank.Epoch)
	s.Index, s.Member, s.Role = membership.Index, membership.Member, string(v.cfg.Tables.Role(s.Rank.Epoch))
	if table, ok := v.cfg.Tables.Table(s.Rank.Epoch); ok && membership.Member {
		s.Weight = table.Member(membership.Index).Weight
	}
	s.Pending, s.PendingBytes = v.cfg.Pool.Size()
	s.ClockOffset, s.DiskFree = v.cfg.ClockOffset(), store.FreeSpace(v.cfg.Dir)
	return s
}

// conditions returns the facts that determine the node's health in epoch e.
func (v *View) conditions(e types.Epoch, outdated bool) progress.Conditions {
	c := progress.Conditions{Signing: !v.cfg.Observing(), Protocol: !outdated,
		Member: v.cfg.Tables.Membership(e).Member, TableLasts: true}
	if com, ok := v.cfg.Tables.Table(e); ok {
		c.Quorum = epochs.ReachesQuorum(com, v.cfg.Self, v.cfg.Peers())
		c.TableLasts = v.cfg.Progress.Health.TableLasts(com)
	}
	for next := e + 1; !c.Member && c.JoinsIn == 0 && next <= e+TableLookahead; next++ {
		if first := v.cfg.Params.First(next); v.cfg.Tables.Membership(next).Member {
			c.Joins, c.JoinsIn = next, uint64(first-min(first-1, v.cfg.Progress.IndexedHeight()))
		}
	}
	return c
}

// TableLookahead is the number of future epochs whose stake tables can be known.
const TableLookahead = 2

// chainService returns the health check's "chain" entry. It is down if the node serves no new blocks, or if one of the
// components that read them is too far behind. Gaps in older blocks do not affect it.
func (v *View) chainService() api.Service {
	s := v.cfg.Progress.ChainService(v.cfg.StallAfter)
	indexed, tip := v.cfg.Progress.IndexedHeight(), v.cfg.Disk.Tip().Height
	if first := v.FirstHeight(); indexed+1 < first {
		s.Status, s.Reason = api.Initializing, fmt.Sprintf("the node started from a checkpoint, and is fetching the "+
			"last blocks before height %d. If this takes more than a minute, check this node's peers", first)
	}
	if s.Status != api.Up || tip == 0 {
		return s
	}
	for _, reader := range []struct {
		job    string
		height types.Height
	}{{"indexing", indexed}, {"fair ordering", v.cfg.FairOrder.Height()}, {"decryption", v.cfg.Decryption.Height()}} {
		next, err := v.cfg.Disk.BlockAt(min(reader.height+1, tip))
		if err != nil {
			continue // The reader is about to skip the block, or the "storage" entry reports the damage.
		}
		if age := v.cfg.Now().Sub(indexer.ProposedAt(next)); age >= v.cfg.StallAfter {
			s.Status, s.Reason = api.Down, fmt.Sprintf("%s has only reached height %d, which is %s old. Check this "+
				"node's peers, bandwidth, disk and clock", reader.job, next.Height, age.Truncate(time.Second))
			break
		}
	}
	return s
}

// markHalted fails the health and readiness checks of a stopped node, whose chain may be the wrong branch.
func markHalted(services []api.Service) {
	for i, s := range services {
		if s.ID == string(progress.Network) || s.ID == string(progress.Signing) {
			services[i].Status = api.Down
			services[i].Reason = "a commit on another branch has stopped this node, and it exits within a minute " +
				"(docs/services/evidence.md)"
		}
	}
}

// Signer is the part of the node's signer that the health check reads.
type Signer interface{ Protection() vault.Protection }

// offlineReporter is a Signer that can be unreachable.
type offlineReporter interface{ Offline() bool }

var _ offlineReporter = (*remote.Client)(nil)

// markSigner reports in the signing service that a remote signer is unreachable or must allow a recovery, or that the
// key waits for the end of its recovery. observing is true if the safety record is lost or outdated.
func markSigner(services []api.Service, signer Signer, observing bool) {
	var reason string
	if lost, back := signer.Protection().Comeback(); back {
		reason = fmt.Sprintf("the safety record was lost or outdated, so this node does not vote yet; it resumes "+
			"automatically, at the latest in epoch %d", lost.Epoch+2)
	}
	switch s, isRemote := signer.(offlineReporter); {
	case isRemote && s.Offline():
		reason = "waiting for the remote signer, which is unreachable or does not respond; the log has the error. " +
			"If the signer is running, its /healthz shows whether its disk has stalled"
	case isRemote && observing:
		reason = "the safety record is lost or outdated; this node can only recover if the remote signer runs with " +
			"--comeback and a quorum of operators has responded (docs/operators/keys.md)"
	}
	for i := range services {
		if reason != "" && services[i].ID == string(progress.Signing) {
			services[i].Status, services[i].Reason = api.Down, reason
		}
	}
}

// markProtocolAdvisory keeps an outdated node passing its readiness check until the chain runs a protocol that the node
// does not support. Otherwise one announcement would remove all nodes that are not yet upgraded from their load
// balancers.
func markProtocolAdvisory(services []api.Service, s upgrade.Status) {
	for i := range services {
		if services[i].ID == string(progress.Protocol) {
			services[i].Advisory = s.Outdated && !s.Unsupported
		}
	}
}

// upgradeStatus converts the upgrade status to its JSON form, with the operators sorted by address.
func upgradeStatus(s upgrade.Status) schema.Upgrade {
	out := schema.Upgrade{Protocol: s.Protocol, Speaks: s.Latest, Next: s.Next, From: s.From, Outdated: s.Outdated,
		Programs: []schema.Program{}, Ready: s.Ready}
	if r := s.Release; r != nil {
		out.Release = &schema.Release{Version: r.Version, Digest: r.Digest, Deadline: r.Time().Format(time.RFC3339),
			URI: r.URI, Protocol: r.Protocol}
	}
	if h := s.Hubs; h.Announced != 0 || h.Next != 0 {
		out.Hubs = &schema.HubSelection{Announced: h.Announced, Size: h.Size, Next: h.Next, From: h.From,
			Active: h.Active}
	}
	for operator, p := range s.Operators {
		out.Programs = append(out.Programs, schema.Program{Operator: operator, Version: p.Version, Speaks: p.Latest})
	}
	slices.SortFunc(out.Programs, func(a, b schema.Program) int { return bytes.Compare(a.Operator[:], b.Operator[:]) })
	return out
}

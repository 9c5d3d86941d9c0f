package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

// wants reports whether b's payload should be retained, given the height of the newest block.
func (k Keep) wants(b *types.Block, newest types.Height) bool {
	return b.Header.PayloadSize > 0 && b.Height >= k.From &&
		(k.Blocks == 0 || uint64(b.Height)+k.Blocks > uint64(newest))
}

// errBackingOff means that no upstream node provided a payload, and that syncing must wait until one that recently
// failed may be tried again.
var errBackingOff = errors.New("all sources are in backoff")

// fetchData downloads the payload data that the node retains for entries. It first divides a large download among all
// upstream nodes. For any data that is still missing, it tries the upstream node first, and then the others.
func (f *follower) fetchData(ctx context.Context, first *source, entries []archive.Entry) error {
	newest := f.provenTip(ctx, first, entries)
	f.fetchInParallel(ctx, first, f.keep.missing(entries, newest))
	missing := f.keep.missing(entries, newest)
	responded, mayRecover := false, false
	for _, s := range f.sourcesFrom(first) {
		wanted := f.keep.missing(s.stored(missing), newest)
		if len(wanted) == 0 {
			continue
		}
		if !f.now().Before(s.until) {
			err := f.fetchFrom(ctx, s, wanted)
			if missing = f.keep.missing(missing, newest); ctx.Err() != nil {
				return ctx.Err()
			}
			if err == nil {
				if responded = true; s != first {
					s.served()
				}
				continue
			}
			s.failed(err, f.now())
		}
		mayRecover = mayRecover || !s.failing.Load()
	}
	if len(missing) > 0 && (!responded || mayRecover) {
		return errBackingOff
	}
	return f.noteMissing(ctx, missing, entries)
}

// provenTip returns the height from which keep.blocks counts. A payload that is skipped is never fetched, so the height
// that a source claims only counts once the source has proven it.
func (f *follower) provenTip(ctx context.Context, s *source, entries []archive.Entry) types.Height {
	f.proven = max(f.proven, entries[len(entries)-1].Block.Height)
	claimed := types.Height(s.count.Load() - 1)
	if len(f.keep.missing(entries, claimed)) >= len(f.keep.missing(entries, f.proven)) {
		return f.proven
	}
	_, last, _ := f.view.state()
	chain, err := f.view.tables.scratchChain(ctx, last)
	if err == nil {
		_, err = s.nodes.Blocks(ctx, client.NewFollower(chain), claimed, claimed+1)
	}
	if isUnavailable(err) {
		if claimed = f.lastProvable(ctx, s); claimed > f.proven {
			_, err = s.nodes.Blocks(ctx, client.NewFollower(chain), claimed, claimed+1)
		}
	}
	if err != nil {
		s.log.Debug().Err(err).Msg("an upstream node did not prove its height")
		return f.proven
	}
	f.proven = claimed
	return claimed
}

// missing returns the shortest run of entries that includes all those whose data should be retained but has not been
// fetched.
func (k Keep) missing(entries []archive.Entry, newest types.Height) []archive.Entry {
	lacks := func(e archive.Entry) bool { return e.Data == nil && k.wants(e.Block, newest) }
	from := slices.IndexFunc(entries, lacks)
	if from < 0 {
		return nil
	}
	until := len(entries)
	for !lacks(entries[until-1]) {
		until--
	}
	return entries[from:until]
}

// sourcesFrom returns first, and then the other sources from best to worst.
func (f *follower) sourcesFrom(first *source) []*source {
	return append([]*source{first}, slices.DeleteFunc(f.ranked(), func(s *source) bool { return s == first })...)
}

// fetchFrom fetches the data of entries from one source. Entries that the source has pruned are left unchanged.
// After an error, the data that was verified until then remains in the entries.
func (f *follower) fetchFrom(ctx context.Context, s *source, entries []archive.Entry) error {
	if len(f.keep.Namespaces) > 0 {
		return f.fetchParts(ctx, s, entries)
	}
	blocks := make([]*types.Block, len(entries))
	for i := range entries {
		blocks[i] = entries[i].Block
	}
	payloads, err := s.nodes.Payloads(ctx, f.verifier, blocks)
	for i, p := range payloads {
		if entries[i].Data == nil && (p.Raw != nil || p.BadEncoding != nil) {
			entries[i].Data = &archive.Data{Raw: p.Raw, BadEncoding: p.BadEncoding}
		}
	}
	return err
}

// fetchParts fetches the retained namespaces with their proofs. If a block has no soundness certificate and none is
// expected, it retains the whole payload instead, because readers cannot verify the proofs without one of the two.
func (f *follower) fetchParts(ctx context.Context, s *source, entries []archive.Entry) error {
	var blocks client.Blocks
	for i := range entries {
		blocks.Blocks = append(blocks.Blocks, entries[i].Block)
		blocks.Soundness = append(blocks.Soundness, entries[i].Soundness)
	}
	parts, err := s.nodes.Parts(ctx, f.verifier, &blocks, f.keep.Namespaces)
	for i, p := range parts {
		if entries[i].Data != nil || p.Proofs == nil && p.BadEncoding == nil {
			continue
		}
		entries[i].Data = &archive.Data{Parts: p.Proofs, BadEncoding: p.BadEncoding}
		if p.Soundness != nil {
			entries[i].Soundness = p.Soundness
		}
		if entries[i].Soundness == nil && p.Payload != nil && !expectsSoundness(entries[i].Block, f.now()) {
			entries[i].Data = &archive.Data{Raw: p.Payload}
		}
	}
	return err
}

// prunedError means that all responding sources have pruned the payloads starting at height from. Its text includes the
// remedy.
type prunedError struct {
	from types.Height
	text string
}

func (e *prunedError) Error() string { return e.text }

// noteMissing handles payloads that all responding upstream nodes have pruned. They may be skipped if the archive has
// no transactions yet. After that, skipping them requires the setting keep.gaps.
func (f *follower) noteMissing(ctx context.Context, missing, entries []archive.Entry) error {
	if len(missing) > 0 {
		if err := f.skipPruned(ctx, missing, entries); err != nil {
			return err
		}
		entries = entries[missing[len(missing)-1].Block.Height-entries[0].Block.Height+1:]
	}
	if i := slices.IndexFunc(entries, func(e archive.Entry) bool { return e.Data != nil }); f.gap && i >= 0 {
		f.gap = false
		f.log.Info().Uint64("height", uint64(entries[i].Block.Height)).Msg(
			"this node stores block payloads from this height onward")
	}
	return nil
}

func (f *follower) skipPruned(ctx context.Context, missing, entries []archive.Entry) error {
	first, last := missing[0].Block.Height, missing[len(missing)-1].Block.Height
	what := fmt.Sprintf("the payloads starting at height %d are pruned by all reachable operators%s", first,
		f.requestFirstHeights(ctx, first))
	var offline []string
	for _, s := range f.sources {
		if f.shouldWaitFor(s, last) {
			offline = append(offline, s.name)
		}
	}
	if len(offline) > 0 {
		return &prunedError{first, fmt.Sprintf(
			"%s, and %s is offline or behind: restart it, remove it from operators, "+
				"or add an operator that keeps everything", what, strings.Join(offline, ", "))}
	}
	if tip, _, _ := f.view.state(); !f.keep.Gaps && (tip == nil || tip.Transactions == 0) {
		// Only the payloads before the first available one may be skipped.
		if i := slices.IndexFunc(entries, func(e archive.Entry) bool { return e.Data != nil }); i >= 0 {
			if later := f.keep.missing(entries[i:], f.proven); len(later) > 0 {
				return needsGaps(later[0].Block.Height, what)
			}
		}
	} else if !f.keep.Gaps {
		return needsGaps(first, what)
	}
	if !f.gap {
		f.gap = true
		f.log.Warn().Msg(what + " and are skipped: to get them, add an operator that keeps everything")
	}
	return nil
}

func needsGaps(from types.Height, what string) error {
	return &prunedError{from, what +
		": add an operator that keeps everything, or set keep.gaps to continue without them"}
}

// requestFirstHeights finds and describes the working sources whose blocks start after height h.
func (f *follower) requestFirstHeights(ctx context.Context, h types.Height) string {
	for _, s := range f.sources {
		if s.confirmed.Load() && !s.failing.Load() && !s.startsAfter(h, f.now()) {
			err := s.nodes.Get(ctx, fmt.Sprintf("/v0/availability/header/%d", h), &schema.Header{})
			s.noteFirst(err, h, f.now())
		}
	}
	return f.describeFirstHeights(h)
}

// shouldWaitFor reports whether the upstream node s may have a payload that the others have pruned. If the setting
// keep.gaps allows skipping payloads, this node waits for an offline s only until its backoff reaches the maximum.
func (f *follower) shouldWaitFor(s *source, h types.Height) bool {
	if !s.reaches(h) {
		return !f.keep.Gaps
	}
	return (s.failing.Load() || s.count.Load() == 0) && (!f.keep.Gaps || s.delay < maxBackoff)
}

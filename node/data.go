package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

// wants says whether the data of a block is kept, seen from the newest one.
func (k Keep) wants(b *types.Block, newest types.Height) bool {
	return b.Header.PayloadSize > 0 && b.Height >= k.From &&
		(k.Blocks == 0 || uint64(b.Height)+k.Blocks > uint64(newest))
}

// errResting says that no source gave what was asked for, and that each has got its rest for it.
var errResting = errors.New("all sources rest")

// fetchData gets what is to be kept of the blocks' payloads: from their source, and what it does not have from the
// others in turn.
func (f *follower) fetchData(ctx context.Context, first *source, entries []archive.Entry) error {
	newest := types.Height(first.count.Load() - 1)
	missing := f.keep.missing(entries, newest)
	pruned, hope := 0, false
	for _, s := range f.inTurn(first) {
		if len(missing) == 0 {
			break
		}
		if !s.reaches(missing[len(missing)-1].Block.Height) || f.now().Before(s.until) {
			continue
		}
		err := f.fetchFrom(ctx, s, missing)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			s.failed(err, f.now())
			hope = hope || !s.fails.Load()
			continue
		}
		pruned++
		missing = f.keep.missing(missing, newest)
	}
	if len(missing) > 0 && (pruned == 0 || hope) {
		return errResting
	}
	return f.noteMissing(missing, entries)
}

// missing are the entries from the first to the last one whose data is to be kept and is not there.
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

// inTurn are all sources, from one on.
func (f *follower) inTurn(first *source) []*source {
	at := slices.Index(f.sources, first)
	return slices.Concat(f.sources[at:], f.sources[:at])
}

// fetchFrom asks one source for the data of blocks. What it has pruned stays as it is.
func (f *follower) fetchFrom(ctx context.Context, s *source, entries []archive.Entry) error {
	if len(f.keep.Namespaces) > 0 {
		return f.fetchParts(ctx, s, entries)
	}
	blocks := make([]*types.Block, len(entries))
	for i := range entries {
		blocks[i] = entries[i].Block
	}
	payloads, err := s.nodes.Payloads(ctx, f.verifier, blocks)
	if err != nil {
		return err
	}
	for i, p := range payloads {
		if entries[i].Data == nil && (p.Raw != nil || p.BadEncoding != nil) {
			entries[i].Data = &archive.Data{Raw: p.Raw, BadEncoding: p.BadEncoding}
		}
	}
	return nil
}

// fetchParts gets the namespaces that are kept, each with its proof.
func (f *follower) fetchParts(ctx context.Context, s *source, entries []archive.Entry) error {
	var blocks client.Blocks
	for i := range entries {
		blocks.Blocks = append(blocks.Blocks, entries[i].Block)
		blocks.Soundness = append(blocks.Soundness, entries[i].Soundness)
	}
	parts, err := s.nodes.Parts(ctx, f.verifier, &blocks, f.keep.Namespaces)
	if err != nil {
		return err
	}
	for i, p := range parts {
		if entries[i].Data != nil || p.Proofs == nil && p.BadEncoding == nil {
			continue
		}
		entries[i].Data = &archive.Data{Parts: p.Proofs, BadEncoding: p.BadEncoding}
		if p.Soundness != nil {
			entries[i].Soundness = p.Soundness
		}
	}
	return nil
}

// lackError says what nobody has who answers, and what helps.
type lackError struct {
	from types.Height
	text string
}

func (e *lackError) Error() string { return e.text }

// noteMissing decides about payloads that all sources that answer have pruned. A chain may begin late; a gap in it
// takes the user's word.
func (f *follower) noteMissing(missing, entries []archive.Entry) error {
	if len(missing) > 0 {
		if err := f.leaveOut(missing); err != nil {
			return err
		}
		entries = entries[missing[len(missing)-1].Block.Height-entries[0].Block.Height+1:]
	}
	if i := slices.IndexFunc(entries, func(e archive.Entry) bool { return e.Data != nil }); f.gap && i >= 0 {
		f.gap = false
		f.log.Info().Uint64("height", uint64(entries[i].Block.Height)).Msg("payloads are kept from here on")
	}
	return nil
}

func (f *follower) leaveOut(missing []archive.Entry) error {
	first, last := missing[0].Block.Height, missing[len(missing)-1].Block.Height
	what := fmt.Sprintf("the payloads from height %d on are pruned by all operators that answer", first)
	var away []string
	for _, s := range f.sources {
		if f.awaits(s, last) {
			away = append(away, s.url)
		}
	}
	if len(away) > 0 {
		return &lackError{first, fmt.Sprintf("%s, and %s is away or behind: start it again, take it out of operators, "+
			"or name one that keeps everything", what, strings.Join(away, ", "))}
	}
	tip, _, _ := f.view.state()
	if begun := tip != nil && tip.Transactions > 0; begun && !f.keep.Gaps {
		return &lackError{first, what + ": name one in operators that keeps everything, or set keep.gaps to go on " +
			"without them"}
	}
	if !f.gap {
		f.gap = true
		f.log.Warn().Msg(what + " and are left out: to have them, name one that keeps everything and start with an " +
			"empty data_dir or database")
	}
	return nil
}

// awaits says whether a source may have a payload that the others have pruned. Who allows gaps waits for one that is
// away as long as its rests grow.
func (f *follower) awaits(s *source, h types.Height) bool {
	if !s.reaches(h) {
		return !f.keep.Gaps
	}
	return (s.fails.Load() || s.count.Load() == 0) && (!f.keep.Gaps || s.rest < maxRest)
}

// noteKeep tells of namespaces that are kept from now on and were not before: of past blocks nothing is fetched again.
func (f *follower) noteKeep(ctx context.Context) error {
	for h := f.view.next(); h > 0 && h+batchBlocks > f.view.next(); h-- {
		b, err := f.view.Block(ctx, h-1)
		if err != nil {
			return err
		}
		if b.Header.PayloadSize == 0 {
			continue
		}
		data, err := f.archive.Data(ctx, b)
		if errors.Is(err, archive.ErrNotKept) || err == nil && data.BadEncoding != nil {
			continue
		}
		if err != nil {
			return err
		}
		next := f.view.next()
		if data.Raw == nil && (len(f.keep.Namespaces) == 0 || slices.ContainsFunc(f.keep.Namespaces,
			func(ns types.NamespaceID) bool { return data.Parts[ns] == nil })) {
			f.log.Warn().Msgf("keep asks for namespaces that this archive does not have below height %d: to have them "+
				"from the beginning, start with an empty data_dir or database", next)
		}
		return nil
	}
	return nil
}

// Package retention checks whether any of a service's nodes permanently keeps the history that the service needs.
// Without that check, a team would only notice a missing archive after the operators have pruned the data.
package retention

import (
	"fmt"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Shortfall is the part of a service's history that no node keeps. The zero value means that all of it is kept.
type Shortfall struct {
	Namespaces []types.NamespaceID
	// Advice states what is not kept, and names the settings that would keep it.
	Advice string
}

// Find compares the archives that nodes report with the needed one. Each of need.Namespaces must be in one archive,
// starting with need.From, and with its blobs if need.Blobs is set.
func Find(archives []schema.Archive, need schema.Archive) (s Shortfall) {
	for _, a := range archives {
		archives = append(slices.Clip(archives), a.Older...)
	}
	var settings []string
	for _, ns := range need.Namespaces {
		missing := missingSettings(archives, need, ns)
		if len(missing) > 0 {
			s.Namespaces = append(s.Namespaces, ns)
		}
		settings = append(settings, missing...)
	}
	if len(settings) == 0 {
		return s
	}
	slices.Sort(settings)
	what, other := "payloads", ", or an operator with storage.archive"
	if need.Blobs {
		what, other = "payloads and blobs", "" // An operator's archive has no blobs.
	}
	s.Advice = fmt.Sprintf("no reachable node permanently keeps the %s of namespaces %d starting with height %d; "+
		"before the operators prune them, list a full node that has %s%s", what, s.Namespaces, need.From,
		strings.Join(slices.Compact(settings), " and "), other)
	return s
}

// missingSettings returns the settings that the most suitable archive lacks for a namespace.
func missingSettings(archives []schema.Archive, need schema.Archive, ns types.NamespaceID) []string {
	lacks := func(hasNamespace, hasHeight, hasBlobs bool) (settings []string) {
		if !hasNamespace {
			settings = append(settings, fmt.Sprintf("%d in keep.namespaces", ns))
		}
		if !hasHeight {
			settings = append(settings, fmt.Sprintf("keep.from at most %d", need.From))
		}
		if need.Blobs && !hasBlobs {
			settings = append(settings, "keep.blobs")
		}
		return settings
	}
	fewest := lacks(false, false, false)
	for _, a := range archives {
		// The genesis block has no transactions.
		if missing := lacks(a.Covers(ns, a.From), a.From <= max(need.From, 1), a.Blobs); len(missing) < len(fewest) {
			fewest = missing
		}
	}
	return fewest
}

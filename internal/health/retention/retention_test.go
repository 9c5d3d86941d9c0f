package retention

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

func TestFindNamesTheMissingSettings(t *testing.T) {
	own, other := []types.NamespaceID{7}, []types.NamespaceID{8}
	for name, c := range map[string]struct {
		archives []schema.Archive
		blobs    bool
		want     string
	}{
		"no archive":           {nil, false, "keep.namespaces keep.from storage.archive"},
		"no archive for blobs": {nil, true, "keep.namespaces keep.blobs keep.from"},
		"everything":           {[]schema.Archive{{}}, false, ""},
		"exactly enough":       {[]schema.Archive{{From: 100, Namespaces: own, Blobs: true}}, true, ""},
		"late":                 {[]schema.Archive{{From: 101, Namespaces: own, Blobs: true}}, true, "keep.from"},
		"older payloads":       {[]schema.Archive{{From: 101, Blobs: true, Older: []schema.Archive{{}}}}, false, ""},
		"other namespace":      {[]schema.Archive{{Namespaces: other, Blobs: true}}, true, "keep.namespaces"},
		"no blobs":             {[]schema.Archive{{From: 101, Namespaces: other}, {}}, true, "keep.blobs"},
	} {
		got := Find(c.archives, schema.Archive{From: 100, Namespaces: own, Blobs: c.blobs})
		named := regexp.MustCompile(`(keep|storage)\.\w+`).FindAllString(got.Advice, -1)
		if strings.Join(named, " ") != c.want || slices.Equal(got.Namespaces, own) != (c.want != "") {
			t.Errorf("%s: got %+v, want the settings %q", name, got, c.want)
		}
	}
}

type fixedNodes struct {
	archives []schema.Archive
	err      error
}

func (n fixedNodes) Archives(context.Context) ([]schema.Archive, error) { return n.archives, n.err }

func TestWatcherWarnsOnceAndKeepsItsResultDuringAnOutage(t *testing.T) {
	var w Watcher
	var log strings.Builder
	need := schema.Archive{From: 1, Namespaces: []types.NamespaceID{7}}
	for _, nodes := range []fixedNodes{{}, {}, {err: errors.New("offline")}} {
		if w.Check(t.Context(), nodes, need, zerolog.New(&log)); len(w.Shortfall().Namespaces) != 1 {
			t.Fatalf("got %+v, want one namespace", w.Shortfall())
		}
	}
	w.Check(t.Context(), fixedNodes{archives: []schema.Archive{{}}}, need, zerolog.New(&log))
	if w.Shortfall().Advice != "" || strings.Count(log.String(), `"warn"`) != 1 {
		t.Errorf("got %+v and the log %s, want no shortfall and one warning", w.Shortfall(), &log)
	}
}

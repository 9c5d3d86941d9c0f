package rollup

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// nodeWithSources returns a node that reads the namespaces 7 and 8. Its sources report the given archives, and have
// pruned namespace 8.
func nodeWithSources(t *testing.T, archives ...*schema.Archive) (*Node, *bytes.Buffer) {
	t.Helper()
	var urls []string
	for _, a := range archives {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/8") {
				w.WriteHeader(http.StatusGone)
				fmt.Fprintf(w, `{"reason": %q}`, schema.ReasonPruned)
				return
			}
			json.NewEncoder(w).Encode(schema.Status{Archive: a})
		}))
		t.Cleanup(server.Close)
		urls = append(urls, server.URL)
	}
	nodes, err := client.New(urls)
	if err != nil {
		t.Fatal(err)
	}
	log, terms := new(bytes.Buffer), Terms{Namespace: 7, Rules: derive.Rules{Sale: &derive.Sale{Namespace: 8}}}
	return &Node{genesis: &Genesis{Terms: terms}, monitor: newMonitor(time.Now),
		from: Sources{Nodes: nodes, Log: zerolog.New(log)}}, log
}

func TestRetentionWarnsOnceAboutNamespacesWithoutAnArchive(t *testing.T) {
	only := func(ns types.NamespaceID) *schema.Archive {
		return &schema.Archive{Namespaces: []types.NamespaceID{ns}}
	}
	for name, c := range map[string]struct {
		sources []*schema.Archive
		want    string
	}{
		"all sources prune":       {[]*schema.Archive{nil, nil}, "[7,8]"},
		"without the marketplace": {[]*schema.Archive{nil, only(7)}, "[8]"},
		"started too late":        {[]*schema.Archive{{From: 101}}, "[7,8]"},
		"complete":                {[]*schema.Archive{nil, {From: 100}}, ""},
		"complete together":       {[]*schema.Archive{only(7), only(8)}, ""},
	} {
		n, log := nodeWithSources(t, c.sources...)
		for range 2 {
			n.monitor.archives.Check(t.Context(), n.from.Nodes, schema.Archive{From: 100, Namespaces: n.namespaces()},
				n.from.Log)
		}
		if got := log.String(); strings.Count(got, "\n") != min(len(c.want), 1) || !strings.Contains(got, c.want) {
			t.Errorf("%s: want the namespaces %q, and the log is %q", name, c.want, got)
		}
	}
}

func TestRetentionErrorNamesThePrunedNamespace(t *testing.T) {
	n, _ := nodeWithSources(t, nil)
	n.wanted.Store(100)
	if got := n.monitor.prunedError(n.prunedHeight(t.Context())); !strings.Contains(got, "block 100 in namespace 8") {
		t.Error(got)
	}
}

func TestRetentionWarnsAboutAnArchiveWithoutBlobs(t *testing.T) {
	for _, blobs := range []bool{false, true} {
		n, log := nodeWithSources(t, &schema.Archive{Blobs: blobs})
		need := schema.Archive{From: 100, Namespaces: n.namespaces(), Blobs: true}
		n.monitor.archives.Check(t.Context(), n.from.Nodes, need, n.from.Log)
		if warned := strings.Contains(log.String(), "keep.blobs"); warned == blobs {
			t.Errorf("the archive has blobs: %t, and the log is %q", blobs, log)
		}
	}
}

package newrollup

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/rollup"
)

const (
	archiveFile = "archive.yaml"
	// archivePortOffset is the distance from the first node's JSON-RPC port to the archive's API port.
	archivePortOffset = 200
)

const archiveTemplate = `# A full node that archives the rollup's sequencer data. Start it on the first day with
#   espresso node --config archive.yaml
# Then add its API to the operators of each rollup node. docs/services/full-node.md describes all keys.

data_dir: archive-data
deployment: deployment.json
l1_rpc: %s
operators: %s

# A new rollup node needs all of this data. Do not remove a namespace, raise the height or limit the blocks.
start_from: %s
keep: {namespaces: %s, from: %d%s}

api:
  listen: %q
`

// writeArchive writes the configuration of a full node that retains everything that the nodes of a rollup and of its
// partners read.
func (o *Output) writeArchive(g *rollup.Genesis) error {
	need, err := g.Archive(o.EpochBlocks)
	if err != nil {
		return err
	}
	start := "checkpoint"
	if need.From <= 1 {
		start = "genesis"
	}
	listen, err := o.listenAddress(archivePortOffset)
	if err != nil { // The port would exceed 65535.
		listen = "127.0.0.1:8775"
	}
	blobs := ""
	if need.Blobs {
		blobs = ", blobs: true"
	}
	config := fmt.Appendf(nil, archiveTemplate, yamlList(o.L1RPC), yamlList(o.Operators), start, namespaceList(g),
		need.From, blobs, listen)
	return atomicfile.Write(filepath.Join(o.Dir, archiveFile), config, 0o600)
}

// ExplainArchive returns the instructions for starting the archive of a rollup and its partners.
func (o *Output) ExplainArchive(g *rollup.Genesis) string {
	return fmt.Sprintf("Operators prune old data, so also start an archive (namespaces: %s) with:\n"+
		"  espresso node --config %s\n", namespaceList(g), filepath.Join(o.Dir, archiveFile))
}

func namespaceList(g *rollup.Genesis) string {
	return strings.ReplaceAll(fmt.Sprintf("%d", g.Namespaces()), " ", ", ")
}

package simulation

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/l1"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator"
)

// The ports of the services on the users' host.
const (
	simRelayPort    = 8790
	simBuilderPort  = 8800
	simFullNodePort = 8810
)

// simReader is a verifying client. It reads from the operators, or from one full node.
type simReader struct {
	name     string
	fullNode string       // The URL of the full node, or "".
	first    types.Height // The first height that it must be able to read.
	height   types.Height // The last height that it has read.
	due      time.Time    // Since when the next block could have been read.
}

func (s *sim) userAddress(port int) string { return fmt.Sprint(s.users.Addr(), ":", port) }

func (o *simOperator) url() string { return "http://" + o.cfg.API.Listen }

// operatorURLs returns the URLs of all operators in a random order, including those that are not running.
func (s *sim) operatorURLs() (urls []string) {
	for _, i := range s.random.Perm(len(s.operators)) {
		urls = append(urls, s.operators[i].url())
	}
	return urls
}

func (s *sim) newClient(urls ...string) *client.Client {
	c, err := client.New(urls, client.WithNotice(func(err error) {
		if os.Getenv(simLogVariable) != "" {
			s.t.Log(time.Since(s.began), "client:", err)
		}
	}))
	s.must(err)
	return c
}

// runService runs a shipped service with a configuration file that has the given additional settings.
func (s *sim) runService(name, settings string, run func(context.Context, string) error) {
	file := s.path(name + ".yaml")
	s.must(os.WriteFile(file, fmt.Appendf(nil, "{deployment: deployment.json, l1_rpc: ['http://%s'], data_dir: %s, "+
		"operators: ['%s'], log_level: %s, %s}", simL1Address, name, strings.Join(s.operatorURLs(), "', '"),
		cmp.Or(os.Getenv(simLogVariable), "error"), settings), 0o600))
	go func() { s.failf("%s ended: %v", name, run(s.t.Context(), file)) }()
}

func (s *sim) startRelay() {
	if slices.ContainsFunc(s.scenario.Operators, func(o simSettings) bool { return o.Relay }) {
		s.counts["relay"]++
		s.runService("relay", fmt.Sprintf("listen: '%s', url: 'http://%[1]s'", s.userAddress(simRelayPort)),
			daemon.Relay)
	}
}

func (s *sim) startFullNode(e simEvent) {
	address, from := s.userAddress(simFullNodePort+len(s.readers)), operator.FromCheckpoint
	r := &simReader{name: fmt.Sprint(e.Do, len(s.readers)), fullNode: "http://" + address}
	if e.Do == "archive" {
		from, r.first = operator.FromGenesis, 1
	}
	s.runService(r.name,
		fmt.Sprintf("start_from: %s, api: {listen: '%s'}, keep: {blobs: %t}", from, address, s.hasTraffic(simBlobs)),
		func(ctx context.Context, file string) error { return daemon.Node(ctx, file, nil) })
	s.readers = append(s.readers, r)
	s.spawn(func() {
		nodes := s.newClient(r.fullNode)
		s.withoutTurn(func() {
			for _, err := nodes.Height(s.t.Context()); err != nil; _, err = nodes.Height(s.t.Context()) {
				time.Sleep(time.Second)
			}
		})
		s.followFromCheckpoint(r, nodes)
	})
}

func (s *sim) startClient(simEvent) {
	r := &simReader{name: fmt.Sprint("client", len(s.readers))}
	s.readers = append(s.readers, r)
	s.spawn(func() { s.followFromCheckpoint(r, s.newClient(s.operatorURLs()...)) })
}

// latestCheckpoint reads the light client as a new client does. It waits while Ethereum is unreachable.
func (s *sim) latestCheckpoint() (checkpoint *l1.Checkpoint) {
	for ; checkpoint == nil; s.sleep(time.Second) {
		s.withoutTurn(func() {
			checkpoint, _ = l1.Dial(s.t.Context(), s.path("deployment.json"), "http://"+simL1Address)
		})
	}
	return checkpoint
}

// followFromCheckpoint reads the ordinary namespace, and compares it with the ledger.
func (s *sim) followFromCheckpoint(r *simReader, nodes *client.Client) {
	ctx, ns := s.t.Context(), simNamespaces[simOrdinary]
	checkpoint := s.latestCheckpoint()
	from := checkpoint.Anchor.Height + 1
	r.first = cmp.Or(r.first, from)
	receive := s.receiveBlocks(r, func(b *client.Namespace) {
		want := slices.DeleteFunc(slices.Collect(s.blocks[b.Height].transactions()),
			func(tx payload.Transaction) bool { return tx.Namespace != ns })
		if !slices.Equal(payload.Hashes(b.Transactions), payload.Hashes(want)) {
			s.failf("%s reads different transactions at height %d", r.name, b.Height)
		}
	})
	go func() { s.failf("%s ended: %v", r.name, nodes.Follow(ctx, checkpoint.Verifier(), from, ns, receive)) }()
}

// followProtected starts the rollup that receives the encrypted or the fair transactions.
func (s *sim) followProtected(kind string, p client.Protection) (*client.Client, *client.Verifier) {
	r := &simReader{name: "the " + kind + " rollup"}
	s.readers = append(s.readers, r)
	nodes := s.newClient(s.operatorURLs()...)
	v := s.newVerifier()
	receive := s.receiveBlocks(r, func(b *client.Namespace) {
		for _, tx := range b.Transactions {
			s.deliver(tx, b.Height)
		}
	})
	go func() {
		s.failf("%s ended: %v", r.name, nodes.FollowProtected(s.t.Context(), v, 1, simNamespaces[kind], p, receive))
	}()
	return nodes, v
}

// receiveBlocks returns a callback for a client. It checks that the blocks are those of the ledger, in order.
func (s *sim) receiveBlocks(r *simReader, use func(*client.Namespace)) func(*client.Namespace) error {
	return func(b *client.Namespace) error {
		s.withTurn(func() {
			s.sleepUntil(func() bool { return b.Height <= s.height() })
			if b.Block != s.blocks[b.Height].Hash() || r.height > 0 && b.Height != r.height+1 {
				s.failf("%s reads a wrong block at height %d, after height %d", r.name, b.Height, r.height)
			}
			r.height = b.Height
			use(b)
		})
		return nil
	}
}

// readPayloads requests up to limit payloads from a node's API, starting at height first. They are spread evenly over
// the blocks that have transactions.
func (s *sim) readPayloads(url string, first types.Height, limit int) (err error) {
	nodes := s.newClient(url)
	blocks := slices.DeleteFunc(slices.Clone(s.blocks[first:]), func(b *simBlock) bool { return len(b.payload) == 0 })
	s.withoutTurn(func() {
		for i := 0; i < len(blocks) && err == nil; i += 1 + len(blocks)/limit {
			var got *schema.PayloadData
			if got, err = nodes.Payload(s.t.Context(), blocks[i].Height); err != nil {
				err = fmt.Errorf("the retained payload of height %d cannot be read: %w", blocks[i].Height, err)
			} else if !bytes.Equal(got.Data.Raw, blocks[i].payload) {
				s.failf("%s serves a different payload at height %d", url, blocks[i].Height)
			}
		}
	})
	return err
}

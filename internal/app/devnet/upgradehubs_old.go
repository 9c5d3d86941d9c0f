package devnet

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// oldClientNamespace receives the transactions of the older release's client. The load does not use it.
const oldClientNamespace = "42"

// fullNode is a full node of the older release that follows a single operator.
type fullNode struct {
	name     string
	url      string
	operator int
}

// startOldFullNodes starts a full node for a future hub that is not the archive, and one for a future leaf. It does
// nothing without --hubs.
func (d *session) startOldFullNodes(ctx context.Context) error {
	if !d.cfg.Hubs {
		return nil
	}
	for _, i := range []int{d.cfg.dialable() - 1, d.cfg.Operators - 1} {
		listen, err := p2p.Loopback()
		if err != nil {
			return err
		}
		name := fmt.Sprintf("full-node-%d", i)
		file := d.path(name + ".yaml")
		// A node.Config would also write the keys that the older release does not know.
		if err := writeYAML(file, map[string]any{
			"data_dir":   d.path(name),
			"deployment": d.path("deployment.json"),
			"l1_rpc":     []string{d.l1.HTTP()},
			"operators":  d.urls()[i : i+1],
			"api":        map[string]string{"listen": listen},
			"log_level":  d.cfg.LogLevel,
		}); err != nil {
			return err
		}
		p := program{name: name, args: []string{"node", "--config", file}}
		d.running[name] = d.launchFrom(ctx, d.group, p, d.cfg.UpgradeFrom)
		d.fullNodes = append(d.fullNodes, fullNode{name, "http://" + listen, i})
	}
	return nil
}

// runOldClient runs `espresso client COMMAND ARGS` of the older release against one node, and returns its JSON output.
func (d *Network) runOldClient(ctx context.Context, url, command string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*d.waitTimeout())
	defer cancel()
	all := slices.Concat([]string{"client", command, "--json", "--url", url}, args)
	var out bytes.Buffer
	if err := runProcess(ctx, &out, d.cfg.UpgradeFrom, all, func(int) {}); err != nil {
		return nil, fmt.Errorf("%s %s: %w", d.cfg.UpgradeFrom, commandLine(all), err)
	}
	return out.Bytes(), nil
}

// runOldClients uses the older release's client with a hub and with a leaf.
func (d *session) runOldClients(ctx context.Context) error {
	table, err := d.runOldClient(ctx, d.urls()[0], "table", d.l1Flags()...)
	if err != nil {
		return err
	}
	if err := os.WriteFile(d.path("table.json"), table, 0o600); err != nil {
		return err
	}
	for _, n := range d.fullNodes {
		if err := d.useOldClient(ctx, n); err != nil {
			return err
		}
		name := d.operators[n.operator].name
		d.events.emit("old_client", map[string]any{"operator": name},
			"the older release's client has submitted, read, followed and verified a transaction at %s", name)
	}
	return nil
}

// useOldClient submits a transaction to the operator that n follows, and then reads and verifies it in each way that
// the client offers. The genesis table makes the client follow every epoch since the start of the chain.
func (d *session) useOldClient(ctx context.Context, n fullNode) error {
	url, text, wait := d.urls()[n.operator], fmt.Sprint(n.name, d.load.salt), d.waitTimeout().String()
	out, err := d.runOldClient(ctx, url, "submit", "--namespace", oldClientNamespace, "--text", text, "--wait", wait)
	if err != nil {
		return err
	}
	var sent struct {
		Hash   schema.TxHash `json:"hash"`
		Height uint64        `json:"height"`
	}
	if err := json.Unmarshal(out, &sent); err != nil {
		return fmt.Errorf("read the output of the older release's client: %w", err)
	}
	d.load.expect([]types.Hash{types.Hash(sent.Hash)})
	tx, height, table := sent.Hash.String(), strconv.FormatUint(sent.Height, 10), d.path("table.json")
	data, epoch := base64.StdEncoding.EncodeToString([]byte(text)), strconv.FormatUint(d.params.EpochBlocks+1, 10)
	awaitProof := []string{"final", "--tx", tx, "--by", "proof", "--wait", wait, "--table", table}
	for _, c := range []struct {
		url, want string // want must be in the output
		args      []string
	}{
		{url, tx, awaitProof}, // The proof of a decided block can need later blocks.
		{url, data, []string{"get", "namespace", height, oldClientNamespace}},
		{url, data, []string{"verify", "--tx", tx, "--table", table}},
		{url, data, []string{"verify", "--tx", tx, "--table", table, "--whole"}},
		{url, data, []string{"watch", "--namespace", oldClientNamespace, "--from", height, "--count", epoch,
			"--table", table}},
		{url, tx, append([]string{"final", "--tx", tx, "--by", "ethereum", "--wait", wait}, d.l1Flags()...)},
		{url, data, append([]string{"verify", "--tx", tx}, d.l1Flags()...)},
		{n.url, tx, awaitProof},
	} {
		out, err := d.runOldClient(ctx, c.url, c.args[0], c.args[1:]...)
		if err != nil {
			return err
		}
		if !bytes.Contains(out, []byte(c.want)) {
			return fmt.Errorf("the output of `client %s` at %s lacks %s: %s", commandLine(c.args), c.url, c.want, out)
		}
	}
	return nil
}

// awaitOldAggregator waits until the light client has checkpoints from hubsEpochs epochs with hubs, starting with from.
// No other program of the devnet posts checkpoints.
func (d *session) awaitOldAggregator(ctx context.Context, from types.Epoch) error {
	if err := d.awaitEpoch(ctx, from+hubsEpochs); err != nil {
		return err
	}
	found := newHubCheckpoints()
	var posted []types.Epoch
	if err := d.waitOnChain(ctx, func() (bool, error) {
		err := d.readHubCheckpoints(ctx, found)
		posted = slices.DeleteFunc(slices.Sorted(maps.Keys(found.epochs)), func(e types.Epoch) bool { return e < from })
		return len(posted) >= hubsEpochs, err
	}); err != nil {
		return fmt.Errorf("since epoch %d, the older release's aggregator has only posted checkpoints of the epochs "+
			"%v: %w", from, posted, err)
	}
	d.events.emit("old_aggregator", map[string]any{"epochs": posted},
		"the older release's aggregator has posted checkpoints of the epochs %v, whose leaves had no port", posted)
	return nil
}

// verifyOldPrograms returns an error if a program has stopped by itself, or if a full node does not reach the chain's
// height and become healthy.
func (d *session) verifyOldPrograms(ctx context.Context) error {
	if n := d.kills.Load(); n > 0 {
		return fmt.Errorf("%d programs stopped during the upgrade", n)
	}
	tip, err := d.nodes[0].Height(ctx)
	if err != nil {
		return err
	}
	for _, n := range d.fullNodes {
		var last error
		if err := pollUntil(ctx, waitTimeout, rolesPollEvery, func() (bool, error) {
			last = n.check(ctx, tip)
			return last == nil, nil
		}); err != nil {
			return fmt.Errorf("%s: %w", n.name, errors.Join(last, err))
		}
	}
	d.events.emit("old_full_nodes", map[string]any{"height": tip},
		"the older release's full nodes have followed a hub and a leaf up to height %d", tip)
	return nil
}

// check returns an error unless the node has the block at height tip, and is healthy.
func (n fullNode) check(ctx context.Context, tip types.Height) error {
	for _, path := range []string{fmt.Sprint("/v0/availability/header/", tip), "/healthz"} {
		response, err := httpx.Fetch(ctx, nil, httpx.Request{URL: n.url, Path: path}, 1<<20)
		if err != nil {
			return err
		}
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s returns %s: %s", path, response.Status, response.Body)
		}
	}
	return nil
}

//go:build unix

package launchtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
)

// The devnet's four operators have stakes of 100, 105, 110 and 115 tokens. Operator 3 is offline, a new operator joins
// with 32 tokens, and operator 1 leaves. In the end, 115 of 357 tokens are offline, and a quorum needs all the rest.
const (
	offlineOperator = "operator-3"
	onlineOperators = 3
	secretNamespace = "42"
	// killsAfterChange is the least number of kills after both changes have reached the stake table.
	killsAfterChange = 3
	retryInterval    = 3 * time.Second
	// The offsets of further ports from the first operator's API port.
	joinerAPI, joinerSocket, liveNodeAPI, replayNodeAPI, rollupRPC, replayRollupRPC = 10, 11, 12, 13, 14, 15
)

// encryptionRun is the state of TestEncryptionSurvivesFaults.
type encryptionRun struct {
	*network
	archive   *client.Client
	confirmed []string // the plaintexts that `client submit --wait` has reported as decrypted
	last      uint64   // the height of the last of them
}

// Users encrypt transactions themselves and through a rollup node. Meanwhile, almost a third of the stake is offline,
// one operator joins and one leaves, and random nodes and remote signers are killed. No decrypted transaction may be
// dropped, and all readers must get the same bytes.
func TestEncryptionSurvivesFaults(t *testing.T) {
	if os.Getenv("ENCRYPTION_TEST") == "" {
		t.Skip("takes several minutes: run `make encryption-test`")
	}
	r := &encryptionRun{network: startNetwork(t, "--signers", "--epoch-blocks", "32", "--checkpoint-time", "3s")}
	var err error
	r.archive, err = client.New([]string{r.api(0)})
	must(t, err)
	r.startFullNode("live-node", liveNodeAPI, r.api(2), r.api(1), r.api(0))
	r.joinOperator()
	r.startRollup()
	r.submit("the first transaction")
	from, err := r.archive.Height(t.Context())
	must(t, err)
	r.start("live-reader", r.watch(from, r.onlineURLs()...)...)
	r.espresso(slices.Concat([]string{"operator", "deregister"}, r.trust(), accountFlags("net/operator-1/account"))...)
	r.kill(offlineOperator)
	r.submitDuringKills()
	r.restart(offlineOperator)
	r.startFullNode("replay-node", replayNodeAPI, r.api(0))
	r.compareRollups()
	r.compareReaders(from)
	r.finish()
}

func (r *encryptionRun) trust() []string {
	return []string{"--deployment", "net/deployment.json", "--rpc", r.l1()}
}

func (r *encryptionRun) onlineURLs() (flags []string) {
	for i := range onlineOperators {
		flags = append(flags, "--url", r.api(i))
	}
	return flags
}

func (r *encryptionRun) watch(from types.Height, flags ...string) []string {
	return slices.Concat([]string{"client", "watch", "--decrypt", "--json", "--namespace", secretNamespace,
		"--from", fmt.Sprint(from)}, r.trust(), flags)
}

func (r *encryptionRun) startFullNode(name string, api int, sources ...string) {
	r.write(name+".yaml", `{data_dir: %s, deployment: net/deployment.json, l1_rpc: ["%s"], operators: ["%s"],
  start_from: genesis, api: {listen: "%s"}}`, name, r.l1(), strings.Join(sources, `", "`), r.address(api))
	r.start(name, "node", "--config", name+".yaml")
}

func accountFlags(prefix string) []string {
	return []string{"--ecdsa-keystore", prefix + ".json", "--ecdsa-password-file", prefix + ".password", "--broadcast"}
}

// joinOperator registers and starts a new operator, as docs/operators/operator.md does.
func (r *encryptionRun) joinOperator() {
	r.write("bls.password", "a password for a test")
	r.espresso("keys", "new", "--kind", "bls", "--keystore", "bls.json", "--password-file", "bls.password",
		"--deployment", "net/deployment.json", "--vault", "vault")
	socket := r.address(joinerSocket)
	r.espresso(slices.Concat([]string{"operator", "register", "--socket", socket, "--deposit", "32",
		"--bls-keystore", "bls.json", "--bls-password-file", "bls.password"}, r.trust(),
		accountFlags("net/keys/operator"))...)
	r.awaitFinalHead()
	r.write("joiner.yaml", `{data_dir: joiner, deployment: net/deployment.json, l1_rpc: ["%s"],
  key: {keystore: bls.json, password_file: bls.password, vault: vault}, p2p: {listen: ["%s"], refresh: 1s},
  api: {listen: "%s"}, consensus: {l1_delay: 2s}}`, r.l1(), socket, r.address(joinerAPI))
	r.start("joiner", "operator", "run", "--config", "joiner.yaml")
}

// submitDuringKills kills a process directly after each of a series of submissions. After each kill, it also sends a
// transfer on the rollup, and one transaction that must be decrypted.
func (r *encryptionRun) submitDuringKills() {
	victims := []string{"operator-0", "operator-0-signer", "operator-1", "operator-2", "operator-2-signer", "joiner"}
	random := rand.New(rand.NewPCG(1, 1))
	random.Shuffle(len(victims), func(i, j int) { victims[i], victims[j] = victims[j], victims[i] })
	for kills, sinceChange := 0, 0; kills < len(victims) || sinceChange < killsAfterChange; kills++ {
		if r.checkStakeTable() {
			sinceChange++
		}
		victim := victims[kills%len(victims)]
		r.submit(fmt.Sprint("before kill ", kills))
		time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond) // Vary how far the ciphertext has come.
		r.kill(victim)
		r.restart(victim)
		text := fmt.Sprint("after kill ", kills)
		r.last, r.confirmed = r.submit(text, "--wait", "2m"), append(r.confirmed, text)
		r.espresso(append([]string{"rollup", "send", "--rpc", r.api(rollupRPC), "--to", recipient.Hex(),
			"--amount", "1"}, accountFlags("net/keys/builder")...)...)
		r.t.Logf("killed %s; the next transaction was decrypted, at height %d", victim, r.last)
	}
}

// submit encrypts and submits a text. With --wait, it returns the ciphertext's height. As a user would, it retries if
// the epoch has no key yet, or if the ciphertext missed its epoch and therefore stays secret.
func (r *encryptionRun) submit(text string, flags ...string) uint64 {
	var result struct{ Height uint64 }
	var reported []byte
	r.until("an epoch with a key", func() bool {
		stdout, stderr, err := r.try(r.binary, slices.Concat([]string{"client", "submit", "--encrypt", "--json",
			"--namespace", secretNamespace, "--text", text}, r.trust(), r.onlineURLs(), flags)...)
		if bytes.Contains(stderr, []byte("retry in a later epoch")) ||
			bytes.Contains(stderr, []byte(encrypted.ErrEpoch.Error())) {
			if !bytes.Equal(stderr, reported) {
				r.t.Log(err)
			}
			reported = stderr
			time.Sleep(retryInterval)
			return false
		}
		must(r.t, err)
		must(r.t, json.Unmarshal(stdout, &result))
		return true
	})
	return result.Height
}

// stakeTable returns the current stake table of the archive, which may be restarting.
func (r *encryptionRun) stakeTable() (table schema.StakeTable) {
	r.until("the stake table", func() bool {
		return r.archive.Get(r.t.Context(), "/v0/node/stake-table/current", &table) == nil
	})
	return table
}

// checkStakeTable reports whether the current stake table has the new operator and lacks operator 1. In that case it
// requires that just under a third of the stake is offline.
func (r *encryptionRun) checkStakeTable() (changed bool) {
	table := r.stakeTable()
	stake := func(account string) (weight types.Weight) {
		for _, m := range table.Members {
			if common.Address(m.Operator) == r.addressOf(account) {
				weight = m.Stake
			}
		}
		return weight
	}
	if stake("net/keys/operator.json") == 0 || stake("net/operator-1/account.json") > 0 {
		return false
	}
	offline := float64(stake("net/"+offlineOperator+"/account.json")) / float64(table.Total)
	if r.t.Logf("in epoch %d, %.1f%% of the stake is offline", table.Epoch, 100*offline); offline < 0.32 {
		r.t.Error("want at least 32%")
	}
	return true
}

// readBlock is the part of a reader's output that all readers print.
type readBlock struct {
	Height       uint64
	Transactions []schema.Transaction
}

func (r *encryptionRun) parseBlocks(output []byte, count int) []readBlock {
	blocks, lines := make([]readBlock, count), json.NewDecoder(bytes.NewReader(output))
	for i := range blocks {
		must(r.t, lines.Decode(&blocks[i]))
	}
	return blocks
}

// compareReaders compares the reader that followed the operators during the faults with three others. They read from a
// full node that ran during the faults, from a new full node that replays the archive, and with the TypeScript client.
func (r *encryptionRun) compareReaders(from types.Height) {
	count := int(r.last-uint64(from)) + 1
	r.until("the live reader", func() bool { return bytes.Count(r.read("live-reader.out"), []byte("\n")) >= count })
	want := r.parseBlocks(r.read("live-reader.out"), count)
	r.checkNothingDropped(want)
	script, err := filepath.Abs("testdata/follow-decrypted.mjs")
	must(r.t, err)
	watch := func(api int) []string {
		return append([]string{r.binary}, r.watch(from, "--url", r.api(api), "--count", fmt.Sprint(count))...)
	}
	for name, command := range map[string][]string{
		"the live full node": watch(liveNodeAPI),
		"the new full node":  watch(replayNodeAPI),
		"the TypeScript client": {"node", script, "net/deployment.json", r.l1(), r.api(0), secretNamespace,
			fmt.Sprint(from), fmt.Sprint(count)},
	} {
		output, _, err := r.try(command[0], command[1:]...)
		must(r.t, err)
		for i, got := range r.parseBlocks(output, count) {
			if !reflect.DeepEqual(got, want[i]) {
				r.t.Errorf("%s has %+v, and the live reader has %+v", name, got, want[i])
			}
		}
	}
}

func (r *encryptionRun) checkNothingDropped(blocks []readBlock) {
	times := map[string]int{}
	for _, b := range blocks {
		for _, tx := range b.Transactions {
			times[string(tx.Payload)]++
		}
	}
	for _, text := range r.confirmed {
		if times[text] != 1 {
			r.t.Errorf("%q was delivered %d times", text, times[text])
		}
	}
	for line := range strings.Lines(string(r.read("live-reader.log"))) {
		if strings.Contains(line, ": dropped ") && !strings.Contains(line, encrypted.ErrEpoch.Error()) {
			r.t.Error(line)
		}
	}
	r.t.Logf("%d plaintexts were delivered in %d blocks", len(times), len(blocks))
}

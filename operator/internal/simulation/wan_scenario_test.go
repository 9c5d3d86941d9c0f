package simulation

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// wanSettings describes a simulated network and one phase of its load. It is written as "n=16,mbit=50", and
// docs/internals/performance.md lists the keys. Faults always affect the last operators, and the entry nodes are the
// first ones.
type wanSettings struct {
	// These settings only take effect when the network is created.
	operators   int
	stakeSkew   float64 // Operator i has a stake that is proportional to (i+1)^-stakeSkew.
	epochBlocks int
	daDraws     int     // If it is not 0, it replaces the default size of the DA committee.
	bareSockets int     // If it is 1, the registered sockets have no peer ID, so a node may change its identity.
	protocol    int     // The protocol version at genesis.
	treeFrom    int     // See Dependencies.TreeFrom.
	hubsFrom    int     // If it is not 0, the network starts with hubs, for committees of at least this size.
	closed      int     // The number of operators that register no socket.
	tls         int     // If it is 0, the bytes of TLS are counted but nothing is encrypted.
	pairings    int     // If it is 0, signatures are created and aggregated but not verified.
	logs        int     // The number of nodes that print their log.
	far         int     // The number of operators whose delay to all others is farDelay longer.
	near        int     // If it is 1, all hosts are in one data center.
	relayMbit   float64 // The uplink of a Cocoa relay, or 0 for none.
	config      map[string]string

	// These settings can differ between phases.
	seconds     float64
	offeredKB   float64
	txBytes     int
	entryNodes  int
	blobKB      float64 // The offered load of blobs.
	blobBytes   int
	blobReaders int // The number of entry nodes whose blobs are read and verified.
	mbit        float64
	downMbit    float64 // The speed of the downlinks, or 0 for no limit.
	slow        int     // The number of operators whose uplink has slowMbit.
	slowMbit    float64
	down        int // The number of operators that are not running.
	withholding int
	corrupting  int
	bribed      int // The number of operators that propose empty blocks until a fallback era begins.
	cheating    int // The number of operators that send their own batches with authorFault.
	authorFault int
	cheatBytes  int // The size of the transaction that each of them submits every cheatInterval.
	hardware        // A phase can only change it if the network has costs.
}

func defaultWANSettings() wanSettings {
	return wanSettings{operators: 16, epochBlocks: 16_384, protocol: int(operatortest.NewestProtocol), seconds: 5,
		txBytes: 4096, entryNodes: 4, mbit: 50, slowMbit: 10, cheatBytes: 200, config: map[string]string{},
		blobBytes: 1e6, blobReaders: 1, hardware: hardware{cores: 2}}
}

// with returns the settings after the changes in text. A key with a dot, such as "payload.max_bytes", is a setting of
// the nodes' configuration file.
func (s wanSettings) with(text string) (wanSettings, error) {
	fields := map[string]any{
		"blobkB": &s.blobKB, "blob": &s.blobBytes, "readers": &s.blobReaders, "relay": &s.relayMbit,
		"n": &s.operators, "skew": &s.stakeSkew, "epoch": &s.epochBlocks, "tree": &s.treeFrom, "tls": &s.tls,
		"pairings": &s.pairings, "logs": &s.logs, "for": &s.seconds, "kB": &s.offeredKB, "tx": &s.txBytes,
		"entry": &s.entryNodes, "mbit": &s.mbit, "slow": &s.slow, "slowmbit": &s.slowMbit, "down": &s.down,
		"withhold": &s.withholding, "corrupt": &s.corrupting, "bribed": &s.bribed, "protocol": &s.protocol,
		"far": &s.far, "cheat": &s.cheating, "fault": &s.authorFault, "cheattx": &s.cheatBytes, "near": &s.near,
		"draws": &s.daDraws, "bare": &s.bareSockets, "downmbit": &s.downMbit, "hubs": &s.hubsFrom,
		"closed": &s.closed, "cpu": &s.cpu, "cores": &s.cores, "sync": &s.syncMs,
	}
	for setting := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' }) {
		key, value, _ := strings.Cut(setting, "=")
		var err error
		switch field := fields[key].(type) {
		case *int:
			*field, err = strconv.Atoi(value)
		case *float64:
			*field, err = strconv.ParseFloat(value, 64)
		default:
			if s.config[key] = value; !strings.Contains(key, ".") {
				return s, fmt.Errorf("unknown setting %q", key)
			}
		}
		if err != nil {
			return s, fmt.Errorf("setting %q: %w", setting, err)
		}
	}
	if s.entryNodes < 1 || s.entryNodes+s.down > s.operators || min(s.txBytes, s.blobBytes) < 8 || s.mbit <= 0 ||
		s.downMbit < 0 || s.seconds <= 0 {
		return s, fmt.Errorf("settings %q: want 1 <= entry <= n - down, sizes >= 8, mbit > 0, downmbit >= 0 and "+
			"for > 0", text)
	}
	if s.cores < 1 || min(s.cpu, s.syncMs) < 0 {
		return s, fmt.Errorf("settings %q: want cores >= 1, cpu >= 0 and sync >= 0", text)
	}
	return s, nil
}

// configure applies the settings whose keys have a dot.
func (s *wanSettings) configure(cfg *operator.Config) error {
	for key, value := range s.config {
		section, name, _ := strings.Cut(key, ".")
		decoder := yaml.NewDecoder(strings.NewReader(fmt.Sprintf("%s: {%s: %s}", section, name, value)))
		decoder.KnownFields(true)
		if err := decoder.Decode(cfg); err != nil {
			return fmt.Errorf("setting %s: %w", key, err)
		}
	}
	return nil
}

// amongLast reports whether operator i is one of the last count operators.
func (s *wanSettings) amongLast(i, count int) bool { return i >= s.operators-count && i < s.operators }

// honest reports whether operator i forwards the pieces of batches correctly.
func (s *wanSettings) honest(i int) bool { return !s.amongLast(i, s.withholding+s.corrupting) }

// farDelay is the additional one-way delay of a distant operator.
const farDelay = 40 * time.Millisecond

// delay returns the one-way delay between two hosts.
func (s *wanSettings) delay(from, to int) time.Duration {
	if s.near == 1 {
		return 2 * time.Millisecond
	}
	if s.amongLast(from, s.far) || s.amongLast(to, s.far) {
		return simnet.WideArea(from, to) + farDelay
	}
	return simnet.WideArea(from, to)
}

func (s *wanSettings) uplink(i int) float64 {
	if s.amongLast(i, s.slow) {
		return s.slowMbit
	}
	return s.mbit
}

// stake returns operator i's weight. A negative skew gives the last operators the largest stakes.
func (s *wanSettings) stake(i int) types.Weight {
	if s.stakeSkew < 0 {
		i = s.operators - 1 - i
	}
	return types.Weight(1e6 * math.Pow(float64(i+1), -math.Abs(s.stakeSkew)))
}

// limitKB returns the highest throughput that two-hop batches allow on these uplinks, in kB/s.
// docs/internals/performance.md derives the formula.
func (s *wanSettings) limitKB(maxPayload int) float64 {
	const (
		pacing          = 0.95 // The fraction of the uplink that a node uses.
		pieceFraction   = 0.93 // The fraction of the bulk traffic that is not headers or proofs.
		redundancy      = 1.5  // The bytes that a node uploads for each byte of a batch.
		votesKB         = 4    // The traffic for votes and certificates, in kB/s for each operator.
		blocksPerSecond = 7.5  // The block rate that the simulated delays allow.
	)
	return min(pieceFraction*(pacing*s.mbit*125-votesKB*float64(s.operators))/redundancy,
		blocksPerSecond*float64(maxPayload)/1000)
}

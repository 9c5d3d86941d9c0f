package deployconfig_test

import (
	"fmt"
	"go/constant"
	"go/token"
	gotypes "go/types"
	"os"
	"regexp"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
)

const repository = "../../../"

// These are the conditions of mainnet. All durations in this file are in seconds.
const (
	l1Block  = 12.0
	window   = 100_800 * l1Block
	finality = 96 * l1Block
	day      = 86_400.0
	// The time per step of the VDF for an attacker, and for the slowest core with its proof (core/beacon/doc.go).
	fastSquaring, slowSquaring = 10e-9, 2.4e-6 * 1.22
)

// deployment is the sample deployment on mainnet, at one block rate and size.
type deployment struct {
	t *testing.T
	deployconfig.Config
	params          types.Params
	aggregator      aggregatorSample
	numbers         map[string]float64
	rate, operators float64
}

type aggregatorSample struct {
	Account struct{ Confirmations float64 }
	Every   struct {
		Blocks float64
		Time   time.Duration
	}
}

func loadDeployment(t *testing.T) *deployment {
	d := &deployment{t: t, numbers: map[string]float64{}}
	var err error
	if d.Config, err = deployconfig.Load(repository + "config-files/deploy.yaml"); err != nil {
		t.Fatal(err)
	}
	mainnet := deploy.Conditions{Window: window / l1Block, L1Block: l1Block * time.Second, Finality: finality / l1Block}
	if d.params, err = d.Parameters(mainnet); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(d.read("config-files/aggregator.yaml"), &d.aggregator); err != nil {
		t.Fatal(err)
	}
	return d
}

func (d *deployment) read(file string) []byte {
	text, err := os.ReadFile(repository + file)
	if err != nil {
		d.t.Fatal(err)
	}
	return text
}

// number returns the value that a file assigns to a name, or compares it with. The relations span contracts, alerts
// and private constants, which this test cannot import.
func (d *deployment) number(file, name string) float64 {
	if value, known := d.numbers[file+name]; known {
		return value
	}
	found := regexp.MustCompile(`(?m)\b` + name + ` +[=>] ([0-9_.<* ]+)(;|//|$)`).FindSubmatch(d.read(file))
	if found == nil {
		d.t.Fatalf("%s has no number for %s", file, name)
	}
	result, err := gotypes.Eval(token.NewFileSet(), nil, token.NoPos, string(found[1]))
	if err != nil {
		d.t.Fatal(err)
	}
	d.numbers[file+name], _ = constant.Float64Val(result.Value)
	return d.numbers[file+name]
}

func (d *deployment) epoch() float64 { return float64(d.params.EpochBlocks) / d.rate }
func (d *deployment) tau() float64   { return d.Chain.ViewTimeout.Seconds() }

// tableUse returns the time from the read of a stake table until its last checkpoint is posted.
func (d *deployment) tableUse() float64 {
	pace := deploy.ChainTiming{Block: time.Duration(float64(time.Second) / d.rate), L1Block: l1Block * time.Second,
		Finality: finality / l1Block}
	return float64(deploy.TableLife(d.params, pace)) * l1Block
}

// posting returns the time for a checkpoint whose non-signers need one transaction per segment of the table.
func (d *deployment) posting() float64 {
	rounds := 2 + d.operators/calldata.SegmentRows/d.number("avs/poster/poster.go", "MaxInFlight")
	return rounds * (1 + d.aggregator.Account.Confirmations) * l1Block
}

func (d *deployment) checkpointInterval() float64 {
	return max(min(d.aggregator.Every.Time.Seconds(), d.aggregator.Every.Blocks/d.rate), l1Block)
}

// relation states that one duration must not exceed another.
type relation struct {
	name           string
	needs, allowed float64
}

func (d *deployment) tableRelations() []relation {
	lag, alert := float64(d.params.RootLag)*l1Block, window/2*d.number(alerts, "espresso_stake_table_age_ratio")
	resumable := (renewal.HistoryBlocks - d.number("internal/eth/renewal/renewal.go", "maxStride")) * l1Block
	const reader, callTime = "avs/registry/reader.go", 0.2 // The time is assumed.
	calls := 5 + d.operators/d.number(reader, "chunkMembers")/d.number(reader, "chunksAtOnce")
	return []relation{
		{"a table is read before its root counts as failed", calls * callTime,
			d.Chain.L1Delay.Seconds() + (d.number("core/hotshot/escalate.go", "maxFailedViews")-1)*d.tau()},
		{"withheld votes are sent before drawn lanes time out",
			d.number("core/hotshot/renewal.go", "declineTaus") * d.tau(),
			d.number("core/hotshot/gossip_eras.go", "laneTaus") * d.tau()},
		{"a table that three roots keep does not expire", d.tableUse() + 3*d.epoch(), window / 2},
		{"three kept tables raise no alert", lag + 4*d.epoch(), alert},
		{"the alert leaves three days to renew a table", alert + 3*day + d.tableUse(), window / 2},
		{"a running chain needs no approval for a resume", d.tableUse(), resumable},
		{"voters accept an honest leader's L1 block", 2*d.Chain.L1Delay.Seconds() + 32*l1Block, lag},
		{"voters remember a root's L1 block", lag, d.number("core/hotshot/l1.go", "l1Window") * l1Block},
		{"a pruning Ethereum node has an honest root's state for 5 minutes",
			finality + d.Chain.L1Delay.Seconds() + 300, 128 * l1Block},
		{"a lost record recovers before an ejection", finality + 2*d.epoch(), float64(d.EjectionDelay) * l1Block},
		{"a node can download a whole epoch", d.epoch(), d.number("core/hotshot/sync.go", "maxOrphans") / d.rate},
	}
}

const alerts = "config-files/monitoring/alerts.yml"

func (d *deployment) ethereumRelations() []relation {
	const light, full = "contracts/src/light/Checkpoints.sol", "operator/internal/fullcert/store.go"
	delay := d.checkpointInterval() + d.posting()
	pending := d.number("avs/poster/health.go", "maxPendingBlocks") * l1Block
	return []relation{
		{"an aggregator keeps up with the roots", d.posting(), d.epoch()},
		{"a posted block is not old", d.posting() + schema.FullInterval/d.rate, d.number(light, "MAX_AGE")},
		{"a checkpoint outlasts a pending read", pending, d.number(light, "HISTORY") * d.checkpointInterval()},
		{"an unexpired root has its full certificate", window / 2, d.number(full, "retainedRoots") * d.epoch()},
		{"full certificates cover a week of rewards", 7 * day,
			d.number(full, "retainedHeights") * schema.FullInterval / d.rate},
		{"a slash and its claim fit into the second half of the window",
			finality + d.operators*l1Block + d.number("contracts/src/slashing/Bounties.sol", "CLAIM_BLOCKS")*l1Block,
			window / 2},
		{"a sale is final before its round", finality + d.Chain.L1Delay.Seconds(),
			deploy.DefaultLeadRounds * deploy.DefaultRoundSeconds},
		{"a dispute gets a checkpoint, even with the next epoch's proof", d.epoch() + delay + finality,
			deploy.DefaultDispute.Seconds()},
		{"deposits can leave before the timelock acts",
			(deploy.DefaultDispute + deploy.DefaultVoucherNotice).Seconds(), max(d.Delay.Seconds(), window)},
	}
}

func (d *deployment) chainRelations() []relation {
	steps, failed := float64(d.params.BeaconSteps), d.number("core/hotshot/escalate.go", "maxFailedViews")*d.tau()
	return []relation{
		{"no mesh's proposer learns the beacon's output while it can choose the input",
			d.number("core/hotshot/escalate.go", "maxIdleTaus") * d.tau(), steps * fastSquaring},
		{"the 16th evaluator finishes the beacon before the alert", (1 + 4*0.6) * steps * slowSquaring,
			d.number(alerts, "espresso_beacon_wait_seconds")},
		{"a key outlasts unresponsive collectors", failed, encrypted.ShareWindow / d.rate},
		{"a blob's receipt outlasts slow signers", failed, blob.Window / d.rate},
	}
}

// each calls check for every block rate from 1 to 50 per second, and for sizes from 4 to 14,000 operators.
func (d *deployment) each(check func()) {
	for _, d.operators = range []float64{4, 16, 64, 200, 1000, 4000, 7000, 14_000} {
		for d.rate = 1; d.rate <= 50; d.rate++ {
			check()
		}
	}
}

func (d *deployment) check(r relation) error {
	if r.needs <= r.allowed {
		return nil
	}
	return fmt.Errorf("%.0f operators at %.0f blocks/s: %q needs %.0f s, but has %.0f s", d.operators, d.rate, r.name,
		r.needs, r.allowed)
}

func TestSampleDurationsFitAtEveryRateAndSize(t *testing.T) {
	d := loadDeployment(t)
	d.each(func() {
		for _, list := range [][]relation{d.tableRelations(), d.ethereumRelations(), d.chainRelations()} {
			for _, r := range list {
				if err := d.check(r); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}

// These relations only hold up to the block rates that the manual states.
func TestSampleDurationsHaveTheDocumentedLimits(t *testing.T) {
	d := loadDeployment(t)
	d.each(func() {
		spread := (2 + d.operators/d.number("operator/dealer/sampled.go", "operatorsPerInterval")) * d.tau()
		parts := d.number("core/hotshot/offers.go", "offerParts")
		for r, holds := range map[relation]bool{
			{"hubs deal a coin", spread, d.epoch() * (1 - 1/parts)}: d.operators <= 7000 || d.rate <= 25,
			{"the beacon fits into an epoch, as it must before protocol 6",
				float64(d.params.BeaconSteps) * 1.4e-6 * 1.15, d.epoch()}: d.rate <= 2.5,
		} {
			if err := d.check(r); (err == nil) != holds {
				t.Fatalf("the limit of %q has changed at %.0f blocks/s: %v", r.name, d.rate, err)
			}
		}
	})
}

func TestSampleDurationsFitTheBlobBudgetsOfHubs(t *testing.T) {
	d := loadDeployment(t)
	var err error
	d.each(func() {
		if err == nil {
			err = d.check(relation{"the budgets cover the retention period", window,
				d.number("operator/internal/blobs/hubquota.go", "retainedBlocks") / d.rate})
		}
	})
	knownfailures.Expect(t, "hub-budgets-on-a-fast-chain", "at 2 blocks/s", err)
}

package doctor

import (
	"cmp"
	"context"
	"path/filepath"
	"time"

	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
)

// Options configures Run.
type Options struct {
	Config  string        // Config is the path of the node's configuration file.
	Version string        // Version is the version of this binary.
	Machine Machine       // Machine is ThisMachine(), except in tests.
	Observe func(Finding) // Observe, if not nil, is called with each finding as it is made.
}

// checker holds the state that each check passes on to later checks. A nil or zero field means that the value is
// unknown.
type checker struct {
	Options
	report Report

	cfg          operator.Config
	deployment   *deploy.Deployment
	node         *schema.Status    // The status of the running node.
	otherNode    bool              // A different operator's node is using the API address.
	stopped      bool              // Evidence against its key has stopped the node.
	ethereum     *ethclient.Client // A client for the working endpoints.
	l1           *chain.Chain      // The same endpoints, with their responses compared.
	final        types.L1Ref       // The finalized L1 block.
	key          *bls.PublicKey
	status       *enroll.Status // The status of the operator that registered key.
	members      []committee.Member
	sockets      []string        // The p2p address of each registered operator, or "" if it has none.
	hubs         bool            // The network uses hubs, as far as the node or Ethereum shows.
	hubsSelected bool            // The network uses hubs, or may do so later.
	ahead        []time.Duration // How far the local clock is ahead of each peer's.
	internet     bool            // An Ethereum endpoint outside the local network has responded.
	silent       bool            // An Ethereum endpoint has failed as it would if the line were down.
	peersRemedy  string          // The remedy if this machine cannot reach enough operators.
	stalled      string          // A directory whose disk does not respond.
}

// Run performs all checks, and reports as unknown those that depend on a failed one. It usually takes about ten
// seconds. Every check has a time limit, even if it is blocked in a system call.
func Run(ctx context.Context, o Options) *Report {
	e := &checker{Options: o, report: Report{Grade: OK, Version: o.Version}}
	defer func() {
		if e.l1 != nil {
			e.l1.Close()
		}
	}()
	files := step{"configuration", (*checker).checkFiles, localTimeout, filepath.Dir(o.Config)}
	if !e.runStep(ctx, files) || e.deployment == nil {
		return &e.report
	}
	for _, s := range e.steps() {
		if e.runStep(ctx, s); ctx.Err() != nil {
			e.unknown("rest", "interrupted before all checks had run")
			break
		}
	}
	return &e.report
}

// steps returns the checks that follow checkFiles, in order.
func (c *checker) steps() []step {
	return []step{
		{"node", (*checker).findNode, localTimeout, ""},
		{"disk speed", (*checker).checkSync, localTimeout, c.voteDir()},
		{"disk speed", (*checker).checkDataSync, localTimeout, c.cfg.DataDir},
		{"disk space", (*checker).checkDisk, localTimeout, c.cfg.DataDir},
		{"memory", (*checker).checkLimits, localTimeout, ""},
		{"congestion", (*checker).checkCongestion, localTimeout, ""},
		{"store", (*checker).checkStore, storeTimeout + localTimeout, c.cfg.DataDir},
		{"ethereum", (*checker).checkEthereum, remoteTimeout, ""},
		{"key", (*checker).checkKey, remoteTimeout, ""},
		{"evidence", (*checker).checkEvidence, localTimeout, filepath.Dir(cmp.Or(c.cfg.EvidenceFile, c.cfg.DataDir))},
		{"registration", (*checker).checkRegistration, remoteTimeout, ""},
		{"role", (*checker).checkRole, remoteTimeout, ""},
		{"peers", (*checker).checkPeers, remoteTimeout, ""},
		{"clock", (*checker).checkClock, remoteTimeout, ""},
		{"view timeout", (*checker).checkTiming, remoteTimeout, ""},
		{"release", (*checker).checkRelease, remoteTimeout, ""},
		{"node", (*checker).checkNode, localTimeout, ""},
	}
}

func (c *checker) add(f Finding) {
	c.report.add(f)
	if c.Observe != nil {
		c.Observe(f)
	}
}

func (c *checker) ok(check, found string)      { c.add(Finding{check, OK, found, ""}) }
func (c *checker) unknown(check, found string) { c.add(Finding{check, Unknown, found, ""}) }

// record adds the result of one check to the report. The suggested remedy is dropped if the check passed.
func (c *checker) record(check string, g Grade, found, remedy string) {
	if g == OK {
		remedy = ""
	}
	c.add(Finding{check, g, found, remedy})
}

// checkFiles loads the configuration and the deployment file. After an error, c.deployment is nil.
func (c *checker) checkFiles(context.Context) {
	var err error
	if c.cfg, err = operator.LoadConfig(c.Config); err != nil {
		c.record("configuration", Fault, err.Error(),
			"fix the settings listed above; config-files/operator.yaml is a commented example")
		return
	}
	if c.deployment, err = deploy.Load(c.cfg.Deployment); err != nil {
		c.record("configuration", Fault, err.Error(),
			"set `deployment` to your network's deployment file; see config-files/deployments")
		c.deployment = nil
		return
	}
	ResolveCredentials(c.Config, &c.cfg)
	c.ok("configuration", c.Config)
}

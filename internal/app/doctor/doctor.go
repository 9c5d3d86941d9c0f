package doctor

import (
	"context"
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

	cfg        operator.Config
	deployment *deploy.Deployment
	node       *schema.Status    // The status of the running node.
	otherNode  bool              // A different operator's node is using the API address.
	stopped    bool              // Evidence against its key has stopped the node.
	ethereum   *ethclient.Client // A client for the working endpoints.
	l1         *chain.Chain      // The same endpoints, with their responses compared.
	final      types.L1Ref       // The finalized L1 block.
	key        *bls.PublicKey
	status     *enroll.Status // The status of the operator that registered key.
	members    []committee.Member
	sockets    []string        // The p2p address of each registered operator.
	ahead      []time.Duration // How far the local clock is ahead of each peer's.
}

// Run performs all checks, and reports as unknown those that depend on a failed one. It takes about ten seconds.
func Run(ctx context.Context, o Options) *Report {
	e := &checker{Options: o, report: Report{Grade: OK, Version: o.Version}}
	defer func() {
		if e.l1 != nil {
			e.l1.Close()
		}
	}()
	if !e.checkFiles() {
		return &e.report
	}
	e.findNode(ctx)
	for _, check := range []func(context.Context){
		e.checkMachine, e.checkStore, e.checkEthereum, e.checkKey, e.checkEvidence, e.checkRegistration,
		e.checkPeers, e.checkClock, e.checkTiming, e.checkRelease, e.checkNode,
	} {
		if check(ctx); ctx.Err() != nil {
			e.unknown("rest", "interrupted before all checks had run")
			break
		}
	}
	return &e.report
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

// checkFiles loads the configuration and the deployment file. It returns false on an error, because no other check can
// run without them.
func (c *checker) checkFiles() bool {
	var err error
	if c.cfg, err = operator.LoadConfig(c.Config); err != nil {
		c.record("configuration", Fault, err.Error(),
			"fix the settings listed above; config-files/operator.yaml is a commented example")
		return false
	}
	if c.deployment, err = deploy.Load(c.cfg.Deployment); err != nil {
		c.record("configuration", Fault, err.Error(),
			"set `deployment` to your network's deployment file; see config-files/deployments")
		return false
	}
	ResolveCredentials(c.Config, &c.cfg)
	c.ok("configuration", c.Config)
	return true
}

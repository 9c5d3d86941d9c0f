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

// Options say whom to look at, and with what.
type Options struct {
	Config  string        // the node's configuration file
	Version string        // of this program
	Machine Machine       // ThisMachine
	Observe func(Finding) // gets each as it comes; nil: nobody watches
}

// examination is what the checks learn for those behind them. Nil and zero: not known.
type examination struct {
	Options
	report Report

	cfg        operator.Config
	deployment *deploy.Deployment
	node       *schema.Status    // of the running one
	ethereum   *ethclient.Client // the endpoints that work
	l1         *chain.Chain      // the same, compared with each other
	final      types.L1Ref       // what they call final
	key        *bls.PublicKey
	standing   *enroll.Status // of the operator whose key this is
	members    []committee.Member
	sockets    []string        // of members
	ahead      []time.Duration // of this machine's clock before those of other operators
}

// Run makes every check that the ones before it leave possible. It takes some ten seconds.
func Run(ctx context.Context, o Options) *Report {
	e := &examination{Options: o, report: Report{Grade: OK, Version: o.Version}}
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
		e.checkMachine, e.checkStore, e.checkEthereum, e.checkKey, e.checkRegistration, e.checkPeers, e.checkClock,
		e.checkRelease, e.checkNode,
	} {
		if check(ctx); ctx.Err() != nil {
			e.unknown("rest", "interrupted before every check was made")
			break
		}
	}
	return &e.report
}

func (e *examination) tell(f Finding) {
	e.report.add(f)
	if e.Observe != nil {
		e.Observe(f)
	}
}

func (e *examination) ok(check, found string)      { e.tell(Finding{check, OK, found, ""}) }
func (e *examination) unknown(check, found string) { e.tell(Finding{check, Unknown, found, ""}) }

// judge tells a finding whose cure belongs to everything but OK.
func (e *examination) judge(check string, g Grade, found, cure string) {
	if g == OK {
		cure = ""
	}
	e.tell(Finding{check, g, found, cure})
}

// checkFiles reads the configuration and what it names; without them there is nothing to look at.
func (e *examination) checkFiles() bool {
	var err error
	if e.cfg, err = operator.LoadConfig(e.Config); err != nil {
		e.judge("configuration", Fault, err.Error(),
			"change what the lines name; config-files/operator.yaml is a commented example")
		return false
	}
	if e.deployment, err = deploy.Load(e.cfg.Deployment); err != nil {
		e.judge("configuration", Fault, err.Error(),
			"name your chain's file under `deployment`; config-files/deployments has one per chain")
		return false
	}
	e.ok("configuration", e.Config)
	return true
}

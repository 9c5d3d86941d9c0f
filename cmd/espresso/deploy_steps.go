package main

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// settledAccount is like newAccount, but first completes the account's pending transactions, so that the command plans
// from the resulting state.
func settledAccount(c *cli.Context, eth *ethclient.Client, wallet enroll.Wallet) (txplan.Account, error) {
	on, err := newAccount(c, eth, wallet, deployedContracts(c))
	if err != nil {
		return on, err
	}
	return on, on.Settle(c.Context)
}

// executePlan calls plan and simulates the transactions (steps) that it returns. With --broadcast, it also sends them.
// If an earlier run of the same command was interrupted, it completes that run's steps instead, and does not call plan.
func executePlan(c *cli.Context, eth *ethclient.Client, wallet enroll.Wallet,
	plan func() ([]deploy.Step, error)) ([]deploy.Step, error) {
	on, err := newAccount(c, eth, wallet, deployedContracts(c))
	if err != nil {
		return nil, err
	}
	return on.RunSteps(c.Context, plan)
}

// deploymentJob is a resumable deployment that ends by writing the deployment file.
type deploymentJob struct {
	// record is the path, without its suffix, of the file that lets an interrupted deployment be resumed.
	record  string
	chainID uint64
	config  any // A resumed run must have the same configuration.
	plan    func(begun *deploy.Unfinished) (*deploy.Deployment, []deploy.Step, error)
	send    func(deployer *deploy.Deployer, begun *deploy.Unfinished) (*deploy.Deployment, error)
}

// run plans and simulates the deployment's remaining transactions. With --broadcast, it also sends them and writes the
// deployment file.
func (j *deploymentJob) run(c *cli.Context, eth *ethclient.Client,
	wallet enroll.Wallet) (*deploy.Deployment, []deploy.Step, error) {
	config, err := json.Marshal(j.config)
	if err != nil {
		return nil, nil, err
	}
	begun, err := deploy.FindUnfinished(j.record, j.chainID, wallet.Address, config)
	if err != nil {
		return nil, nil, err
	}
	if begun != nil {
		note(c, "resuming the deployment that is recorded in %s\n", deploy.UnfinishedFile(j.record))
	}
	on, err := settledAccount(c, eth, wallet)
	if err != nil {
		return nil, nil, err
	}
	d, steps, err := j.plan(begun)
	if errors.Is(err, deploy.ErrCannotResume) {
		return nil, nil, j.withAdvice(err)
	}
	if err == nil {
		err = on.SimulateSteps(c.Context, steps)
	}
	if err != nil || !broadcast(c) {
		return d, steps, err
	}
	if begun, err = deploy.Begin(c.Context, eth, j.record, j.chainID, wallet.Address, config); err != nil {
		return nil, nil, err
	}
	if d, err = j.send(on.Deployer(), begun); err == nil {
		err = d.Save(c.Path("deployment"))
	}
	if err != nil {
		return nil, nil, j.withAdvice(err)
	}
	return d, steps, begun.Done(j.record)
}

// withAdvice appends instructions to err: how to resume the deployment, or how to start over if it cannot be resumed.
func (j *deploymentJob) withAdvice(err error) error {
	if errors.Is(err, deploy.ErrCannotResume) {
		return fmt.Errorf("%w\nTo start over, delete %s and run the same command again. The contracts that were "+
			"already created stay unused", err, deploy.UnfinishedFile(j.record))
	}
	return fmt.Errorf("%w\nRun the same command again to resume. Until then, do not use the account for anything else",
		err)
}

// deploymentReport is the JSON output of `deploy` and `deploy core`.
type deploymentReport struct {
	Sent        bool               `json:"sent"`
	PrivateCore bool               `json:"private_core"`
	Window      uint64             `json:"window,omitempty"`
	Deployment  *deploy.Deployment `json:"deployment"`
	Steps       []deploy.Step      `json:"steps,omitempty"`
}

// reportDeployment prints the plan of a dry run, or the result and the next thing to do.
func reportDeployment(c *cli.Context, eth *ethclient.Client, r deploymentReport, addresses, next string) error {
	r.Sent, r.PrivateCore = broadcast(c), r.Deployment.PrivateCore()
	if broadcast(c) {
		addresses += fmt.Sprintf("\nWritten to %s. %s\n", c.Path("deployment"), next)
	}
	return reportSteps(c, r.Steps, txplan.Report{Chain: eth, JSON: r, Summary: addresses})
}

// reportSteps is like reportPlan for the steps of package deploy. By default, --json prints only those steps.
func reportSteps(c *cli.Context, steps []deploy.Step, r txplan.Report) error {
	r.Steps = txplan.DeploySteps(steps)
	if r.JSON == nil {
		r.JSON = struct {
			Sent  bool          `json:"sent"`
			Steps []deploy.Step `json:"steps"`
		}{broadcast(c), steps}
	}
	return reportPlan(c, r)
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/slashing/cases"
)

const acknowledgeHelp = `A node stops if it learns that its BLS key has signed conflicting messages, and it does
not start again with that key. Run this command on the node's machine once you have found and removed
the cause, such as a second machine with the same key. Then start the node.

The command covers every offense up to now, and their slashes, even if the node learns of them later.
A new offense stops the node again. It sends no transaction, and does not prevent a slash.

If the key may have been stolen, use "espresso operator rotate-key" instead. See docs/operators/keys.md.`

// headTimeout limits the optional read of Ethereum's latest block.
const headTimeout = 10 * time.Second

func acknowledgeCommand() *cli.Command {
	return &cli.Command{
		Name:        "acknowledge",
		Usage:       "Let the node sign again after evidence against its key",
		Description: acknowledgeHelp,
		Flags:       []cli.Flag{nodeConfigFlag(), jsonFlag()},
		Action:      withJSONError(acknowledge),
	}
}

// acknowledged is the JSON output of `operator acknowledge`.
type acknowledged struct {
	Stopped  *incident.Offense `json:"stopped_by,omitempty"` // The offense that had stopped the node.
	Time     time.Time         `json:"time"`
	L1Block  uint64            `json:"l1_block"`
	Evidence []types.Hash      `json:"evidence"`
}

func acknowledge(c *cli.Context) error {
	cfg, err := loadNodeConfig(c)
	if err != nil {
		return err
	}
	if cfg == nil {
		return errors.New("operator.yaml was not found: run this command on the node's machine, and pass --config")
	}
	files := incident.Of(cfg.EvidenceFile, cfg.DataDir)
	if _, err := os.Stat(string(files)); err != nil {
		return fmt.Errorf("no node has run with this configuration, so run the command on the node's machine: %w", err)
	}
	stopped, err := files.Unacknowledged()
	if err != nil {
		return err
	}
	self := types.Address(common.HexToAddress(cfg.Account.Address))
	if stopped != nil {
		self = stopped.Operator
	}
	known, err := evidenceAgainst(self, string(files))
	if err != nil {
		return err
	}
	head, err := latestBlock(c.Context, cfg)
	if c.Context.Err() != nil {
		return c.Context.Err()
	}
	if err != nil {
		note(c, "Ethereum could not be read, so `espresso operator status` may list a slash until the node has run: "+
			"%v\n", err)
	}
	a, err := files.Acknowledge(time.Now(), head, known...)
	if err != nil {
		return err
	}
	return printAcknowledged(c, acknowledged{stopped, a.Time, a.L1Block, a.Evidence}, cfg.Signer.Set())
}

// evidenceAgainst returns the IDs of the stored evidence against an operator.
func evidenceAgainst(operator types.Address, path string) (ids []types.Hash, err error) {
	stored, err := cases.Read(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, c := range stored {
		if c.Operator == operator {
			ids = append(ids, c.ID)
		}
	}
	return ids, nil
}

// latestBlock returns the number of the latest block of the node's Ethereum endpoints.
func latestBlock(ctx context.Context, cfg *operator.Config) (uint64, error) {
	d, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return 0, err
	}
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: d.ChainID})
	if err != nil {
		return 0, err
	}
	defer l1.Close()
	ctx, cancel := context.WithTimeout(ctx, headTimeout)
	defer cancel()
	head, err := l1.Head(ctx)
	return head.Number, err
}

func printAcknowledged(c *cli.Context, a acknowledged, remoteSigner bool) error {
	if c.Bool("json") {
		return printJSON(c.App.Writer, a)
	}
	b := new(strings.Builder)
	fmt.Fprintf(b, "acknowledged  all offenses before %s\n", a.Time.Format(time.RFC3339))
	if a.Stopped == nil {
		fmt.Fprintln(b, "stop          the node was not stopped by evidence")
	} else {
		fmt.Fprintf(b, "stop          the node had stopped because %s\nnext          start the node\n",
			a.Stopped.Summary())
	}
	if remoteSigner {
		fmt.Fprintln(b, "signer        if the node then reports an outdated safety record, restart the remote signer "+
			"with --comeback until the node votes")
	}
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

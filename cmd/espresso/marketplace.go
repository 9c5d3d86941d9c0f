package main

import (
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const marketplaceHelp = `Rollups sell the right to order their transactions, alone or together. A buyer backs its
preconfirmations with a bond, which pays the user if a promise is broken. See docs/markets/market.md.

Without --broadcast, a command only simulates its transactions. With --json, it also prints their
calldata.`

func marketplaceCommand() *cli.Command {
	return &cli.Command{
		Name: "marketplace", Usage: "Sell and buy sequencing rights, and dispute broken preconfirmations",
		Description: marketplaceHelp,
		Subcommands: slices.Concat([]*cli.Command{marketplaceDeployCommand(), marketplaceStatusCommand()},
			sellerCommands(), buyerCommands(), proposerCommands(), disputeCommands()),
	}
}

func marketplaceFlags(more ...cli.Flag) []cli.Flag {
	flags := slices.DeleteFunc(chainFlags(), func(f cli.Flag) bool { return f.Names()[0] == "strategy" })
	return slices.Concat(more, flags, []cli.Flag{&cli.StringFlag{Name: "marketplace",
		Usage: "`ADDRESS` of the Marketplace contract (default: marketplace in the deployment file)"}})
}

// marketplaceSession is a connection to the marketplace of a verified deployment.
type marketplaceSession struct {
	*operatorSession
	contract *marketplace.Contract
	account  common.Address
	head     *gethtypes.Header // The latest L1 block when the command started to plan.
}

func openMarketplace(c *cli.Context) (*marketplaceSession, error) {
	e, err := openEnrolment(c)
	if err != nil {
		return nil, err
	}
	s := &marketplaceSession{operatorSession: e}
	if err := s.connect(c); err != nil {
		e.client.Close()
		return nil, err
	}
	return s, nil
}

func (s *marketplaceSession) connect(c *cli.Context) error {
	d := s.cfg.Deployment
	at, err := addressFlag(c, "marketplace", d.Marketplace)
	if err != nil {
		return err
	}
	if at == (common.Address{}) {
		return errors.New("the deployment file names no marketplace: pass its address with --marketplace, or create " +
			"one with `espresso marketplace deploy`")
	}
	if s.contract, err = marketplace.Open(c.Context, s.client, d.ChainID, at); err != nil {
		return err
	}
	if s.contract.AVS != d.EspressoAVS {
		return fmt.Errorf("the marketplace %s belongs to the AVS %s, but the deployment file has %s", at,
			s.contract.AVS, d.EspressoAVS)
	}
	return s.readHead(c)
}

func (s *marketplaceSession) readHead(c *cli.Context) (err error) {
	if s.head, err = s.client.HeaderByNumber(c.Context, nil); err != nil {
		return fmt.Errorf("read Ethereum's latest block: %w", err)
	}
	return nil
}

// openPeriod returns the period for which the contract accepts bids.
func (s *marketplaceSession) openPeriod() uint32 { return s.contract.OpenAt(s.head.Time) }

// marketplacePlan is what a marketplace command does. It is also the command's JSON output.
type marketplacePlan struct {
	Sent    bool   `json:"sent"`
	Summary string `json:"summary"`
	// The following fields are set by the commands that determine them.
	Group  uint32 `json:"group,omitempty"`
	Period uint32 `json:"period,omitempty"`
	Round  uint64 `json:"round,omitempty"`

	Steps []marketplaceStep `json:"steps"`
}

type marketplaceStep struct {
	txplan.Call
	// Dependent is set if the call only succeeds after the earlier ones, so that it was not simulated.
	Dependent bool         `json:"dependent,omitempty"`
	Tx        *common.Hash `json:"tx,omitempty"`
	Block     uint64       `json:"block,omitempty"`
}

// add appends a call. It takes the results of a method of marketplace.Contract, and returns the error.
func (p *marketplacePlan) add(name string) func(poster.Call, error) error {
	return func(call poster.Call, err error) error {
		if err != nil {
			return err
		}
		value := new(big.Int)
		if call.Value != nil {
			value = call.Value
		}
		p.Steps = append(p.Steps,
			marketplaceStep{Call: txplan.Call{Name: name, To: *call.To, Value: (*hexutil.Big)(value), Data: call.Data}})
		return nil
	}
}

// addDependent is like add, for a call that only succeeds after all earlier calls of the plan.
func (p *marketplacePlan) addDependent(name string) func(poster.Call, error) error {
	return func(call poster.Call, err error) error {
		if err = p.add(name)(call, err); err == nil {
			p.Steps[len(p.Steps)-1].Dependent = len(p.Steps) > 1
		}
		return err
	}
}

// marketplacePlanner adds a command's transactions and summary to a plan.
type marketplacePlanner func(*cli.Context, *marketplaceSession, *marketplacePlan) error

// marketplaceSteps implements a command. report is optional, and completes the summary after the plan was sent.
type marketplaceSteps struct {
	plan, report marketplacePlanner
}

// marketplaceAction returns a command that simulates a plan, and sends it if --broadcast is given.
func marketplaceAction(name, usage, description string, steps marketplaceSteps, flags ...cli.Flag) *cli.Command {
	return &cli.Command{
		Name: name, Usage: usage, Description: description,
		Flags:  append(marketplaceFlags(flags...), dryRunFlag(), broadcastFlag()),
		Action: withExitCode(func(c *cli.Context) error { return runMarketplacePlan(c, steps) }),
	}
}

func runMarketplacePlan(c *cli.Context, steps marketplaceSteps) error {
	s, err := openMarketplace(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	wallet, err := openWallet(c, broadcast(c))
	if err != nil {
		return err
	}
	s.account = wallet.Address
	on, err := newPayer(c, s.client, wallet, s.contract.Address.Hex())
	if err != nil {
		return err
	}
	plan, err := poster.Plan(c.Context, on.Sender, "plan", func() (*marketplacePlan, error) {
		return s.plan(c, on, steps.plan)
	})
	if err != nil {
		return err
	}
	plan.Sent = broadcast(c)
	for i := 0; plan.Sent && i < len(plan.Steps); i++ {
		step := &plan.Steps[i]
		receipt, err := on.Send(c.Context, step.Call, func(tx *gethtypes.Transaction) {
			note(c, "%s: sent %s …\n", step.Name, tx.Hash())
		})
		if errors.Is(err, poster.ErrReverted) {
			return on.Fail(c.Context, err) // The plan is outdated, so the next run must not resume it.
		} else if err != nil {
			return err
		}
		step.Tx, step.Block, step.Gas = &receipt.TxHash, receipt.BlockNumber.Uint64(), receipt.GasUsed
	}
	if plan.Sent && steps.report != nil {
		if err := steps.report(c, s, plan); err != nil {
			return err
		}
	}
	return plan.print(c)
}

func (s *marketplaceSession) plan(c *cli.Context, on txplan.Account, planner marketplacePlanner) (*marketplacePlan,
	error) {
	plan := &marketplacePlan{Steps: []marketplaceStep{}}
	if err := s.readHead(c); err != nil {
		return nil, err
	}
	if err := planner(c, s, plan); err != nil {
		return nil, revert.Explain(err)
	}
	for i := range plan.Steps {
		step := &plan.Steps[i]
		if step.Dependent {
			continue
		}
		simulated, err := on.Simulate(c.Context, func(*bind.TransactOpts) (*gethtypes.Transaction, error) {
			return gethtypes.NewTx(&gethtypes.LegacyTx{To: &step.To, Value: step.Value.ToInt(), Data: step.Data}), nil
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", step.Name, err)
		}
		step.Gas = simulated.Gas
	}
	return plan, nil
}

func (p *marketplacePlan) print(c *cli.Context) error {
	if c.Bool("json") {
		return printJSON(c.App.Writer, p)
	}
	var b strings.Builder
	for _, step := range p.Steps {
		switch {
		case p.Sent:
			fmt.Fprintf(&b, "%s: done in block %d with %d gas\n", step.Name, step.Block, step.Gas)
		case step.Dependent:
			fmt.Fprintf(&b, "%s: not simulated, because it depends on the previous steps\n", step.Name)
		default:
			fmt.Fprintf(&b, "%s: %s ETH, gas %d (simulated)\n", step.Name, inEther(step.Value.ToInt()), step.Gas)
		}
	}
	if b.WriteString(p.Summary + "\n"); !p.Sent && len(p.Steps) > 0 {
		b.WriteString(nothingSent)
	}
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

func inEther(wei *big.Int) string { return enroll.FormatUnits(wei, 18) }

func inUTC(timestamp uint64) string {
	return time.Unix(int64(timestamp), 0).UTC().Format(time.DateTime) + " UTC"
}

// boundedFlag returns the value of a numeric flag, or an error if it exceeds limit.
func boundedFlag(c *cli.Context, name string, limit uint64) (uint64, error) {
	if c.Uint64(name) > limit {
		return 0, fmt.Errorf("--%s %d is too large: the maximum is %d", name, c.Uint64(name), limit)
	}
	return c.Uint64(name), nil
}

// uint32Flag returns the value of a numeric flag, or otherwise if it is not given.
func uint32Flag(c *cli.Context, name string, otherwise uint32) (uint32, error) {
	if !c.IsSet(name) {
		return otherwise, nil
	}
	value, err := boundedFlag(c, name, math.MaxUint32)
	return uint32(value), err
}

// priceFlag returns an amount of ETH in wei. It must fit into the 96 bits in which the contract stores prices.
func priceFlag(c *cli.Context, name string) (*big.Int, error) {
	wei, err := ethers(c, name)
	if err == nil && wei.BitLen() > 96 {
		return nil, fmt.Errorf("--%s %s is too large: the amount is in ETH", name, c.String(name))
	}
	return wei, err
}

func groupFlag() cli.Flag {
	return &cli.Uint64Flag{Name: "group", Required: true, Usage: "`NUMBER` of the group of sellers"}
}

// group returns the group that --group names, or an error if it does not exist.
func (s *marketplaceSession) group(c *cli.Context) (uint32, marketplace.Group, error) {
	id, err := uint32Flag(c, "group", 0)
	if err != nil {
		return 0, marketplace.Group{}, err
	}
	g, err := s.contract.Group(c.Context, nil, id)
	if err == nil && len(g.Sellers) == 0 {
		err = fmt.Errorf("group %d does not exist: create it with `espresso marketplace group`", id)
	}
	return id, g, err
}

// sellersFlag returns the addresses of --seller in ascending order, without duplicates.
func sellersFlag(c *cli.Context) (sellers []common.Address, err error) {
	for _, text := range c.StringSlice("seller") {
		if text = strings.TrimSpace(text); !common.IsHexAddress(text) {
			return nil, fmt.Errorf("--seller %q is not a valid address", text)
		}
		sellers = append(sellers, common.HexToAddress(text))
	}
	slices.SortFunc(sellers, common.Address.Cmp)
	return slices.Compact(sellers), nil
}

package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/remote"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const remoteHelp = `A rollup that settles on an EVM chain other than Ethereum needs a light client on that chain. It
starts from a checkpoint that is final on Ethereum, and an aggregator then keeps it current. See
docs/rollups/second-chain.md for what it trusts and when it expires.`

const remoteDeployHelp = `Reads the latest checkpoint in Ethereum's finalized block, and deploys a light client that
starts from it, together with a contract that verifies namespace proofs. The second chain cannot check
that checkpoint, so use an Ethereum RPC that you trust. This is a dry run unless --broadcast is given.

  espresso remote deploy --rpc https://… --deployment deployments/mainnet.json \
      --remote-rpc https://… --strict-checkpoints --ecdsa-keystore keys/deployer.json`

func remoteCommand() *cli.Command {
	second := &cli.StringSliceFlag{Name: "remote-rpc", Required: true,
		Usage: "JSON-RPC `URL` of the second chain; repeat the flag to compare independent providers"}
	light := &cli.StringFlag{Name: "light-client", Required: true,
		Usage: "`ADDRESS` of the light client on the second chain"}
	chains := []cli.Flag{l1RPCFlag(true),
		deploymentFlag(true), second}
	return &cli.Command{
		Name: "remote", Usage: "Verify the sequencer's finality on a second chain", Description: remoteHelp,
		Subcommands: []*cli.Command{{
			Name: "deploy", Usage: "Deploy a light client on a second chain", Description: remoteDeployHelp,
			Flags: slices.Concat([]cli.Flag{
				&cli.StringFlag{Name: "owner",
					Usage: "`ADDRESS` that may restart the light client after it has expired (default: nobody)"},
				&cli.DurationFlag{Name: "lifetime",
					Usage: "Time for which a stake table is trusted; 0 uses half the slashable window"},
				strictFlag(),
			}, chains, payingFlags()),
			Action: withExitCode(deployRemote),
		}, {
			Name: "anchor", Usage: "Restart an expired light client from Ethereum's latest checkpoint",
			Description: "Only the owner that was named at the deployment can do this, and only after all stake " +
				"tables have expired. This is a dry run unless --broadcast is given.",
			Flags:  slices.Concat([]cli.Flag{light}, chains, payingFlags(), calldataFlags()),
			Action: withExitCode(anchorRemote),
		}, {
			Name: "status", Usage: "Show the light client's height and expiry, and compare it with Ethereum's",
			Description: "Exits with code 1 if the light client has expired, or if its block cannot be shown to be " +
				"on the same chain as Ethereum's. That needs --url, unless both are at the same height.",
			Flags: slices.Concat([]cli.Flag{light}, chains, []cli.Flag{jsonFlag(), &cli.StringSliceFlag{Name: "url",
				Usage: "`URL` of a node that you trust for the blocks that Ethereum lacks; repeat for failover"}}),
			Action: withExitCode(remoteStatus),
		}, {
			Name: "read", Usage: "Verify a namespace of a block with the contracts on the second chain",
			Description: "Fetches the proof from a node, passes it to the namespace reader in an eth_call, and " +
				"prints the transactions that the contract returns. --json also prints the calldata.",
			Flags: []cli.Flag{light, second, jsonFlag(),
				&cli.StringSliceFlag{Name: "url", Required: true, Usage: "`URL` of a node's API; repeat for more"},
				&cli.Uint64Flag{Name: "height", Required: true, Usage: "`HEIGHT` of the block"},
				&cli.Uint64Flag{Name: "namespace", Required: true, Usage: "`ID` of the namespace"}},
			Action: withExitCode(remoteRead),
		}},
	}
}

// payingFlags returns the flags of a command that sends transactions from an account.
func payingFlags() []cli.Flag {
	return append([]cli.Flag{
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the account that sends and pays"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
		jsonFlag(), dryRunFlag(), broadcastFlag(),
	}, signerFlags()...)
}

// dialChain connects to the endpoints in a flag. If chainID is 0, they must serve the same chain as the first one that
// responds.
func dialChain(c *cli.Context, flag string, chainID uint64) (*ethclient.Client, error) {
	var errs []error
	for _, url := range c.StringSlice(flag) {
		if chainID != 0 {
			break
		}
		endpoint, err := ethrpc.New(url, ethrpc.Options{})
		if err != nil {
			return nil, fmt.Errorf("--%s: %w", flag, err)
		}
		if id, err := ethclient.NewClient(endpoint.RPC()).ChainID(c.Context); err == nil {
			chainID = id.Uint64()
		} else {
			errs = append(errs, err)
		}
		endpoint.Close()
	}
	if chainID == 0 {
		return nil, fmt.Errorf("read the chain ID from --%s: %w", flag, errors.Join(errs...))
	}
	chain, warnings, err := enroll.Dial(c.Context, c.StringSlice(flag), chainID)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	for _, w := range warnings {
		note(c, "skipping an endpoint: %v\n", w)
	}
	return chain, nil
}

// twoChains holds a command's connections to Ethereum and to the second chain.
type twoChains struct {
	d          *deploy.Deployment
	l1, second *ethclient.Client
	light      *remote.LightClient // nil if the command has no --light-client
}

// withTwoChains connects to both chains, and calls use.
func withTwoChains(c *cli.Context, use func(twoChains) error) (err error) {
	var t twoChains
	if t.d, err = deploy.Load(c.Path("deployment")); err != nil {
		return err
	}
	if t.l1, err = dialChain(c, "rpc", t.d.ChainID); err != nil {
		return err
	}
	defer t.l1.Close()
	if err := t.d.Verify(c.Context, t.l1); err != nil {
		return err
	}
	if t.second, err = dialChain(c, "remote-rpc", 0); err != nil {
		return err
	}
	defer t.second.Close()
	if definesFlag(c.Command, "light-client") {
		if t.light, err = openRemote(c, t.second); err != nil {
			return err
		}
		if err := t.light.CheckNetwork(t.d); err != nil {
			return err
		}
	}
	return use(t)
}

func openRemote(c *cli.Context, second *ethclient.Client) (*remote.LightClient, error) {
	at, err := address(c, "light-client")
	if err != nil {
		return nil, err
	}
	return remote.Open(c.Context, second, at)
}

// sendTrusted reads the trusted checkpoint from Ethereum, and simulates or sends the steps that plan returns for it.
// It also returns the sending account.
func (t twoChains) sendTrusted(c *cli.Context,
	plan func(trusted *remote.Trusted, from common.Address) ([]deploy.Step, error),
) ([]deploy.Step, common.Address, error) {
	on, err := openAccountOn(c, t.second, deployedContracts(c))
	if err != nil {
		return nil, on.Address, err
	}
	steps, err := on.RunSteps(c.Context, func() ([]deploy.Step, error) {
		trusted, err := remote.ReadTrusted(c.Context, t.l1, t.d)
		if err != nil {
			return nil, err
		}
		note(c, "trusted checkpoint: height %d, block %s\n", trusted.Anchor.Height,
			common.Hash(trusted.Anchor.BlockHash))
		return plan(trusted, on.Address)
	})
	return steps, on.Address, err
}

func deployRemote(c *cli.Context) error {
	owner, err := addressFlag(c, "owner", common.Address{})
	if err != nil {
		return err
	}
	return withTwoChains(c, func(t twoChains) error {
		steps, _, err := t.sendTrusted(c, func(trusted *remote.Trusted, from common.Address) ([]deploy.Step, error) {
			lifetime := c.Duration("lifetime")
			if lifetime == 0 {
				lifetime = trusted.MaxLifetime()
			}
			if c.Bool("strict-checkpoints") {
				return trusted.DeployStrict(c.Context, t.second, from, owner, lifetime)
			}
			warnNotStrict(c, "Add --strict-checkpoints")
			return trusted.Deploy(c.Context, t.second, from, owner, lifetime)
		})
		if err != nil {
			return err
		}
		light, reader := *steps[0].At, remote.ReaderOf(*steps[0].At)
		out := struct {
			Sent        bool           `json:"sent"`
			LightClient common.Address `json:"light_client"`
			Reader      common.Address `json:"namespace_reader"`
			Steps       []deploy.Step  `json:"steps"`
		}{broadcast(c), light, reader, steps}
		summary := fmt.Sprintf("light client      %s\nnamespace reader  %s", light, reader)
		return reportSteps(c, steps, txplan.Report{Chain: t.second, JSON: out, Summary: summary})
	})
}

func anchorRemote(c *cli.Context) error {
	return withTwoChains(c, func(t twoChains) error {
		steps, from, err := t.sendTrusted(c, func(trusted *remote.Trusted, _ common.Address) ([]deploy.Step, error) {
			return trusted.Reanchor(t.light)
		})
		if err != nil {
			return err
		}
		const summary = "The light client continues from the trusted checkpoint."
		return reportSteps(c, steps, txplan.Report{Chain: t.second, From: from, Summary: summary})
	})
}

func remoteStatus(c *cli.Context) error {
	return withTwoChains(c, func(t twoChains) error {
		s, err := t.light.Status(c.Context, t.l1, t.d)
		if err != nil {
			return err
		}
		unconfirmed := confirmRemote(c, s)
		if c.Bool("json") {
			err = printJSON(c.App.Writer, s)
		} else {
			_, err = io.WriteString(c.App.Writer, formatRemoteStatus(s))
		}
		switch {
		case s.Conflict != "":
			return fmt.Errorf("do not rely on this light client: %s", s.Conflict)
		case s.Expired:
			return errors.New("the light client has expired; its owner can restart it with `espresso remote anchor`")
		case unconfirmed != nil:
			return fmt.Errorf("cannot confirm that the light client follows the real chain: %w", unconfirmed)
		default:
			return err
		}
	})
}

// confirmRemote uses the nodes in --url to compare the blocks of both light clients, if their heights differ.
func confirmRemote(c *cli.Context, s *remote.Status) error {
	if s.Confirmed {
		return nil
	}
	if len(c.StringSlice("url")) == 0 {
		return errors.New("it is at a different height than the one on Ethereum; pass the --url of a node")
	}
	nodes, err := client.New(c.StringSlice("url"))
	if err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	return s.Confirm(c.Context, nodes)
}

func formatRemoteStatus(s *remote.Status) string {
	owner := s.Owner.Hex()
	if s.Owner == (common.Address{}) {
		owner = "nobody"
	}
	return formatTable("", []string{
		"namespace reader\t" + s.Reader.Hex(),
		"owner\t" + owner,
		fmt.Sprintf("strict\t%t", s.Strict),
		fmt.Sprintf("height\t%d in epoch %d (%d on Ethereum)", s.Height, s.Epoch, s.EthereumHeight),
		"block\t" + common.Hash(s.BlockHash).Hex(),
		fmt.Sprintf("lifetime\t%v", time.Duration(s.Lifetime)*time.Second),
		"expires\t" + s.Expires.Format(time.RFC3339) + ", unless an epoch root is posted before then",
		fmt.Sprintf("stake tables\t%d compared with Ethereum", s.TablesCompared),
	})
}

func remoteRead(c *cli.Context) error {
	nodes, err := client.New(c.StringSlice("url"))
	if err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	second, err := dialChain(c, "remote-rpc", 0)
	if err != nil {
		return err
	}
	defer second.Close()
	light, err := openRemote(c, second)
	if err != nil {
		return err
	}
	r, err := light.Read(c.Context, nodes, types.Height(c.Uint64("height")), types.NamespaceID(c.Uint64("namespace")))
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, r)
	}
	b := new(strings.Builder)
	fmt.Fprintf(b, "contract %s verified that block %d has %d transactions in namespace %d\n", r.To, r.Height,
		len(r.Transactions), r.Namespace)
	for _, tx := range r.Transactions {
		fmt.Fprintln(b, tx)
	}
	if len(r.Parts) > 0 {
		note(c, "To use this proof in a transaction, first send the %d transactions that --json lists as parts.\n",
			len(r.Parts))
	}
	_, err = io.WriteString(c.App.Writer, b.String())
	return err
}

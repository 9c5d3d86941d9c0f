package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator"
)

func trustFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "table",
			Usage: "`FILE` with the stake table to trust, as printed by 'espresso client table'"},
		&cli.StringFlag{Name: "deployment",
			Usage: "Deployment `FILE` with the contract addresses, to verify against Ethereum"},
		&cli.StringSliceFlag{Name: "rpc", Aliases: []string{"l1-rpc"},
			Usage: "Ethereum JSON-RPC `URL`, for --deployment; repeat the flag to require a quorum of providers"},
	}
}

// clientTrust loads the trusted stake table from --table, or from Ethereum if --deployment is given.
func clientTrust(c *cli.Context) (*trust, error) {
	switch {
	case c.IsSet("table") && c.IsSet("deployment"):
		return nil, clientRefused("pass either --table or --deployment, but not both")
	case c.IsSet("table"):
		raw, err := os.ReadFile(c.String("table"))
		if err != nil {
			return nil, clientRefused("--table: %w", err)
		}
		table, com, err := schema.ParseStakeTable(raw)
		if err != nil {
			return nil, clientRefused("--table: %w", err)
		}
		return &trust{domain: table.Domain(), params: types.Params{EpochBlocks: table.Blocks}, table: com}, nil
	case c.IsSet("deployment"):
		return tableOnL1(c)
	default:
		return nil, clientRefused("no trusted stake table: pass --deployment and --rpc to read it from Ethereum, or " +
			"--table to read it from a file")
	}
}

// trust is a verifier's root of trust: a stake table, the signing domain of its operators and the epoch length.
type trust struct {
	domain types.Domain
	params types.Params
	table  *committee.Committee
	record *registry.Record // The genesis record, if the table was read from L1.
}

// clientEthereum loads --deployment and connects to --rpc. The caller must close the connection.
func clientEthereum(c *cli.Context) (*chain.Chain, *deploy.Deployment, error) {
	d, err := deploy.Load(c.String("deployment"))
	if err != nil {
		return nil, nil, clientRefused("--deployment: %w", err)
	}
	if len(c.StringSlice("rpc")) == 0 {
		return nil, nil, clientRefused("--deployment requires --rpc, an Ethereum JSON-RPC URL")
	}
	l1, err := chain.New(chain.Config{URLs: c.StringSlice("rpc"), ChainID: d.ChainID})
	if err != nil {
		return nil, nil, clientRefused("--rpc: %w", err)
	}
	return l1, d, nil
}

// tableOnL1 reads the genesis stake table, which applies to epochs 0 and 1, from Ethereum.
func tableOnL1(c *cli.Context) (*trust, error) {
	l1, d, err := clientEthereum(c)
	if err != nil {
		return nil, err
	}
	defer l1.Close()
	begin, err := registry.LoadStart(c.Context, l1, d, registry.RecordFile(c.String("deployment")))
	if err != nil {
		return nil, cli.Exit(fmt.Errorf("read the stake table from L1: %w", err), exitRuntimeError)
	}
	start, err := operator.FromRegistry(begin)
	if err != nil {
		return nil, cli.Exit(err, exitRuntimeError)
	}
	return &trust{start.Domain, start.Params, start.Tables[0], begin.Record()}, nil
}

// clientVerifier returns a verifier that checks responses against the latest checkpoint on Ethereum, or against the
// stake table in --table. A saved proof is always checked against a stake table, because no node is queried.
func clientVerifier(c *cli.Context) (*client.Verifier, error) {
	if c.IsSet("next-table") {
		return twoTableVerifier(c)
	}
	if usesCheckpoint(c) && !c.IsSet("proof") {
		checkpoint, err := clientCheckpoint(c)
		if err != nil {
			return nil, err
		}
		return checkpoint.Verifier(), nil
	}
	t, err := clientTrust(c)
	if err != nil {
		return nil, err
	}
	return client.Trust(t.domain, t.params, t.table), nil
}

func clientTableCommand() *cli.Command {
	return &cli.Command{
		Name:  "table",
		Usage: "Print a verified stake table as JSON, for use with --table",
		Description: "Prints the genesis stake table, which is read from Ethereum or from a file. It is sufficient " +
			"for every command that can query a node.\n\nVerifying a saved proof offline requires the table of the " +
			"proof's epoch. With --epoch, the command fetches that table from a node and verifies it through the " +
			"certified epoch roots.\n\nServices store the genesis table from Ethereum as NAME.genesis.json next to " +
			"the deployment file NAME.json. With that file, they do not need the old L1 logs that most Ethereum " +
			"nodes prune.",
		Flags: nodeFlags(append(trustFlags(), &cli.Uint64Flag{Name: "epoch", Usage: "Print the stake table of this " +
			"`EPOCH`"})...),
		Action: clientTable,
	}
}

// follow replaces the genesis table with the verified table of epoch to.
func (t *trust) follow(c *cli.Context, to types.Epoch) error {
	switch from := t.table.Epoch(); {
	case from == to:
		return nil
	case from > 0:
		return clientRefused("--epoch %d requires the genesis table, but the given table is for epoch %d",
			to, from)
	}
	node, err := dialNodes(c)
	if err != nil {
		return err
	}
	tables := client.NewChain(t.domain, t.params, t.table)
	if usesCheckpoint(c) {
		checkpoint, err := clientCheckpoint(c)
		if err != nil {
			return err
		}
		tables = checkpoint.Chain()
	}
	table, err := tables.Reached(c.Context, node, to)
	if err != nil {
		return clientExit(err)
	}
	// The seed of the leader schedule is left zero, because the block headers that prove the stake table do not prove
	// the seed.
	t.table = table.WithEpoch(to, types.Hash{})
	return nil
}

func clientTable(c *cli.Context) error {
	t, err := clientTrust(c)
	if err != nil {
		return err
	}
	if c.IsSet("epoch") {
		if err := t.follow(c, types.Epoch(c.Uint64("epoch"))); err != nil {
			return err
		}
	}
	out := json.NewEncoder(c.App.Writer)
	if !c.Bool("json") {
		out.SetIndent("", "  ")
	}
	if t.record != nil && t.table.Epoch() == 0 {
		return out.Encode(t.record)
	}
	return out.Encode(schema.NewStakeTable(t.domain, t.params, t.table))
}

func clientVerifyCommand() *cli.Command {
	return &cli.Command{
		Name:  "verify",
		Usage: "Verify a block's header, certificate and namespace proof against the stake table",
		UsageText: "espresso client verify --namespace 42 --height 17 (--deployment FILE --rpc URL | --table FILE)\n" +
			"espresso client verify --tx TX~… (--deployment FILE --rpc URL | --table FILE)\n" +
			"espresso client verify --proof proof.json --table FILE",
		Description: "With --deployment, only the latest finalized checkpoint on Ethereum is trusted. With --table, " +
			"only that stake table is trusted. With --proof and --table, the command works offline.\n\n" +
			"Exit codes: 0 proven, 1 not proven or invalid input, 2 runtime error.",
		Flags: nodeFlags(append(trustFlags(),
			&cli.Uint64Flag{Name: "namespace", Usage: "Namespace `ID` of the rollup"},
			&cli.Uint64Flag{Name: "height", Usage: "`HEIGHT` of the block"},
			&cli.StringFlag{Name: "tx", Usage: "`HASH` of a transaction that must be in the block, as TX~… or 0x…"},
			&cli.BoolFlag{Name: "whole",
				Usage: "Download the block's entire payload and check its erasure coding, instead of trusting a " +
					"certificate"},
			&cli.StringFlag{Name: "proof", Usage: "Verify the proof in this `FILE`, as written by --save, without " +
				"querying a node"},
			&cli.StringFlag{Name: "next-table",
				Usage: "`FILE` with the next epoch's stake table, if that epoch has certified the block in --proof"},
			&cli.StringFlag{Name: "save", Usage: "Write the proof to this `FILE`"},
		)...),
		Action: clientVerify,
	}
}

// verifiedNamespace is the JSON output of `client verify`.
type verifiedNamespace struct {
	Height       uint64               `json:"height"`
	Block        schema.BlockHash     `json:"block"`
	Namespace    uint64               `json:"namespace"`
	Transactions []schema.Transaction `json:"transactions"`
}

func verifiedNamespaceOf(n *client.Namespace) verifiedNamespace {
	out := verifiedNamespace{uint64(n.Height), schema.BlockHash(n.Block), uint64(n.ID), []schema.Transaction{}}
	for _, tx := range n.Transactions {
		out.Transactions = append(out.Transactions, schema.NewTransaction(tx))
	}
	return out
}

func clientVerify(c *cli.Context) error {
	v, err := clientVerifier(c)
	if err != nil {
		return err
	}
	n, err := proveNamespace(c, v)
	if err != nil {
		return clientExit(err)
	}
	if c.IsSet("tx") {
		if err := wantTransaction(n, c.String("tx")); err != nil {
			return err
		}
	}
	return showClient(c, verifiedNamespaceOf(n),
		"proven: namespace %d has %d transactions in block %s at height %d, which is final", n.ID, len(n.Transactions),
		schema.BlockHash(n.Block), n.Height)
}

// proveNamespace verifies a proof from a file or from a node.
func proveNamespace(c *cli.Context, v *client.Verifier) (*client.Namespace, error) {
	if c.IsSet("proof") {
		raw, err := os.ReadFile(c.String("proof"))
		if err != nil {
			return nil, clientRefused("--proof: %w", err)
		}
		var p schema.NamespaceProof
		if err := json.Unmarshal(raw, &p); err != nil {
			return nil, clientRefused("--proof: %w", err)
		}
		n, err := v.Namespace(&p)
		if errors.Is(err, client.ErrTable) {
			err = fmt.Errorf("%w; `espresso client table --epoch` prints the table that the proof requires; if "+
				"that is the epoch after the block's, add it with --next-table", err)
		}
		return n, err
	}
	node, err := dialNodes(c)
	if err != nil {
		return nil, err
	}
	height, ns, err := blockAndNamespace(c, node)
	if err != nil {
		return nil, err
	}
	n, p, err := node.Prove(c.Context, v, height, ns, c.Bool("whole"))
	if err != nil {
		return nil, err
	}
	if c.IsSet("save") {
		raw, err := json.Marshal(p)
		if err != nil {
			return nil, err
		}
		if err := os.WriteFile(c.String("save"), raw, 0o600); err != nil {
			return nil, clientRefused("--save: %w", err)
		}
	}
	return n, nil
}

// blockAndNamespace returns the height and namespace to verify. They come from the flags, or from looking up --tx on a
// node.
func blockAndNamespace(c *cli.Context, node *client.Client) (types.Height, types.NamespaceID, error) {
	switch {
	case c.IsSet("height") && c.IsSet("namespace"):
		return types.Height(c.Uint64("height")), types.NamespaceID(c.Uint64("namespace")), nil
	case !c.IsSet("tx"):
		return 0, 0, clientRefused("pass --height and --namespace, or --tx, or --proof")
	}
	hash, err := txHash(c.String("tx"))
	if err != nil {
		return 0, 0, err
	}
	found, err := node.Transaction(c.Context, hash)
	if err != nil {
		return 0, 0, err
	}
	return types.Height(found.BlockHeight), types.NamespaceID(found.Transaction.Namespace), nil
}

func txHash(text string) (types.Hash, error) {
	var h schema.TxHash
	if err := h.UnmarshalText([]byte(text)); err != nil {
		return types.Hash{}, clientRefused("--tx: %w", err)
	}
	return types.Hash(h), nil
}

// wantTransaction returns an error unless the proven namespace contains the transaction whose hash is text.
func wantTransaction(n *client.Namespace, text string) error {
	want, err := txHash(text)
	if err != nil {
		return err
	}
	for _, tx := range n.Transactions {
		if tx.Hash() == want {
			return nil
		}
	}
	return clientRefused("%s is not in namespace %d at height %d", text, n.ID, n.Height)
}

func clientWatchCommand() *cli.Command {
	return &cli.Command{
		Name:  "watch",
		Usage: "Print a namespace or the block headers as blocks are decided",
		UsageText: "espresso client watch --namespace 42 [--from HEIGHT] " +
			"[--deployment FILE --rpc URL | --table FILE]\n" +
			"espresso client watch [--from HEIGHT]",
		Description: "If a namespace and a stake table (--deployment or --table) are given, every block is verified.",
		Flags: nodeFlags(append(trustFlags(),
			&cli.Uint64Flag{Name: "namespace", Usage: "Namespace `ID` of the rollup (default: print the headers)"},
			&cli.Uint64Flag{Name: "from", Usage: "First block `HEIGHT` to print (default: the latest)"},
			&cli.Uint64Flag{Name: "count", Usage: "Number of blocks to print before exiting (default: no limit)"},
			&cli.BoolFlag{Name: "decrypt", Usage: "Print plaintexts in place of encrypted transactions; needs " +
				"--namespace and a stake table (experimental)"},
			&cli.BoolFlag{Name: "blobs", Usage: "Print the transactions of blobs in place of their references; " +
				"needs --namespace and a stake table"},
		)...),
		Action: clientWatch,
	}
}

var errDone = errors.New("done")

func clientWatch(c *cli.Context) error {
	queueOutput()
	c.App.ErrWriter = queued(c.App.ErrWriter) // A notice about a failed node must not stop the events.
	node, err := dialNodes(c)
	if err != nil {
		return err
	}
	from := types.Height(c.Uint64("from"))
	if !c.IsSet("from") {
		if from, err = node.Height(c.Context); err != nil {
			return clientExit(err)
		}
	}
	c.App.Writer, _ = daemon.Results(c.Context, c.App.Writer, daemon.NewLogger(os.Stderr, "info"))
	seen := uint64(0)
	count := func(err error) error {
		if seen++; err == nil && seen == c.Uint64("count") {
			return errDone
		}
		return err
	}
	ns := types.NamespaceID(c.Uint64("namespace"))
	if c.Bool("decrypt") && !c.IsSet("namespace") {
		return clientRefused("--decrypt needs --namespace")
	}
	if c.Bool("blobs") && (!c.IsSet("namespace") || c.Bool("decrypt")) {
		return clientRefused("--blobs needs --namespace, and cannot be combined with --decrypt")
	}
	if c.IsSet("namespace") && (c.IsSet("table") || c.IsSet("deployment") || c.Bool("decrypt") || c.Bool("blobs")) {
		var v *client.Verifier
		if v, err = clientVerifier(c); err != nil {
			return err
		}
		err = followVerified(c, node, v, from, func(n *client.Namespace) error {
			return count(showClient(c, verifiedNamespaceOf(n), "height %d  %s  %d transactions", n.Height,
				schema.BlockHash(n.Block), len(n.Transactions)))
		})
	} else if c.IsSet("namespace") {
		err = node.Watch(c.Context, from, ns, func(n *schema.StreamedNamespace) error {
			return count(showClient(c, n, "height %d  %d transactions (unverified)", n.Height, len(n.Transactions)))
		})
	} else {
		err = node.Headers(c.Context, from, func(h *schema.Header) error {
			words := h.Words()
			return count(showClient(c, h, "height %d  %s  slot %s  %d bytes (unverified)", words.Height,
				schema.BlockHash(words.Hash()), words.Slot, words.Header.PayloadSize))
		})
	}
	if errors.Is(err, errDone) || c.Context.Err() != nil { // --count was reached, or the user interrupted the command.
		return nil
	}
	return clientExit(err)
}

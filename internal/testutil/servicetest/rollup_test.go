//go:build unix

package servicetest

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/rollup"
)

var rollupCount atomic.Int64

// rollupChain is an EVM rollup.
type rollupChain struct {
	net      *network
	id       *big.Int
	genesis  string
	contract common.Address
	owner    *account // has ETH on the rollup
	key      any      // the account section of a node, if only the owner may submit
	url      string   // of a good node, if one runs
}

func newRollup(w *workspace, n *network, owner *account, attester *member, flags ...string) *rollupChain {
	// The command derives the rollup's delays from the recent checkpoints.
	w.await("several checkpoints", checkpointed(n.l1, n.deployment.LightClient, n.params.Root(1)))
	dir := w.newPath()
	c := &rollupChain{net: n, id: big.NewInt(9000 + rollupCount.Add(1)), genesis: dir + "/genesis.json", owner: owner}
	w.espresso(append(owner.sending("rollup", "new", "--chain-id", c.id.String(), "--dir", dir,
		"--attester", attester.Address.Hex(), "--fund", owner.Address.Hex()+"=20", "--stall-delay=240h",
		"--deployment", n.file, "--l1-rpc", n.l1.HTTP(), "--url", n.api), flags...)...)
	genesis, err := rollup.LoadGenesis(c.genesis)
	must(w.t, err)
	c.contract = genesis.Terms.Contract
	return c
}

// startNode starts a node that reads from the given operator, and returns its URL.
func (c *rollupChain) startNode(w *workspace, operator string) string {
	address := freeAddress(w.t)
	w.start("rollup", "run", w.config(c.net.settings(object{
		"genesis":   c.genesis,
		"data_dir":  w.newPath(),
		"listen":    address,
		"operators": []string{operator},
		"account":   c.key,
	})))
	node := dialRollup(w.t, web, "http://"+address)
	w.await("the rollup node", func(ctx context.Context) error {
		_, err := node.ChainID(ctx)
		return err
	})
	return "http://" + address
}

func dialRollup(t *testing.T, via *http.Client, url string) *ethclient.Client {
	conn, err := rpc.DialOptions(t.Context(), url, rpc.WithHTTPClient(via))
	must(t, err)
	return ethclient.NewClient(conn)
}

// transfer is a transaction of a rollup's owner. Its methods are steps.
type transfer struct {
	chain *rollupChain
	node  *ethclient.Client
	tx    *gethtypes.Transaction
	block uint64
}

func (x *transfer) sign(ctx context.Context, node *ethclient.Client) error {
	nonce, err := node.PendingNonceAt(ctx, x.chain.owner.Address)
	if err != nil {
		return err
	}
	x.tx, err = gethtypes.SignNewTx(x.chain.owner.Key, gethtypes.NewEIP155Signer(x.chain.id), &gethtypes.LegacyTx{
		Nonce:    nonce,
		To:       &x.chain.owner.Address,
		Gas:      50_000,
		GasPrice: big.NewInt(1e10),
	})
	return err
}

func (x *transfer) send(ctx context.Context) error {
	if err := x.sign(ctx, x.node); err != nil {
		return err
	}
	return x.node.SendTransaction(ctx, x.tx)
}

// finalized succeeds once the node has executed the transaction, and has seen its block become final on Ethereum.
func (x *transfer) finalized(ctx context.Context) error {
	receipt, err := x.node.TransactionReceipt(ctx, x.tx.Hash())
	if err != nil {
		return fmt.Errorf("read the receipt: %w", err)
	}
	final, err := x.node.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil {
		return err
	}
	x.block = receipt.BlockNumber.Uint64()
	return require(final.Number.Uint64() >= x.block, "block %d is not final", x.block)
}

// attested succeeds once the bridge on Ethereum has accepted a state root that includes the transaction.
func (x *transfer) attested(ctx context.Context) error {
	l1 := x.chain.net.l1.Client()
	head, err := l1.BlockNumber(ctx)
	bridge, bindErr := bindings.NewRollupBridgeFilterer(x.chain.contract, l1)
	if err = errors.Join(err, bindErr); err != nil {
		return err
	}
	roots, err := bridge.FilterRootAccepted(&bind.FilterOpts{Context: ctx, Start: head - 100}, nil)
	if err != nil {
		return err
	}
	defer roots.Close()
	for roots.Next() {
		if roots.Event.Number >= x.block {
			return nil
		}
	}
	return fmt.Errorf("no state root covers block %d", x.block)
}

// rollupProgram returns a node that must execute and finalize a user's transaction. If dataDir is absolute, the node
// keeps its chain from one trial to the next.
func (l *lane) rollupProgram(dataDir string) program {
	flags := func(r *trial) []string {
		return []string{r.config(r.settings(object{
			"genesis":     l.rollup.genesis,
			"data_dir":    dataDir,
			"listen":      r.listen,
			"sync_from":   r.urls(stateSource.name),
			"gateway":     r.url(gateway.name),
			"reservation": r.reservation(),
		}))}
	}
	return program{flags: flags, job: func(r *trial) []step {
		x := &transfer{chain: l.rollup, node: dialRollup(r.t, r.web, "http://"+r.listen)}
		return []step{x.send, x.finalized}
	}}
}

func openRollup(l *lane) program {
	l.rollup = newRollup(l.workspace, l.net, l.account, l.net.members[0])
	return l.rollupProgram(l.newPath())
}

func openRollupWithGateway(l *lane) program {
	l.rollup = newRollup(l.workspace, l.net, l.account, l.net.members[0], "--submitter", l.account.Address.Hex())
	l.rollup.key = l.account.keyFiles()
	l.rollup.url = l.rollup.startNode(l.workspace, l.api)
	return l.rollupProgram(l.newPath())
}

// useAttestedRollup creates a rollup with a good node, and makes its only attester the lane's account.
func (l *lane) useAttestedRollup() {
	attester := l.takeIdleOperator()
	l.rollup = newRollup(l.workspace, l.net, l.account, attester)
	l.rollup.url = l.rollup.startNode(l.workspace, l.api)
	l.account = l.saveAccount(attester.Account)
}

func (c *rollupChain) attestation(t *testing.T) []step {
	x := &transfer{chain: c, node: dialRollup(t, web, c.url)}
	return []step{x.send, x.finalized, x.attested}
}

// openSyncingRollup runs a node with an empty directory, once Ethereum has a state root to start from.
func openSyncingRollup(l *lane) program {
	l.useAttestedRollup()
	l.start(l.account.sending("rollup", "attest", "--every=5s", "--rpc", l.rollup.url, "--l1-rpc", l.net.l1.HTTP())...)
	for _, s := range append(l.rollup.attestation(l.t), l.rollup.attestation(l.t)...) { // The first root must be final.
		l.await("a state root", s)
	}
	return l.rollupProgram("data")
}

// openAttester runs an attester, which must get a new state root accepted on Ethereum.
func openAttester(l *lane) program {
	l.useAttestedRollup()
	flags := func(r *trial) []string {
		return r.sending("--every=4s", "--rpc", r.urls(rollupNode.name, l.rollup.url)[0],
			"--l1-rpc", strings.Join(r.urls(ethereum.name, l.net.l1.HTTP()), ","))
	}
	return program{flags: flags, job: func(r *trial) []step { return l.rollup.attestation(r.t) }}
}

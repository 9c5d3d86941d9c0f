//go:build unix

package servicetest

import (
	"cmp"
	"context"
	"math/big"
	"net/http"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
)

// openPreconfer runs the only buyer of a rollup's sequencing rights. It must send a transaction to the marketplace,
// and preconfirm a transaction that then becomes final. It keeps its files from one trial to the next.
func openPreconfer(l *lane) program {
	seller := l.saveAccount(l.net.newAccount())
	l.offerRights(seller)
	l.rollup = newRollup(l.workspace, l.net, seller, l.net.members[0], "--seller", seller.Address.Hex())
	api, node, wallet := freeAddress(l.t), freeAddress(l.t), freeAddress(l.t)
	flags := func(r *trial) []string {
		rollup := r.settings(object{
			"genesis":          l.rollup.genesis,
			"data_dir":         l.path("rollup"),
			"listen":           node,
			"preconfirmations": object{"listen": wallet, "allow_private_urls": true, "min_cover_gwei": 1},
		})
		return []string{r.config(with(object{
			"rollups":  []string{r.write(encode(rollup))},
			"data_dir": l.path("preconfer"),
			"account":  r.accountSettings(),
			"listen":   r.listen,
			"api":      object{"listen": api, "url": "http://" + api},
			"cover":    "0.0001",
			"max_loss": "1",
			"bids":     []object{{"max_price": "0.01"}},
			"builder":  object{"url": r.url(paidBuilder.name), "after": "1s", "gwei_per_kib": 100, "limit_gwei": 1e7},
		}, object{"reservation": r.reservation()}))}
	}
	rejects := func(*trial) step {
		return blamesDisk(func(ctx context.Context) error {
			_, err := fetch(ctx, web, http.MethodPost, "http://"+api+"/v0/preconfirm", encode(object{}))
			return err
		})
	}
	return program{flags: flags, duringStall: rejects, job: func(r *trial) []step {
		before, err := l.net.l1.Client().PendingNonceAt(r.t.Context(), l.account.Address)
		must(r.t, err)
		x := &transfer{chain: l.rollup, node: dialRollup(r.t, r.web, "http://"+node)}
		preconfirm := x.preconfirm(dialRollup(r.t, r.web, "http://"+wallet))
		return []step{preconfirm, x.finalized, func(ctx context.Context) error {
			after, err := l.net.l1.Client().NonceAt(ctx, l.account.Address, nil)
			return cmp.Or(err, require(after > before, "the preconfer has stopped bidding"))
		}}
	}}
}

// offerRights puts a seller's rights on sale, and posts the bond of the lane's account.
func (l *lane) offerRights(seller *account) {
	n, l1 := l.net, l.net.l1.Client()
	market, err := marketplace.Open(l.t.Context(), l1, n.l1.ChainID(), n.deployment.Marketplace)
	must(l.t, err)
	send := func(from *account) func(poster.Call, error) {
		return func(call poster.Call, err error) {
			must(l.t, err)
			opts := n.transactor(l.t, from.Account)
			opts.Value, opts.GasLimit = call.Value, 1_000_000
			tx, err := bind.NewBoundContract(*call.To, abi.ABI{}, l1, l1, l1).RawTransact(opts, call.Data)
			must(l.t, err)
			receipt, err := bind.WaitMined(l.t.Context(), l1, tx)
			must(l.t, err)
			must(l.t, require(receipt.Status == gethtypes.ReceiptStatusSuccessful, "the call %x reverted", call.Data))
		}
	}
	send(l.account)(market.AddBond(ether(10)))
	l.world.groups.Lock()
	defer l.world.groups.Unlock()
	l.world.groupCount++
	send(l.account)(market.Form(marketplace.Group{Bond: ether(1), Sellers: []common.Address{seller.Address}}))
	send(seller)(market.Sell(l.world.groupCount, big.NewInt(1e9)))
}

// preconfirm sends a new transaction, and succeeds if its receipt arrives before its block exists.
func (x *transfer) preconfirm(wallet *ethclient.Client) step {
	return func(ctx context.Context) error {
		if err := x.sign(ctx, wallet); err != nil {
			return err
		}
		raw, err := x.tx.MarshalBinary()
		if err != nil {
			return err
		}
		var receipt gethtypes.Receipt
		err = wallet.Client().CallContext(ctx, &receipt, "eth_sendRawTransactionSync", hexutil.Bytes(raw))
		return cmp.Or(err, require(receipt.BlockHash == common.Hash{}, "the transaction was not preconfirmed"))
	}
}

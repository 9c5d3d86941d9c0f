package devnet

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"net/http"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client/tie"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/rollup"
)

// transferGas is the gas limit of a Transfer. It is fixed, so that all parties of a tie build the same transactions.
const transferGas = 50_000

// Transfer is a payment on the rollup that Node serves.
type Transfer struct {
	Node     *ethclient.Client
	From, To common.Address
	Amount   *big.Int
}

// Signed is the JSON output of the commands that sign a transaction or a message without sending it.
type Signed struct {
	Data hexutil.Bytes `json:"data"`
}

// SentTie is the JSON output of `espresso devnet wallet send-tie`.
type SentTie struct {
	Receipts []*gethtypes.Receipt `json:"receipts"`
}

// SignTransfer signs the first of the transfers that the wallet pays. If there are several transfers, they are tied.
// It returns an error unless all of them are on rollups of the marketplace's scenario.
func SignTransfer(ctx context.Context, wallet enroll.Wallet, transfers []Transfer) (*Signed, error) {
	legs := make([]tie.Leg, len(transfers))
	txs := make([]*gethtypes.Transaction, len(transfers))
	var err error
	for i, t := range transfers {
		if legs[i], err = t.leg(ctx); err != nil {
			return nil, fmt.Errorf("transfer %d: %w", i+1, err)
		}
		txs[i] = gethtypes.NewTx(&legs[i].Tx)
	}
	if len(legs) > 1 {
		if txs, err = tie.Build(legs...); err != nil {
			return nil, err
		}
	}
	for i, t := range transfers {
		if t.From != wallet.Address {
			continue
		}
		tx, err := wallet.Sign(ctx, txs[i].ChainId(), txs[i])
		if err != nil {
			return nil, err
		}
		raw, err := tx.MarshalBinary()
		return &Signed{Data: raw}, err
	}
	return nil, fmt.Errorf("%s is not the sender of any transfer", wallet.Address)
}

func (t *Transfer) leg(ctx context.Context) (tie.Leg, error) {
	id, err := t.Node.ChainID(ctx)
	if err != nil {
		return tie.Leg{}, fmt.Errorf("read the rollup's chain id: %w", err)
	}
	if !isSoldChain(id) { // any other chain could have real funds, and could execute one half of a tie by itself
		return tie.Leg{}, fmt.Errorf("chain %s is not one of the rollups of `espresso devnet --market`", id)
	}
	nonce, err := t.Node.PendingNonceAt(ctx, t.From)
	if err != nil {
		return tie.Leg{}, fmt.Errorf("read the nonce of %s: %w", t.From, err)
	}
	return tie.Leg{From: t.From, Tx: gethtypes.DynamicFeeTx{ChainID: id, Nonce: nonce, To: &t.To, Value: t.Amount,
		Gas: transferGas, GasTipCap: big.NewInt(params.GWei), GasFeeCap: big.NewInt(10 * params.GWei)}}, nil
}

func isSoldChain(id *big.Int) bool {
	for _, chain := range soldChains {
		if id.IsUint64() && id.Uint64() == chain.id {
			return true
		}
	}
	return false
}

// SendTie sends tied transactions through the first node, and returns the receipt of each from the node with its index.
func SendTie(ctx context.Context, nodes []*ethclient.Client, txs []*gethtypes.Transaction) (*SentTie, error) {
	if err := nodes[0].Client().CallContext(ctx, nil, "espresso_sendTiedTransactions",
		encodeTransactions(txs...)); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	sent := new(SentTie)
	for i, tx := range txs {
		receipt, err := rollup.Mined(ctx, nodes[i], tx)
		if err != nil {
			return nil, err
		}
		sent.Receipts = append(sent.Receipts, receipt)
	}
	return sent, nil
}

// SendBundle sends a bundle without a bid to the builder at url.
func SendBundle(ctx context.Context, url string, b builders.Bundle) error {
	body, err := json.Marshal(b)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	request := httpx.Request{Method: http.MethodPost, URL: url, Path: builders.PathBundles, JSON: body}
	response, err := httpx.Fetch(ctx, nil, request, 1024)
	if err != nil {
		return fmt.Errorf("send the bundle: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the builder rejected the bundle: %s", response.Body)
	}
	return nil
}

func encodeTransactions(txs ...*gethtypes.Transaction) (out []hexutil.Bytes) {
	for _, tx := range txs {
		raw, _ := tx.MarshalBinary() // it only fails for negative numbers, which cannot be signed
		out = append(out, raw)
	}
	return out
}

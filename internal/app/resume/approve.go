package resume

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"time"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator"
)

// nodeTimeout limits one request to the operator's own node.
const nodeTimeout = time.Minute

// ErrUnbacked means that a stake table has lost more stake than the operator accepts.
var ErrUnbacked = errors.New("too much of the stake is no longer slashable")

// Table is a stake table that a resume would renew.
type Table struct {
	Epoch      uint64     `json:"epoch"`
	Commitment types.Hash `json:"commitment"`
	Total      uint64     `json:"total_gwei,string"`
	Unbacked   uint64     `json:"unbacked_gwei,string"` // The weight that its operators no longer have.
	Percent    uint64     `json:"unbacked_percent"`     // Unbacked as a share of Total, rounded up.
}

// Approved is the result of Approve.
type Approved struct {
	Tables []Table `json:"tables"`
	Until  uint64  `json:"until_l1_block"`
	File   string  `json:"file"`
}

// Approve compares the two current stake tables of a running node with the stake on L1, and lets the node renew them
// in a resume. It returns ErrUnbacked and changes nothing if more than maxPercent of a table has no stake behind it.
func Approve(ctx context.Context, cfg *operator.Config, maxPercent uint64) (*Approved, error) {
	d, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return nil, err
	}
	tables, err := readNodeTables(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("read the stake tables from the node, which must be running this release: %w", err)
	}
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: d.ChainID})
	if err != nil {
		return nil, err
	}
	defer l1.Close()
	current, read, err := readCurrent(ctx, l1, d)
	if err != nil {
		return nil, err
	}
	approval := renewal.NewApproval(read.Window, read.L1.Number, tables[0].Commitment(), tables[1].Commitment())
	out := &Approved{Until: approval.Until, File: renewal.File(cfg.DataDir)}
	var worst Table
	for _, table := range tables {
		t := compareTable(table, current)
		if out.Tables = append(out.Tables, t); t.Percent > worst.Percent {
			worst = t
		}
	}
	if worst.Percent > maxPercent {
		return nil, fmt.Errorf("%w: %d%% of the table of epoch %d (%d of %d gwei) has left or is leaving; read "+
			"docs/services/checkpoints.md, and pass --max-unbacked %d if you accept that", ErrUnbacked, worst.Percent,
			worst.Epoch, worst.Unbacked, worst.Total, worst.Percent)
	}
	return out, approval.Save(out.File)
}

// readNodeTables returns the stake tables that the node's resume statement names.
func readNodeTables(ctx context.Context, cfg *operator.Config) (tables [2]*committee.Committee, err error) {
	node := aggregator.Node{Node: &operatorapi.Node{URL: doctor.APIURL(cfg.API.Listen),
		Client: httpx.NewClient(httpx.ClientOptions{Direct: true, Timeout: nodeTimeout})}}
	s, _, err := node.Resumption(ctx)
	if err != nil {
		return tables, err
	}
	for i, want := range []types.Hash{s.Table, s.NextTable} {
		epoch := s.Epoch + types.Epoch(i)
		body, err := node.Get(ctx, fmt.Sprintf("/v0/node/stake-table/%d/planned", epoch), operatorapi.MaxTable)
		if err == nil {
			_, tables[i], err = schema.ParseStakeTable(body)
		}
		if err != nil {
			return tables, fmt.Errorf("epoch %d: %w", epoch, err)
		}
		if tables[i].Commitment() != want {
			return tables, fmt.Errorf("the table of epoch %d differs from the node's statement", epoch)
		}
	}
	return tables, nil
}

func compareTable(old, current *committee.Committee) Table {
	t := Table{Epoch: uint64(old.Epoch()), Commitment: old.Commitment(), Total: uint64(old.Total()),
		Unbacked: uint64(renewal.Unbacked(old, current))}
	high, low := bits.Mul64(t.Unbacked, 100)
	percent, rest := bits.Div64(high, low, t.Total)
	t.Percent = percent + min(rest, 1)
	return t
}

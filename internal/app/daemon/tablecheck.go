package daemon

import (
	"path/filepath"
	"time"

	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/internal/eth/tablecheck"
)

const (
	// maxTablePoll leaves time to read a stake table. An ordinary Ethereum node prunes the state of an epoch root's L1
	// block as early as 6 minutes after the root.
	maxTablePoll = 30 * time.Second
	// timeoutsPerTableCheck limits how long a table's comparison can delay its transaction, in request timeouts.
	timeoutsPerTableCheck = 6
)

// OpenTableChecker returns a checker that compares the stake tables of the nodes and of the network's current light
// client with EigenLayer. A service must run it.
func (e *Ethereum) OpenTableChecker(cfg *posting.Config) (*tablecheck.Checker, error) {
	return tablecheck.New(e.tableCheckConfig(cfg))
}

func (e *Ethereum) tableCheckConfig(cfg *posting.Config) tablecheck.Config {
	return tablecheck.Config{
		Chain:      e.reader,
		Deployment: e.Deployment,
		Start:      e.Start,
		Nodes:      cfg.Nodes(),
		File:       filepath.Join(cfg.DataDir, "tables.json"),
		Interval:   min(PollsPerAddressCheck*cfg.Poll, maxTablePoll),
		MaxWait:    timeoutsPerTableCheck * cfg.Timeout,
		Now:        time.Now,
		Log:        e.Log,
	}
}

package doctor

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/espresso-avs/espresso/operator/store"
)

// storeTimeout limits how long the doctor reads a large store. The running node verifies all of it.
const storeTimeout = 30 * time.Second

// checkStore reports damage that the node has found in its database. If the node is stopped, it also reads the stored
// data.
func (c *checker) checkStore(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	dir := filepath.Join(c.cfg.DataDir, "store")
	report, err := store.Check(ctx, dir)
	var damage *store.DamageError
	switch {
	case errors.As(err, &damage):
		c.record("store", Fault, damage.Error(), damage.Remedy())
	case errors.Is(err, fs.ErrNotExist):
		c.ok("store", "it does not exist yet; the node creates it at its first start")
	case errors.Is(err, store.ErrInUse):
		c.ok("store", "the running node has found no damage in its database")
	case errors.Is(err, store.ErrSchema):
		c.record("store", Fault, err.Error(), "run the release that wrote "+dir)
	case err != nil:
		c.unknown("store", err.Error())
	case report.Damaged > 0:
		c.record("store", Warning, fmt.Sprintf("damaged payloads or shares: %d", report.Damaged),
			"start the node, which fetches them again from its peers, and check the disk for errors")
	case !report.Complete:
		c.unknown("store", fmt.Sprintf("no damage in the first %s; the running node verifies the rest",
			size(uint64(report.Bytes))))
	default:
		c.ok("store", fmt.Sprintf("verified %s and found no damage", size(uint64(report.Bytes))))
	}
}

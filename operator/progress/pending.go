package progress

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/operator/api"
)

// This is the identifier of the service that orders accepted transactions.
const (
	Mempool Reason = "mempool" // A transaction that this node accepted has been pending for a minute.
)

// MempoolService returns the health check's "mempool" entry, which is down if the oldest pending transaction was
// accepted at least timeout ago. The time is zero if no transaction is pending.
func (p *Progress) MempoolService(accepted time.Time, timeout time.Duration) api.Service {
	age := p.now().Sub(accepted).Truncate(time.Second)
	return service(Mempool, "Mempool", "accepted transactions become final", accepted.IsZero() || age < timeout,
		api.Down, fmt.Sprintf("an accepted transaction has been pending for %s. Check this node's peers, and whether "+
			"the other operators are up to date", age))
}

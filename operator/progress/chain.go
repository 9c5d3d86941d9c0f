package progress

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/operator/api"
)

// ChainService returns the health check's "chain" entry, which is down if the node has not added a block to its API for
// the given time. This happens if consensus decides nothing, or if the payload of a decided block cannot be retrieved.
func (p *Progress) ChainService(timeout time.Duration) api.Service {
	p.mu.Lock()
	defer p.mu.Unlock()
	idle := p.now().Sub(p.indexedAt).Truncate(time.Second)
	reason := fmt.Sprintf("no block was decided for %s. If other operators are deciding blocks, check this node's "+
		"peers "+
		"and clock", idle)
	if p.tip > p.indexed {
		reason = fmt.Sprintf("the payload at height %d could not be retrieved for %s. Check this node's peers",
			p.indexed+1, idle)
	}
	return service(Chain, "Chain", "new blocks are decided and served", idle < timeout, api.Down, reason)
}

// StorageService returns the health check's "storage" entry, which is down if the store reports a problem.
func StorageService(problem string) api.Service {
	return service(Storage, "Storage", "no stored data is known to be damaged", problem == "", api.Down, problem)
}

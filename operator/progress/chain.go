package progress

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/operator/api"
)

// ChainService is down if the node has not added a block to its API for the given time. This happens if consensus
// decides nothing, or if the payload of a decided block cannot be retrieved.
func (s *Progress) ChainService(timeout time.Duration) api.Service {
	s.mu.Lock()
	defer s.mu.Unlock()
	idle := s.now().Sub(s.indexedAt).Truncate(time.Second)
	why := fmt.Sprintf("no block was decided for %s. If other operators are deciding blocks, check this node's peers "+
		"and clock", idle)
	if s.tip > s.indexed {
		why = fmt.Sprintf("the payload at height %d could not be retrieved for %s. Check this node's peers",
			s.indexed+1, idle)
	}
	return service(Chain, "Chain", "new blocks are decided and served", idle < timeout, api.Down, why)
}

// StorageService is down if the store reports a problem.
func StorageService(problem string) api.Service {
	return service(Storage, "Storage", "no stored data is known to be damaged", problem == "", api.Down, problem)
}

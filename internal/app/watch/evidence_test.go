package watch

import (
	"errors"
	"fmt"
	"testing"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

func TestSlasherWatchIsUnhealthyWithoutEthereumOrAnyOperator(t *testing.T) {
	down := errors.New("connection refused")
	for _, c := range []struct {
		name      string
		l1        error
		failed    []error // one error for each of the two operators that is down
		unhealthy bool
	}{
		{"everything responds", nil, nil, false},
		{"one operator is down", nil, []error{down}, false},
		{"old logs are pruned", fmt.Errorf("read logs: %w", ethlogs.ErrPruned), nil, false},
		{"both operators are down", nil, []error{down, down}, true},
		{"Ethereum is down", down, nil, true},
	} {
		err := pollError(c.l1, c.failed, 2)
		if errors.Is(err, errCannotWatch) != c.unhealthy || (err == nil) != (c.l1 == nil && c.failed == nil) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

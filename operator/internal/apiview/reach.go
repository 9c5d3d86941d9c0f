package apiview

import (
	"time"

	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
)

// reachServices returns the health of the two things that peers need to reach this node: an accurate clock, and a
// working socket at the registered address. The clockOffset is how far this node's clock is ahead of its peers. The
// description of a failing service includes the problem.
func reachServices(clockOffset time.Duration, socketConfirmed bool, socketProblem string) []api.Service {
	clock := api.Service{ID: string(progress.Clock), Name: "Clock", Status: api.Up,
		Description: "this node's clock agrees with the other operators' clocks"}
	if clockOffset.Abs() > p2p.ClockTolerance {
		clock.Status = api.Down
		clock.Reason = "this node's clock is " + p2p.Ahead(clockOffset) + " its peers' clocks: synchronize it with NTP"
		clock.Description += "; this node's clock is " + p2p.Ahead(clockOffset) + " theirs"
	}
	socket := api.Service{ID: string(progress.Socket), Name: "Socket", Status: api.Up,
		Description: "this node is reachable at its socket in the stake table"}
	switch {
	case socketProblem != "":
		socket.Status, socket.Reason, socket.Description = api.Down, socketProblem, socketProblem
	case !socketConfirmed: // A healthy node can stay in this state, for example if few peers have its IP version.
		socket.Description = "other operators have not confirmed whether they can connect to the registered socket"
	}
	return []api.Service{clock, socket}
}

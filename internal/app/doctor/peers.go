package doctor

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	maxVisits = 8
	// expansion is how often a payload leaves its leader at most (docs/tiramisu.md).
	expansion = 3.9
)

// visit is what one other operator showed.
type visit struct {
	p2p.Visit
	err error
}

// checkPeers looks at other operators from outside: are they there, how far, how fast, and do they reach this machine?
func (e *examination) checkPeers(ctx context.Context) {
	visitor, err := e.newVisitor()
	if err != nil {
		e.judge("port", Fault, err.Error(), "stop the program that has the port, or change p2p.listen and register "+
			"the new socket: `espresso operator register --socket`")
		return
	}
	defer func() { _ = visitor.Close() }() // the visits are over
	peers := e.peersToVisit()
	if len(peers) == 0 {
		e.unknown("peers", "no other operator is known")
		return
	}
	visits := make([]visit, len(peers))
	var all sync.WaitGroup
	for i, p := range peers {
		all.Go(func() { visits[i].Visit, visits[i].err = visitor.Visit(ctx, p, e.ownSocket()) })
	}
	all.Wait()
	reached := e.judgeVisits(visits)
	if len(reached) > 0 {
		e.judgeReach(reached, e.identity(visitor))
		e.judgeSpeed(reached)
	}
}

// newVisitor listens in the node's stead, so that others can answer there, unless the node runs.
func (e *examination) newVisitor() (*p2p.Visitor, error) {
	listen := e.cfg.P2P.Listen
	if e.node != nil {
		listen = nil
	}
	v, err := p2p.NewVisitor(listen, e.deployment.Domain(), e.members, e.Machine.Now)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("another program has the port of p2p.listen, and no node answers at api.listen: %w", err)
	}
	return v, err
}

// identity is who should answer at this machine's socket; empty: nobody knows.
func (e *examination) identity(v *p2p.Visitor) string {
	if e.node == nil {
		return v.ID()
	}
	id, err := p2p.ReadID(filepath.Join(e.cfg.DataDir, "identity"))
	if err != nil {
		return ""
	}
	return id
}

// peersToVisit are some of the others, drawn anew each time.
func (e *examination) peersToVisit() []p2p.Peer {
	var out []p2p.Peer
	for i, m := range e.members {
		if !e.isSelf(m.Operator) {
			out = append(out, p2p.Peer{Operator: m.Operator, Socket: e.sockets[i]})
		}
	}
	rand.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out[:min(maxVisits, len(out))]
}

func (e *examination) isSelf(operator types.Address) bool {
	return e.standing != nil && strings.EqualFold(e.standing.Operator, operator.String())
}

// ownSocket is where the stake table has this operator, or the port that it listens on.
func (e *examination) ownSocket() string {
	if e.standing != nil && e.standing.Socket != "" {
		return e.standing.Socket
	}
	return e.cfg.P2P.Listen[0]
}

func (e *examination) judgeVisits(visits []visit) (reached []p2p.Visit) {
	var trips []time.Duration
	var last error
	for _, v := range visits {
		if v.err != nil && !errors.Is(v.err, p2p.ErrOlder) && !errors.Is(v.err, p2p.ErrBusy) {
			last = v.err
			continue
		}
		reached, trips = append(reached, v.Visit), append(trips, v.RoundTrip)
		e.ahead = append(e.ahead, v.Ahead)
	}
	if len(reached) == 0 {
		e.judge("peers", Fault, fmt.Sprintf("none of %d operators answers, the last: %v", len(visits), last),
			"let this machine open TCP connections to any port; is the deployment file your chain's?")
		return nil
	}
	slices.Sort(trips)
	trip, grade := trips[len(trips)/2], OK
	if trip > e.cfg.Consensus.ViewTimeout/8 {
		grade = Warning
	}
	e.judge("peers", grade, fmt.Sprintf("%d of %d operators answer, after %s", len(reached), len(visits),
		trip.Round(time.Millisecond/10)), "votes come late: move the node nearer to the others, or to a better line")
	return reached
}

// judgeReach says whether others can dial this machine.
func (e *examination) judgeReach(visits []p2p.Visit, want string) {
	const check = "reachable"
	socket, closed := e.ownSocket(), false
	for _, v := range visits {
		switch {
		case v.Answers != "" && want != "" && v.Answers != want:
			e.judge(check, Fault, "another node answers at "+socket, "lead that address to this machine, or register "+
				"this machine's: `espresso operator register --socket`")
			return
		case v.Answers != "":
			e.ok(check, "other operators reach this machine at "+socket)
			return
		}
		closed = closed || v.Closed
	}
	if !closed {
		e.unknown(check, "no operator in reach can say: its release is too old, it is busy, or the stake table has "+
			"not got "+socket+" yet")
		return
	}
	remedy := p2p.IPFamilyProblem(socket, e.cfg.P2P.Listen)
	if remedy == "" {
		remedy = "open that port in the firewall, forward it at the router, and register the address that leads " +
			"here: `espresso operator register --socket`"
	}
	e.judge(check, Fault, "other operators find nobody at "+socket, remedy)
}

// judgeSpeed compares the line with a full block, which its leader sends within half a view.
func (e *examination) judgeSpeed(visits []p2p.Visit) {
	const check = "bandwidth"
	var up, down float64
	for _, v := range visits {
		up, down = up+v.Up, down+v.Down
	}
	if up == 0 {
		e.unknown(check, "no operator in reach runs a release that measures")
		return
	}
	grade, block := OK, float64(e.cfg.Payload.MaxBytes)*expansion
	if block/up > e.cfg.Consensus.ViewTimeout.Seconds()/2 {
		grade = Warning
	}
	e.judge(check, grade, fmt.Sprintf("%s up, %s down; a full block leaves in %.1f s", megabits(up), megabits(down),
		block/up), "too long: lower payload.max_bytes, name relays, or take a better line")
}

// megabits of bytes a second. A load of a megabyte measures no faster line than this.
func megabits(speed float64) string {
	const most = 1000
	if m := speed * 8 / 1e6; m < most {
		return fmt.Sprintf("%.0f Mbit/s", m)
	}
	return fmt.Sprintf("over %d Mbit/s", most)
}

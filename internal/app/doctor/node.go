package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	nodeTimeout = 3 * time.Second
	maxAnswer   = 8 << 20 // of a node; a status names every operator
)

// api is where this machine reaches the node's API, which may listen everywhere.
func (e *examination) api() string {
	host, port, _ := net.SplitHostPort(e.cfg.API.Listen) // the configuration was checked
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}

// straight asks who is named and nobody else: no proxy, and no place that an answer leads to.
var straight = &http.Client{
	Transport:     &http.Transport{DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// ask reads a node's answer, whatever its status.
func (e *examination) ask(ctx context.Context, path string, out any) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, e.api()+path, nil)
	if err != nil {
		return err
	}
	answer, err := straight.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }() // it was read
	return json.NewDecoder(io.LimitReader(answer.Body, maxAnswer)).Decode(out)
}

// findNode finds out whether this configuration's node runs.
func (e *examination) findNode(ctx context.Context) {
	status := new(schema.Status)
	if err := e.ask(ctx, "/v0/status", status); err == nil && status.ChainID == e.deployment.ChainID &&
		status.AVS == types.Address(e.deployment.EspressoAVS) {
		e.node, e.report.Running = status, true
	}
}

// checkNode repeats what the running node says of itself: nobody knows better.
func (e *examination) checkNode(ctx context.Context) {
	if e.node == nil {
		e.checkAPIPort()
		return
	}
	var health schema.Checks
	if err := e.ask(ctx, "/healthz", &health); err != nil {
		e.judge("node", Warning, "it answers, but not for its health: "+err.Error(), "ask again; look at its log")
		return
	}
	for _, r := range health.Reasons {
		e.judge("node", Fault, "its "+r.Reason+" is not up", r.Detail)
	}
	if len(health.Reasons) == 0 {
		e.ok("node", fmt.Sprintf("runs and does all that it should: epoch %d, height %d, %d peers", e.node.Epoch,
			e.node.Height, e.node.Peers))
	}
}

// checkAPIPort finds another program in the place of a node that does not run.
func (e *examination) checkAPIPort() {
	l, err := net.Listen("tcp", e.cfg.API.Listen) //nolint:noctx // binding a local port does not wait
	if err != nil {
		e.judge("node", Fault, "it is not running, and cannot: "+err.Error(),
			"stop the program that has the port, or change api.listen")
		return
	}
	_ = l.Close()
	e.unknown("node", "it is not running, so nobody says whether it votes: `espresso operator run`")
}

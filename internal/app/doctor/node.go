package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	nodeTimeout      = 3 * time.Second
	maxResponseBytes = 8 << 20 // This is large because a status lists every operator.
)

// api returns the URL at which this machine reaches the node's API. A wildcard listen address becomes loopback.
func (c *checker) api() string {
	host, port, _ := net.SplitHostPort(c.cfg.API.Listen) // The configuration has been validated.
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}

// directClient only contacts the given address. It uses no proxy and does not follow redirects.
var directClient = httpx.NewClient(httpx.ClientOptions{Direct: true, NoKeepAlive: true,
	CheckRedirect: httpx.NoRedirects})

// getJSON requests path from the node and decodes the response into out, regardless of the status code.
func (c *checker) getJSON(ctx context.Context, path string, out any) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	response, err := httpx.Fetch(ctx, directClient, httpx.Request{URL: c.api(), Path: path}, maxResponseBytes)
	if err != nil {
		return err
	}
	return json.Unmarshal(response.Body, out)
}

// findNode checks whether a node for this deployment is running at the configured API address.
func (c *checker) findNode(ctx context.Context) {
	status := new(schema.Status)
	if err := c.getJSON(ctx, "/v0/status", status); err == nil && status.ChainID == c.deployment.ChainID &&
		status.AVS == types.Address(c.deployment.EspressoAVS) {
		c.node, c.report.Running = status, true
	}
}

// checkNode reports the result of the running node's own health check. If the node is not running, it checks that the
// API port is free.
func (c *checker) checkNode(ctx context.Context) {
	var health schema.Checks
	err := c.getJSON(ctx, "/healthz", &health)
	if c.node == nil && len(health.Reasons) == 0 { // A node that is still starting only serves its health check.
		c.checkAPIPort()
		return
	}
	if err != nil {
		c.record("node", Warning, "the node is running, but the health request failed: "+err.Error(),
			"try again, and check the node's log")
		return
	}
	for _, r := range health.Reasons {
		c.record("node", Fault, "health check failed: "+r.Reason, r.Detail)
	}
	if len(health.Reasons) == 0 {
		c.ok("node", fmt.Sprintf("running and healthy: epoch %d, height %d, %d peers", c.node.Epoch,
			c.node.Height, c.node.Peers))
	}
}

// checkAPIPort checks that no other process occupies the API port of a stopped node.
func (c *checker) checkAPIPort() {
	l, err := net.Listen("tcp", c.cfg.API.Listen) //nolint:noctx // binding a local port does not wait
	if err != nil {
		c.record("node", Fault, "not running, and unable to start: "+err.Error(),
			"stop the process that uses the port, or change api.listen")
		return
	}
	_ = l.Close()
	c.unknown("node", "not running, so voting cannot be checked; start it with `espresso operator run`")
}

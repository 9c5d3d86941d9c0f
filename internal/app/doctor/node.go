package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	nodeTimeout      = 3 * time.Second
	maxResponseBytes = 8 << 20 // This is large because a status lists every operator.
)

// APIURL returns the URL at which this machine reaches the API of api.listen. A wildcard address becomes loopback.
func APIURL(listen string) string {
	host, port, _ := net.SplitHostPort(listen) // The caller has validated it.
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}

// directClient only contacts the given address. It uses no proxy and does not follow redirects.
var directClient = httpx.NewClient(httpx.ClientOptions{Direct: true, NoKeepAlive: true,
	CheckRedirect: httpx.NoRedirects})

// getJSON requests path from the node and decodes the response into out, regardless of the status code.
func getJSON(ctx context.Context, listen, path string, out any) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	response, err := httpx.Fetch(ctx, directClient, httpx.Request{URL: APIURL(listen), Path: path}, maxResponseBytes)
	if err != nil {
		return err
	}
	return json.Unmarshal(response.Body, out)
}

// NodeStatus returns the status of the node at api.listen, or nil if no node of the deployment responds there.
func NodeStatus(ctx context.Context, listen string, domain types.Domain) *schema.Status {
	status := new(schema.Status)
	if getJSON(ctx, listen, "/v0/status", status) != nil || status.ChainID != domain.ChainID ||
		status.AVS != domain.AVS {
		return nil
	}
	return status
}

// NodeHealth returns the result of the health check of the node at api.listen.
func NodeHealth(ctx context.Context, listen string) (health schema.Checks, err error) {
	err = getJSON(ctx, listen, "/healthz", &health)
	return health, err
}

// findNode checks whether this operator's node is running at the configured API address.
func (c *checker) findNode(ctx context.Context) {
	status, account := NodeStatus(ctx, c.cfg.API.Listen, c.deployment.Domain()), c.cfg.Account.Address
	c.otherNode = status != nil && account != "" && status.Operator != types.Address(common.HexToAddress(account))
	if status != nil && !c.otherNode {
		c.node, c.report.Running = status, true
	}
}

// checkNode reports the result of the running node's own health check. If the node is not running, it checks that the
// API port is free.
func (c *checker) checkNode(ctx context.Context) {
	if c.otherNode {
		c.record("node", Fault, "the node at api.listen does not belong to the operator in account.address",
			"change api.listen, or correct account.address")
		return
	}
	health, err := NodeHealth(ctx, c.cfg.API.Listen)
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
		c.record("node", Fault, "health check failed: "+r.Reason, c.adviceFor(r, health.Reasons))
	}
	if len(health.Reasons) == 0 {
		c.ok("node", fmt.Sprintf("running and healthy: epoch %d, height %d, %d peers", c.node.Epoch,
			c.node.Height, c.node.Peers))
	}
}

// checkAPIPort checks that no other process occupies the API port of a stopped node.
func (c *checker) checkAPIPort() {
	l, err := net.Listen("tcp", c.cfg.API.Listen) //nolint:noctx // binding a local port does not wait
	if err != nil && c.stalled != "" {
		c.record("node", Fault, "a process uses the port of api.listen, but does not respond", c.stallRemedy())
		return
	}
	if err != nil {
		c.record("node", Fault, "not running, and unable to start: "+err.Error(),
			"stop the process that uses the port, or change api.listen")
		return
	}
	_ = l.Close()
	if c.stopped {
		c.unknown("node", "not running, and it does not start until you have dealt with the evidence")
		return
	}
	c.unknown("node", "not running, so voting cannot be checked; start it with `espresso operator run`")
}

package devnet

import (
	"bufio"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// relayScenario reports the relay's traffic, unless the relay is killed, which resets its metrics.
var relayScenario = scenario{
	enabled: func(c *Config) bool { return c.Cocoa && c.Kill != killCocoa },
	verify:  (*session).reportRelay,
}

// reportRelay prints how much data went through Cocoa, the relay that distributes payloads.
func (d *Network) reportRelay(ctx context.Context) error {
	resp, err := httpx.Open(ctx, nil, httpx.Request{URL: "http://" + d.relayAddress, Path: "/metrics"})
	if err != nil {
		return fmt.Errorf("read the relay's metrics: %w", err)
	}
	defer func() { _ = resp.Body.Close() }() // the body is only read
	metrics := map[string]float64{}
	for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
		name, value, _ := strings.Cut(lines.Text(), " ")
		if f, err := strconv.ParseFloat(value, 64); err == nil {
			metrics[strings.TrimPrefix(name, "espresso_cocoa_")] = f
		}
	}
	d.events.emit("relayed", map[string]any{"uploads": metrics["uploads_total"],
		"upload_bytes": metrics["upload_bytes_total"], "pushed_bytes": metrics["pushed_bytes_total"]},
		"the relay received %.0f payloads (%.1f MB) and pushed %.1f MB of shares", metrics["uploads_total"],
		metrics["upload_bytes_total"]/1e6, metrics["pushed_bytes_total"]/1e6)
	return nil
}

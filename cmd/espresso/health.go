package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/httpx"
)

func healthCommand() *cli.Command {
	return &cli.Command{
		Name: "health", Usage: "Check the health of a running service",
		Description: "Requests the health endpoint and prints the response. This is useful in containers and cron " +
			"jobs that do not have curl.\n\nExit codes: 0 healthy, 1 unhealthy (the message gives the reason), 2 no " +
			"response.",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "url", Value: "http://127.0.0.1:8770/healthz", Usage: "`URL` of the health endpoint"},
			&cli.DurationFlag{Name: "timeout", Value: 5 * time.Second, Usage: "Timeout for the request"},
		},
		Action: withExitCode(checkHealth),
	}
}

// maxHealthBytes limits how much of a health response is read.
const maxHealthBytes = 64 << 10

func checkHealth(c *cli.Context) error {
	if _, err := httpx.Parse(c.String("url")); err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	// The transport ignores the proxy environment variables, because a proxy cannot reach a service on this host.
	agent := httpx.NewClient(httpx.ClientOptions{Timeout: c.Duration("timeout"), Direct: true, NoKeepAlive: true})
	response, err := httpx.Open(c.Context, agent, httpx.Request{URL: c.String("url")})
	if err != nil {
		return cli.Exit(err, exitRuntimeError)
	}
	defer response.Body.Close() //nolint:errcheck // it was only read
	text, err := io.ReadAll(io.LimitReader(response.Body, maxHealthBytes))
	if err != nil {
		return cli.Exit(err, exitRuntimeError)
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(text))
	}
	_, err = fmt.Fprintf(c.App.Writer, "%s\n", bytes.TrimSpace(text))
	return err
}

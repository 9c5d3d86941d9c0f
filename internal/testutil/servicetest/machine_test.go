//go:build unix

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/stalldisk"
)

// Every service depends on these parts of its own machine.
var (
	disk = dependency{name: "disk", run: (*trial).stallDisk, only: []state{hangs}}
	// The output hangs if its reader has paused, and closes if its reader has exited.
	logOutput = dependency{name: "log", run: (*trial).breakOutput, only: []state{hangs, closes}}
)

const stalledText = "has stalled: a write has not finished"

func TestTableHasTheDiskAndTheLogOfEveryService(t *testing.T) {
	for _, want := range daemon.Services {
		for _, d := range []dependency{disk, logOutput} {
			isTrial := func(p plan) bool { return p.command == want.Command && p.dependency.name == d.name }
			if !slices.ContainsFunc(table, func(s service) bool { return slices.ContainsFunc(s.plans(), isTrial) }) {
				t.Errorf("`espresso %s` has no trial for its %s", want.Command, d.name)
			}
		}
	}
}

// stallDisk stalls the disk of a healthy service twice. The service must report both stalls, do its job after the
// first, and end on SIGTERM during the second.
func (r *trial) stallDisk(args []string) {
	var d *stalldisk.Disk
	r.process = r.startWith(args, func(cmd *exec.Cmd) (err error) {
		if d, err = stalldisk.Start(cmd.Start); errors.Is(err, errors.ErrUnsupported) {
			r.t.Skip("only Linux can stall a disk")
		}
		return err
	})
	r.t.Cleanup(func() {
		d.Resume()
		<-r.process.exited
		d.Close()
	})
	r.await("a passing health check", r.isHealthy)
	d.Stall()
	r.awaitStall()
	r.await("the metrics of a stalled disk", r.hasMetric("espresso_disk_failing 1"))
	r.await("the health metric", r.hasMetric("espresso_healthy 0"))
	if r.program.duringStall != nil {
		r.await("the effect of the stall", r.program.duringStall(r))
	}
	d.Resume()
	r.expect("after the stall", nil, false)
	for _, line := range []string{"the disk has stalled", "the disk works again"} {
		if n := bytes.Count(r.process.output(), fmt.Appendf(nil, `"message":%q`, line)); n != 1 {
			r.t.Errorf("the log has %q %d times", line, n)
		}
	}
	d.Stall()
	r.awaitStall()
	err := r.process.stop()
	if err != nil && !bytes.Contains(r.process.output(), []byte("stopped without closing the files")) {
		r.t.Errorf("after SIGTERM: %v", err)
	}
}

func (r *trial) isHealthy(ctx context.Context) error {
	_, err := r.request(ctx, http.MethodGet, "/healthz", nil)
	return err
}

// awaitStall waits until the first reason of the health check is the disk.
func (r *trial) awaitStall() {
	began := time.Now()
	r.await("a report of the stall", func(ctx context.Context) error {
		reason := healthReason(r.isHealthy(ctx))
		return require(strings.HasPrefix(reason, "the disk of /") && strings.Contains(reason, stalledText),
			"the reason is %q", reason)
	})
	r.t.Logf("the stall was reported after %.0fs", time.Since(began).Seconds())
}

// hasMetric succeeds if a line of the metrics starts with prefix.
func (r *trial) hasMetric(prefix string) step {
	return func(ctx context.Context) error {
		text, err := r.request(ctx, http.MethodGet, "/metrics", nil)
		return cmp.Or(err, require(bytes.Contains(text, []byte("\n"+prefix)), "no metric starts with %q", prefix))
	}
}

// blamesDisk succeeds if a request gets status 503 because of a disk.
func blamesDisk(request step) step {
	return func(ctx context.Context) error {
		err := request(ctx)
		var response *statusError
		return require(errors.As(err, &response) && response.code == http.StatusServiceUnavailable &&
			bytes.Contains(response.body, []byte("disk")), "the result is %v", err)
	}
}

// nodeRejectsWork succeeds if an operator or a full node is not ready, and rejects a transaction.
func nodeRejectsWork(r *trial) step {
	return func(ctx context.Context) error {
		_, notReady := r.request(ctx, http.MethodGet, "/readyz", nil)
		return cmp.Or(require(strings.Contains(healthReason(notReady), stalledText), "/readyz: %v", notReady),
			blamesDisk(func(ctx context.Context) error {
				_, err := r.request(ctx, http.MethodPost, "/v0/submit/submit", encode(object{"namespace": 7,
					"payload": newTransaction().Data}))
				return err
			})(ctx))
	}
}

// breakOutput runs a service whose output is a full or a closed pipe. It must do its job, and end on SIGTERM.
func (r *trial) breakOutput(args []string) {
	reader, writer, err := os.Pipe()
	must(r.t, err)
	defer reader.Close()
	defer writer.Close()
	if r.fault == closes {
		must(r.t, reader.Close())
	} else {
		fill(r.t, writer)
	}
	r.process = r.startWith(args, func(cmd *exec.Cmd) error {
		if cmd.Stderr = writer; !r.program.printsResults {
			cmd.Stdout = writer
		}
		return cmd.Start()
	})
	r.await("a passing health check", r.isHealthy)
	must(r.t, r.process.cmd.Process.Signal(syscall.SIGUSR1)) // Even a quiet service logs this signal.
	r.expect("without an output", nil, false)
	if r.fault == closes {
		r.await("a count of the dropped lines", func(ctx context.Context) error {
			const name = "espresso_log_dropped_lines_total "
			return cmp.Or(r.hasMetric(name)(ctx), require(r.hasMetric(name+"0")(ctx) != nil, "it is 0"))
		})
	}
	if err := r.process.stop(); err != nil {
		r.t.Errorf("after SIGTERM: %v", err)
	}
}

// fill writes to a pipe until it has no space for another byte.
func fill(t *testing.T, pipe *os.File) {
	raw, err := pipe.SyscallConn()
	must(t, err)
	must(t, raw.Control(func(fd uintptr) {
		for err == nil {
			_, err = syscall.Write(int(fd), []byte{'\n'})
		}
	}))
	must(t, require(errors.Is(err, syscall.EAGAIN), "fill the pipe: %v", err))
}

package tcpbench

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/operator/api"
)

const (
	floodMemory = 1 << 30
	// floodOtherConns is the most connections that the rest of the test may have open to the flooded operator.
	floodOtherConns = 8
	// floodTimeout only ends a test that would otherwise hang.
	floodTimeout = 3 * time.Minute
)

// submissionFlood fills all connections of an operator that has 1 GiB of memory with the largest submissions. The
// senders first hold their bodies open, and in a second round send them at once.
func submissionFlood(t *testing.T, n *network) {
	s := n.sites[1]
	wrapper := s.wrapper
	s.stop(syscall.SIGTERM)
	limited, remove := limitedMemory(t)
	defer func() { s.stop(syscall.SIGTERM); remove(); s.wrapper = wrapper; s.start(t); n.awaitChain(t) }()
	s.wrapper = limited
	s.start(t)
	n.awaitChain(t)
	for _, hold := range []bool{true, false} {
		err := floodOnce(t, s, hold)
		peak, alive := peakResident(s)
		t.Logf("peak memory %d MiB", peak>>20)
		if !alive || peak >= floodMemory || err != nil {
			t.Fatalf("the operator used %d MiB of %d (still running: %v): %v", peak>>20, floodMemory>>20, alive, err)
		}
	}
}

// limitedMemory returns a wrapper that runs a command with floodMemory, in a new cgroup below the test's own. If that
// is not permitted, the wrapper only sets the heap limit that a node would select in such a cgroup.
func limitedMemory(t *testing.T) (wrapper []string, remove func()) {
	t.Helper()
	groups, err := os.ReadFile("/proc/self/cgroup")
	must(t, err)
	for _, version := range []struct{ controller, limit, swap, swapLimit string }{
		{"memory", "memory.limit_in_bytes", "memory.memsw.limit_in_bytes", strconv.Itoa(floodMemory)},
		{"", "memory.max", "memory.swap.max", "0"},
	} {
		own := regexp.MustCompile(`(?m)^\d+:` + version.controller + `:(.*)$`).FindSubmatch(groups)
		if own == nil {
			continue
		}
		dir, err := os.MkdirTemp(filepath.Join("/sys/fs/cgroup", version.controller, string(own[1])), "espresso-test-")
		if err != nil {
			continue
		}
		limit := filepath.Join(dir, version.limit)
		if _, err := os.Stat(limit); err != nil || os.WriteFile(limit, []byte(strconv.Itoa(floodMemory)), 0) != nil {
			must(t, os.Remove(dir))
			continue
		}
		_ = os.WriteFile(filepath.Join(dir, version.swap), []byte(version.swapLimit), 0) // Swap may not be accounted.
		t.Log("a cgroup limits the operator's memory")
		return []string{"sh", "-ec", `echo 0 >"$0"/cgroup.procs; exec "$@"`, dir}, func() { must(t, os.Remove(dir)) }
	}
	t.Log("no cgroup can be created, so the operator's memory is only measured")
	return []string{"env", fmt.Sprint("GOMEMLIMIT=", floodMemory/2), "GOGC=400"}, func() {}
}

// peakResident returns the highest resident memory of an operator's process in bytes, and whether it still runs.
func peakResident(s *site) (peak int64, alive bool) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.process.Process.Pid))
	if match := regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status); match != nil {
		kiB, _ := strconv.ParseInt(string(match[1]), 10, 64)
		return kiB << 10, true
	}
	<-s.ended
	return s.process.ProcessState.SysUsage().(*syscall.Rusage).Maxrss << 10, false
}

// floodOnce runs one round. It returns an error if the operator did not serve another user and vote meanwhile.
func floodOnce(t *testing.T, s *site, hold bool) error {
	ctx, cancel := context.WithTimeout(t.Context(), floodTimeout)
	defer cancel()
	// The user connects first, because the operator closes all connections above its limit.
	user := &http.Client{Transport: &http.Transport{MaxConnsPerHost: 1}}
	defer user.CloseIdleConnections()
	_, err := votesCast(ctx, user, s)
	must(t, err)
	senders := connectSenders(t, s)
	var all sync.WaitGroup
	var mu sync.Mutex // Guards results.
	results, release, paused := map[string]int{}, make(chan struct{}), make(chan struct{})
	for _, sender := range senders {
		all.Go(func() {
			result := sender.send(func() {
				if hold {
					paused <- struct{}{}
					<-release
				}
			})
			mu.Lock()
			defer mu.Unlock()
			results[result]++
		})
		if hold { // If these senders competed, most would time out before the operator holds much of their bodies.
			<-paused
		}
	}
	began := time.Now()
	err = submitAndAwaitVotes(ctx, t, user, s)
	close(release)
	all.Wait()
	t.Logf("%d submissions, held open: %v; responses after %v: %v", len(senders), hold, time.Since(began), results)
	if results["503 Service Unavailable"] == 0 ||
		results["413 Request Entity Too Large"]+results["500 Internal Server Error"] > 0 {
		err = errors.Join(err, fmt.Errorf("unexpected responses: %v", results))
	}
	return err
}

// submitAndAwaitVotes submits a small transaction once, and waits until it is final and the operator has voted again.
func submitAndAwaitVotes(ctx context.Context, t *testing.T, user *http.Client, s *site) error {
	node, err := client.New([]string{s.api}, client.WithHTTP(user), client.WithTimeout(floodTimeout))
	must(t, err)
	began := time.Now()
	before, err := votesCast(ctx, user, s)
	if err != nil {
		return err
	}
	hash, err := node.Submit(ctx, 77, []byte(began.String()))
	accepted := time.Since(began)
	for final, votes := false, before; err == nil && (!final || votes < before+3); {
		time.Sleep(200 * time.Millisecond)
		if votes, err = votesCast(ctx, user, s); err == nil {
			final, err = node.Has(ctx, hash)
		}
	}
	if err == nil {
		t.Logf("a small transaction was accepted after %v; it was final, with 3 more votes, after %v", accepted,
			time.Since(began))
	}
	return err
}

func votesCast(ctx context.Context, user *http.Client, s *site) (float64, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.api+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	response, err := user.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	match := regexp.MustCompile(`(?m)^consensus_votes_total\S* (\S+)`).FindSubmatch(text)
	if match == nil {
		return 0, errors.Join(errors.New("the metrics have no votes"), err)
	}
	return strconv.ParseFloat(string(match[1]), 64)
}

// floodSender is a submission whose body the operator has asked for.
type floodSender struct {
	conn      net.Conn
	responses *bufio.Reader
	body      net.Buffers // The last buffer is one byte.
}

// connectSenders starts as many submissions as the operator has connections, each from its own address. One in four is
// a blob. The others are the largest transaction, padded to the largest body.
func connectSenders(t *testing.T, s *site) (senders []floodSender) {
	t.Helper()
	const blobBytes = 4 << 20 // The default of blobs.max_bytes.
	blob := append(binary.BigEndian.AppendUint32(nil, blobBytes-4), make([]byte, blobBytes-4)...)
	tx := fmt.Appendf(nil, `"payload":"%s"}`,
		base64.StdEncoding.EncodeToString(make([]byte, s.config.Payload.MaxTransaction-payload.PrefixSize)))
	const namespace = `{"namespace":%5d,`
	tx = append(tx, bytes.Repeat([]byte(" "), int(s.config.API.MaxBodyBytes)-len(tx)-len(fmt.Sprintf(namespace, 0)))...)
	limit := api.DefaultLimits().WithStreams(s.config.API.Streams).Conns
	for i := range limit {
		path, kind, start, rest := "submit", "json", fmt.Appendf(nil, namespace, 1000+i), tx
		if i%4 == 3 {
			path, kind, start, rest = fmt.Sprint("blob/", 1000+i), "octet-stream", nil, blob
		}
		var conn net.Conn
		must(t, s.host.do(func() (err error) {
			dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(i/250), byte(1+i%250))}}
			conn, err = dialer.DialContext(t.Context(), "tcp", s.config.API.Listen)
			return err
		}))
		t.Cleanup(func() { conn.Close() })
		must(t, conn.(*net.TCPConn).SetWriteBuffer(128<<10)) // Otherwise a whole body can wait in the kernel.
		must(t, conn.SetDeadline(time.Now().Add(floodTimeout)))
		fmt.Fprintf(conn, "POST /v0/submit/%s HTTP/1.1\r\nHost: node\r\nContent-Type: application/%s\r\n"+
			"Content-Length: %d\r\nExpect: 100-continue\r\n\r\n", path, kind, len(start)+len(rest))
		sender := floodSender{conn, bufio.NewReader(conn), net.Buffers{start, rest[:len(rest)-1], rest[len(rest)-1:]}}
		if _, err := http.ReadResponse(sender.responses, nil); err == nil {
			senders = append(senders, sender)
		}
	}
	if len(senders) < limit-floodOtherConns {
		t.Fatalf("the operator admitted only %d of %d connections", len(senders), limit)
	}
	return senders
}

// send sends the body, calls pause before its last byte, and returns the status of the response.
func (f floodSender) send(pause func()) string {
	defer f.conn.Close()
	start := f.body[:2]
	_, _ = start.WriteTo(f.conn) // The operator may have timed out, which the result shows.
	pause()
	_, _ = f.conn.Write(f.body[2])
	response, err := http.ReadResponse(f.responses, nil)
	if err != nil {
		return "no response"
	}
	return response.Status
}

package tcpbench

import (
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// This file has the scenarios that fill a line.

// blobTime returns the median time that blobs of 1 MB take at the subject, one after another.
func (s *trial) blobTime(name string, count int) time.Duration {
	s.Helper()
	var took []time.Duration
	for range count {
		data, start := make([]byte, 1e6-4), time.Now()
		_, _ = rand.Read(data)
		if _, err := s.sites[subject].client.SubmitBlob(s.Context(), nil, blobNamespace, [][]byte{data}); err != nil {
			s.Errorf("%s: %v", name, err)
		}
		took = append(took, time.Since(start).Round(10*time.Millisecond))
	}
	median := slices.Sorted(slices.Values(took))[count/2]
	s.logf("%s: a blob of 1 MB takes %v, the median of %v", name, median, took)
	return median
}

func blobsWithLoss(s *trial) {
	s.blobTime("warming up", 1)
	usual := s.blobTime("no loss", 5)
	lose := func(percent float64, blobs int) time.Duration {
		s.breakLines(line{loss: percent / 100}, everyone...)
		return s.blobTime(fmt.Sprintf("%v%% loss", percent), blobs)
	}
	lose(0.5, 3)
	if took := lose(2, 5); took > 2*usual {
		s.Errorf("with 2%% loss, a blob takes %v, which is more than twice the %v without loss", took, usual)
	}
	s.diagnose()
	lose(5, 3)
}

// limitUplink changes the subject's uplink until the repair.
func (s *trial) limitUplink(mbit float64, queue time.Duration) {
	s.sites[subject].limit(s.T, "wan", mbit, queue)
	s.onRepair(func() { s.sites[subject].limit(s.T, "wan", s.mbit, usualQueue) })
}

// sharedUplink lets another program on the subject's machine upload as fast as TCP allows.
func sharedUplink(s *trial) {
	s.limitUplink(20, 300*time.Millisecond)
	s.blobTime("20 Mbit/s", 3)
	listener, err := net.Listen("tcp", s.testAddress()+":0")
	must(s.T, err)
	defer func() { _ = listener.Close() }()
	out, err := s.sites[subject].host.dial(s.Context(), "tcp", listener.Addr().String())
	must(s.T, err)
	in, err := listener.Accept()
	must(s.T, err)
	s.onRepair(func() { _, _ = in.Close(), out.Close() })
	go io.Copy(io.Discard, in)
	go io.Copy(out, rand.Reader)
	s.observe("with another upload", 8*time.Second)
	s.blobTime("with another upload", 3)
	s.expectVotes("with another upload", subject)
	s.diagnose()
}

// downloadLimit runs 300 kB/s of transactions, which is 2.4 Mbit/s. If the subject can download that much, it must keep
// up. Otherwise, it must catch up afterward.
func downloadLimit(mbit float64) func(*trial) {
	return func(s *trial) {
		const nearTip = 20
		home := s.sites[subject]
		home.limit(s.T, "lan", mbit, usualQueue)
		s.onRepair(func() { home.edge.sh(s.T, "tc qdisc del dev lan root") })
		s.ledger.setLoad(load{20, 15_000})
		s.observe(fmt.Sprintf("300 kB/s with downloads of %v Mbit/s", mbit), 15*time.Second)
		lag := s.ledger.lag(subject)
		if s.logf("operator %d is %d blocks behind", subject, lag); mbit > 2.4 && lag > nearTip {
			s.Errorf("operator %d does not keep up", subject)
		}
		s.ledger.setLoad(lightLoad)
		s.diagnose()
	}
}

// measuredUplink checks that the doctor measures an uplink at no less than least, and at no more than its speed.
func measuredUplink(mbit, least float64) func(*trial) {
	return func(s *trial) {
		s.limitUplink(mbit, usualQueue)
		s.checkHealth()
		var got float64
		for _, f := range s.checkDoctors() {
			if match := regexp.MustCompile(`([\d.]+) Mbit/s up`).FindStringSubmatch(f.Found); match != nil {
				got, _ = strconv.ParseFloat(match[1], 64)
			}
		}
		if got < least || got > 1.1*mbit {
			s.Errorf("the doctor measures %v Mbit/s on an uplink of %v Mbit/s", got, mbit)
		}
	}
}

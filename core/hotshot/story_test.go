package hotshot_test

import (
	"bufio"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

var rewrite = flag.Bool("rewrite", false, "write what happened into the transcripts")

// Each transcript in testdata is a series of commands. A command is followed by a line "----" and the expected effects,
// up to an empty line.
func TestMachineMatchesTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no transcripts", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			raw, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got := tell(t, string(raw))
			if *rewrite {
				if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if got != string(raw) {
				t.Fatalf("the story goes otherwise (-rewrite shows how):\n%s", got)
			}
		})
	}
}

// tell runs the commands of a transcript and returns the actual transcript.
func tell(t *testing.T, script string) string {
	h := newClusterOf(t, 4, epochBlocks, nil)
	var out strings.Builder
	skipping := false
	for s := bufio.NewScanner(strings.NewReader(script)); s.Scan(); {
		line := s.Text()
		switch {
		case skipping:
			skipping = line != ""
		case line == "----":
			skipping = true
			continue
		case line != "" && !strings.HasPrefix(line, "#"):
			h.log.Reset()
			h.command(t, line)
			fmt.Fprintf(&out, "%s\n----\n%s\n", line, h.log.String())
			continue
		}
		if !skipping && (strings.HasPrefix(line, "#") || line == "" && !strings.HasSuffix(out.String(), "\n\n")) {
			out.WriteString(line + "\n")
		}
	}
	return out.String()
}

var timerKinds = map[string]hotshot.TimerKind{"view": hotshot.TimerView, "propose": hotshot.TimerPropose,
	"cert": hotshot.TimerCert, "fetch": hotshot.TimerFetch}

func (cl *cluster) command(t *testing.T, line string) {
	if rest, quietly := strings.CutPrefix(line, "quietly "); quietly {
		cl.silent = true
		cl.command(t, rest)
		cl.silent = false
		return
	}
	word := strings.Fields(line)
	var who types.OperatorIndex
	if len(word) > 1 {
		if _, err := fmt.Sscan(word[1], &who); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
	switch word[0] {
	case "start":
		cl.start()
	case "deliver":
		cl.deliver()
	case "settle":
		cl.deliverAll()
	case "cut":
		cl.nodes[who].disconnected = true
	case "heal":
		cl.nodes[who].disconnected = false
	case "restart":
		cl.restart(who)
		cl.step(who, "", hotshot.Start{})
	case "order":
		var size uint64
		if _, err := fmt.Sscan(word[2], &size); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		cl.answerBuild(who, size)
	case "fire":
		cl.fire(who, timerKinds[word[2]])
	case "serve":
		cl.answerBlockFetches(who)
	case "watch":
		cl.watched = int(who)
	case "live": // start with finalized L1 blocks
		cl.startEpochs()
	case "run": // until all nodes have decided the height
		cl.run(types.Height(who))
	case "fail": // time out the view on all nodes
		cl.timeOutAll()
	case "lanes": // let every operator propose in the fallback era
		cl.answerLaneBuilds()
	case "equivocate":
		cl.equivocate(who)
	case "waiting": // all nodes learn of a censored transaction
		for i := range cl.nodes {
			cl.step(types.OperatorIndex(i), "", hotshot.WaitingTransactions{Transactions: []types.Hash{{1}}})
		}
	case "pass": // let a number of view timeouts pass
		cl.nowMs += uint64(who) * cl.cfg.TauMs
	default:
		t.Fatalf("no command %q", line)
	}
}

// equivocate queues a second, conflicting proposal for all nodes.
func (cl *cluster) equivocate(i types.OperatorIndex) {
	for _, l := range cl.deliveries {
		p, ok := l.msg.(*types.ProposalMsg)
		if !ok || l.from != i {
			continue
		}
		second := *p.Block
		second.Header.TimestampMs++
		cl.deliveries = append(cl.deliveries, delivery{i, l.to, &types.ProposalMsg{Block: &second, Sig: p.Sig}})
	}
}

// answerBlockFetches serves a node's block requests from the other nodes' disks.
func (cl *cluster) answerBlockFetches(i types.OperatorIndex) {
	asked := cl.nodes[i].fetch
	cl.nodes[i].fetch = nil
	for _, f := range asked {
		cl.step(i, "", hotshot.BlocksFetched{Blocks: cl.stored(f.Block, f.Ancestors)})
	}
}

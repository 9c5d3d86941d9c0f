package page_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// searchScript runs the page's search against a node that cannot read the new block 11 in its first responses.
const searchScript = `
const maxScanSteps = 25
const node = { status: { height: 11 } }
const empty = title => title
const el = () => '', button = el, num = String, skippedNote = el
let failures = 0
const request = async path => path.includes('lowest=11')
  ? { next: '', skipped: Number(failures > 0), transaction: failures-- > 0 ? null : 'found' } : { next: '', skipped: 0 }
const run = async unreadable => {
  failures = unreadable
  const search = rollupSearch('0x00', 10)
  await search.older()
  for (let poll = 0; poll < 50; poll++) if ((await search.newer()).transaction) return 'found'
  return searchProgress(search)
}
const paused = Object.assign(rollupSearch('0x00', 10), { steps: 0 })
run(2).then(async first => console.log([first, await run(Infinity), searchProgress(paused)].join()))
`

func TestSearchReportsNotFoundOnlyAfterReadingEveryBlock(t *testing.T) {
	testsize.Tool(t, "node")
	script := "const views = {}\n"
	for _, name := range []string{"parts/rollup.js", "parts/transaction.js"} {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		script += string(text)
	}
	command := exec.CommandContext(t.Context(), "node")
	command.Stdin = strings.NewReader(script + searchScript)
	got, err := command.CombinedOutput()
	if want := "found,Search incomplete,Search incomplete\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

package daemon

import (
	"errors"
	"io"
	"strings"
	"testing"
)

func TestFindChainRejectsTheInputOnlyIfEveryEndpointDoes(t *testing.T) {
	results := map[string]error{"good": nil, "down": io.EOF, "foreign": InputError{errors.New("no contract")}}
	for urls, want := range map[string]string{
		"foreign down good": "good",
		"foreign down":      "down",
		"foreign foreign":   "foreign",
	} {
		_, err := findChain(strings.Fields(urls), func(url string) (uint64, error) { return 1, results[url] })
		if !errors.Is(err, results[want]) || needsUser(err) != (want == "foreign") {
			t.Errorf("%s: got %v", urls, err)
		}
	}
}

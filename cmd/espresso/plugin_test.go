package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// The test runs the arguments of each `docker run` example directly, because the image's entry point is the binary.
func TestPluginExamplesJoinUpdateAndLeave(t *testing.T) {
	page, err := os.ReadFile("../../docs/operators/operator-plugin.md")
	if err != nil {
		t.Fatal(err)
	}
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	account := "--rpc " + s.chainFor("eth.json").HTTP() +
		" --deployment @deployment.json --ecdsa-keystore @eth.json --ecdsa-password-file @password"
	local := strings.NewReplacer(`"${account[@]}"`, account, "keys/bls.json", "@bls.json", "keys/bls.password",
		"@password")
	examples := regexp.MustCompile(`docker run "\$\{plugin\[@\]\}" (.*)`).
		FindAllStringSubmatch(strings.ReplaceAll(string(page), "\\\n", ""), -1)
	statusAfter := []string{"node.example.org:9470", "40 ", "new.example.org:9470", "slashable"}
	if len(examples) != len(statusAfter) {
		t.Fatalf("the page has %d examples, want %d", len(examples), len(statusAfter))
	}
	for i, example := range examples {
		s.must(local.Replace(example[1]))
		s.prints("operator status "+account, statusAfter[i])
	}
	s.prints("operator opt-out "+account, "nothing to leave")
}

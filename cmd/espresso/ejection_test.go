package main

import (
	"strings"
	"testing"
)

// The AVS admin announces a software release and starts to eject an operator, which the operator then contests.
func TestStewardAnnouncesAReleaseAndStartsAnEjection(t *testing.T) {
	s, l1 := newStewardShell(t)
	on := " --rpc " + l1.HTTP() + " --deployment @deployment.json --ecdsa-password-file @password"
	operator, by := on+" --ecdsa-keystore @eth.json", on+" --ecdsa-keystore @steward.json"
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"/ip4/127.0.0.1/tcp/9470 --deposit 40" + operator)
	member := decode[struct{ Operator string }](t, s.must("operator status --json"+operator)).Operator

	s.write("espresso", "the released file")
	out := "steward release --release v1.2.3 --file @espresso --deadline 2030-01-15"
	s.refused(out+operator, "steward") // The operator's account is not the AVS admin.
	s.prints(out+by, "announce release v1.2.3", "Nothing was sent")
	s.must(out + " --broadcast" + by)
	s.refused(out+" --hubs-from 0"+by, "invalid --hubs-from")
	s.prints(out+" --hubs-from off"+by, "v1.2.3+hubs.65535+protocol.5")
	plan, warnings, err := s.run(out + " --hubs-from 100 --json" + by)
	if decode[any](t, plan); err != nil || !strings.Contains(plan, "v1.2.3+hubs.100+protocol.5") ||
		strings.Count(warnings, hubsWarning) != 1 {
		t.Errorf("the dry run that selects hubs printed %s and %q: %v", plan, warnings, err)
	}

	eject := "steward eject --broadcast --reason gone --operator " + member
	s.prints(eject+by, "start the ejection")
	s.prints(eject+by, "may still contest")
	s.prints("operator status"+operator, "WARNING")
	s.must("operator contest --broadcast" + operator)
	s.prints("operator contest --broadcast"+operator, "nothing to contest")
	s.prints("steward collect"+by, "nothing to transfer")
	s.refused("steward rewards --url http://127.0.0.1:1 --token me --amount 5 --from 2026-01-01"+by,
		"is not a valid address")
}

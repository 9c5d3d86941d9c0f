package main

import "testing"

func TestFundDeploySizesItsTermsByTheCommittee(t *testing.T) {
	s, w, on := newTimelockShell(t)
	deploy := "fund deploy --broadcast --json --ecdsa-password-file @password --ecdsa-keystore @anyone.json" + on
	for flags, want := range map[string]string{
		"":                                   "plus 125000, at most 600000",
		" --operators 14000":                 "plus 2010000, at most 3710000",
		" --operators 1000 --max-gas 700000": "plus 210000, at most 700000",
	} {
		created := decode[struct{ Fund string }](t, s.must(deploy+flags))
		s.prints("fund status --rpc "+w.L1.HTTP()+" --fund "+created.Fund, want)
	}
	s.refused(deploy+" --operators 20000", "too large")
}

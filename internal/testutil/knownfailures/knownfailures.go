// Package knownfailures lists the faults of the product that tests reproduce and that are not fixed yet. The test of
// such a fault keeps its strict check, and passes the result to Expect.
package knownfailures

import (
	"regexp"
	"testing"
)

// Expect passes if err is the known failure with the given name, which means that it matches the regular expression
// symptom. It fails the test if err is nil, because the entry is then outdated, and if the case failed in another way.
func Expect(t testing.TB, name, symptom string, err error) {
	t.Helper()
	reason, listed := reasons[name]
	switch {
	case !listed:
		t.Errorf("%q is not in the list of known failures: %v", name, err)
	case err == nil:
		t.Errorf("the known failure %q now passes; remove it from the list, and make its case an ordinary test", name)
	case !regexp.MustCompile(symptom).MatchString(err.Error()):
		t.Errorf("the case of the known failure %q failed in another way than %q: %v", name, symptom, err)
	default:
		t.Logf("known failure %s: %s\n%v", name, reason, err)
	}
}

package testsize

import (
	"flag"
	"os"
	"testing"
)

// SecondTier reports whether TEST_SIZE is slow or full.
func SecondTier() bool {
	size := os.Getenv(sizeVariable)
	return size == "slow" || size == "full"
}

// Slow puts a test into the second tier. It skips the test unless TEST_SIZE is slow or full, or the -run or -bench flag
// selects the tests by name.
func Slow(t testing.TB) {
	t.Helper()
	checkSize(t)
	if !SecondTier() && !selectedByName() {
		t.Skip("this test is in the second tier; set TEST_SIZE=slow, or select it with -run")
	}
}

// FullOnly skips a test unless TEST_SIZE=full is set. It is meant for tests that are too expensive for every change.
func FullOnly(t testing.TB) {
	t.Helper()
	checkSize(t)
	if !Full() {
		t.Skip("this test is part of the full check; set TEST_SIZE=full")
	}
}

// checkSize fails the test if TEST_SIZE is misspelled, which would otherwise skip it.
func checkSize(t testing.TB) {
	t.Helper()
	if size := os.Getenv(sizeVariable); size != "" && !SecondTier() {
		t.Fatalf("%s=%q is not a size; use slow or full", sizeVariable, size)
	}
}

func selectedByName() bool {
	return flag.Lookup("test.run").Value.String() != "" || flag.Lookup("test.bench").Value.String() != ""
}

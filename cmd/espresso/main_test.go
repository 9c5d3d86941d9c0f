package main

import (
	"os"
	"runtime/debug"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// asEspresso is the environment variable that makes the test binary behave as espresso, so that a devnet with
// --processes can run it.
const asEspresso = "ESPRESSO_TEST_BINARY_IS_ESPRESSO"

func TestMain(m *testing.M) {
	if os.Getenv(asEspresso) == "1" {
		main()
		return
	}
	if err := os.Setenv(asEspresso, "1"); err != nil { // inherited by child processes
		panic(err)
	}
	// Go-ethereum allocates much and retains little, so rarer garbage collections save CPU time.
	if os.Getenv("GOGC") == "" && !testsize.Raced {
		debug.SetGCPercent(400)
		if err := os.Setenv("GOGC", "400"); err != nil {
			panic(err)
		}
	}
	// Most devnets spend their time waiting for Ethereum. Tests with a load do not run in parallel, because overloaded
	// operators reject transactions.
	testsize.AtOnce(3)
	os.Exit(m.Run())
}

package beaconchain_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

func gloasState(t *testing.T) (beaconchain.Header, *beaconchain.State) {
	t.Helper()
	s, err := beaconchain.ParseState("gloas", fixtureOf(t, "gloas"))
	if err != nil {
		t.Fatal(err)
	}
	return beaconchain.Header{Slot: s.Slot(), State: s.Root()}, s
}

func TestGloasStateMatchesLodestar(t *testing.T) {
	var want struct {
		Root   string
		Proofs []struct {
			Slot                   uint64
			Proposers, Credentials string
		}
	}
	raw, err := os.ReadFile("testdata/gloas.json")
	if err == nil {
		err = json.Unmarshal(raw, &want)
	}
	if err != nil || len(want.Proofs) == 0 {
		t.Fatalf("%d proofs: %v", len(want.Proofs), err)
	}
	text := func(leaf beaconchain.Root, branch ...beaconchain.Root) string {
		out := fmt.Sprintf("0x%x", leaf)
		for _, node := range branch {
			out += fmt.Sprintf("%x", node)
		}
		return out
	}
	h, s := gloasState(t)
	if text(s.Root()) != want.Root {
		t.Fatalf("root %x, want %s", s.Root(), want.Root)
	}
	for _, proof := range want.Proofs {
		got, err := s.ProveProposer(h, proof.Slot)
		if err != nil || !got.Progressive || text(got.Proposers, got.ProposersPath...) != proof.Proposers ||
			text(got.Credentials, got.CredentialsPath...) != proof.Credentials {
			t.Errorf("the proof for slot %d differs: %v", proof.Slot, err)
		}
	}
}

func TestGloasStateProvidesNoPodProofs(t *testing.T) {
	h, s := gloasState(t)
	_, validators := s.ProveValidators(h, 0)
	_, _, balances := s.ProveBalances(h, 0)
	for _, err := range []error{validators, balances, beaconchain.CheckFork("Gloas")} {
		if err == nil || !strings.Contains(err.Error(), "published no EigenPod") {
			t.Errorf("got %v", err)
		}
	}
}

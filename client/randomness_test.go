package client_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

const beaconSteps = 777

// beacons returns a chain with epochs of 20 blocks, in which the randomness beacon starts a computation at heights 15,
// 35, 55 and 75 (the epoch roots). The first output is so late that it falls into the range of blocks for the second.
// The third output is missing.
func beacons(t *testing.T) *apitest.Chain {
	return chainWithOutputs(t, 5, map[types.Height]types.Height{37: 16, 39: 36, 90: 76}, 99)
}

// chainWithOutputs returns a chain with epochs of 20 blocks. carried maps the height of each output to that of its
// input.
func chainWithOutputs(t *testing.T, protocol types.Protocol, carried map[types.Height]types.Height,
	blocks int) *apitest.Chain {
	t.Helper()
	c := apitest.NewChain(t, 3, 5, 5, 5, 5)
	c.Epochs.EpochBlocks, c.Epochs.BeaconSteps = 20, beaconSteps
	c.Amend = func(b *types.Block) {
		if b.Height == c.Epochs.Root(b.Slot.Epoch)+1 {
			b.Header.BeaconInput = beacon.Input(&b.Cert)
		}
		if protocol >= types.ProtocolSchedule && b.Height == c.Epochs.First(b.Slot.Epoch) {
			b.SetHubNote(types.HubNote{Schedule: types.Hash{1}})
		}
		if child, carries := carried[b.Height]; carries {
			out := evaluated(t, c.Blocks[child].Header.BeaconInput)
			b.Header.BeaconOutput, b.Header.BeaconProof = out.Result.OutputHash(), out.Result.ProofHash()
			b.Beacon = out.Encode()
		}
	}
	for range blocks {
		c.Append()
	}
	return c
}

func evaluated(t *testing.T, input types.Hash) beacon.Output {
	t.Helper()
	e, err := beacon.New(input, beaconSteps)
	if err != nil {
		t.Fatal(err)
	}
	for !e.Finished() {
		e = e.Advance(beaconSteps)
	}
	result, err := e.Result()
	if err != nil {
		t.Fatal(err)
	}
	return beacon.Output{Input: input, Result: result}
}

// fromTableFile returns a verifier that knows only what a stake table file contains. That excludes the number of steps
// of the randomness beacon's verifiable delay function.
func fromTableFile(c *apitest.Chain) *client.Verifier {
	return client.Trust(c.Domain, types.Params{EpochBlocks: c.Epochs.EpochBlocks}, c.Table(0))
}

func TestRandomnessIsTheFirstBeaconUnknownAtAHeight(t *testing.T) {
	c := beacons(t)
	nodes, v := dial(t, serve(t, node(c)).URL), fromTableFile(c)
	for after, want := range map[types.Height]client.Randomness{
		0:  {Epoch: 2, After: 15, Height: 37},
		15: {Epoch: 2, After: 15, Height: 37},
		16: {Epoch: 3, After: 35, Height: 39},
		60: {Epoch: 5, After: 75, Height: 90},
	} {
		want.Value = beacon.Seed(want.Epoch, c.Blocks[want.Height].Header.BeaconOutput)
		if got, err := nodes.Randomness(t.Context(), v, after); err != nil || *got != want {
			t.Errorf("after %d: %+v, %v; want %+v", after, got, err, want)
		}
	}
	for _, after := range []types.Height{36, 76, 1000, math.MaxUint64 - 20, math.MaxUint64} {
		if got, err := nodes.Randomness(t.Context(), v, after); !errors.Is(err, client.ErrNoBeacon) {
			t.Errorf("after %d: %+v, %v", after, got, err)
		}
	}
	if _, err := nodes.Randomness(t.Context(), verifier(c), 0); !errors.Is(err, client.ErrTable) {
		t.Errorf("with one epoch's table: %v", err)
	}
}

func TestRandomnessRejectsForgedOutputs(t *testing.T) {
	c := beacons(t)
	honest, input := serve(t, node(c)).URL, c.Blocks[36].Header.BeaconInput
	carrying := func(output []byte) func(string, []byte) []byte {
		return func(path string, body []byte) []byte {
			if !strings.HasSuffix(path, "/leaf/37") {
				return body
			}
			forged := *c.Blocks[37]
			forged.Beacon = output
			out, _ := json.Marshal(map[string]any{"bytes": schema.Hex(types.EncodeBlock(&forged))})
			return out
		}
	}
	for name, lie := range map[string]func(string, []byte) []byte{
		"the earlier output under this input": carrying(append(input[:], c.Blocks[37].Beacon[len(input):]...)),
		"this output in the earlier block":    carrying(c.Blocks[39].Beacon),
		"another delay": func(_ string, body []byte) []byte {
			return bytes.ReplaceAll(body, []byte(`"beacon_steps":777`), []byte(`"beacon_steps":1`))
		},
	} {
		liar := tamperingServer(t, honest, lie).URL
		if got, err := dial(t, liar).Randomness(t.Context(), fromTableFile(c), 16); !errors.Is(err, client.ErrProof) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
		got, err := dial(t, liar, honest).Randomness(t.Context(), fromTableFile(c), 16)
		if err != nil || got.Height != 39 {
			t.Errorf("%s, with an honest node beside: %+v, %v", name, got, err)
		}
	}
}

// Under protocol 6, the first input stays open until epoch 3, so the inputs at heights 36 and 56 do not count.
func TestRandomnessFollowsAnInputThatStaysOpen(t *testing.T) {
	c := chainWithOutputs(t, 6, map[types.Height]types.Height{65: 16, 110: 76, 125: 116}, 150)
	honest, v := serve(t, node(c)).URL, fromTableFile(c)
	for after, want := range map[types.Height]client.Randomness{
		15: {Epoch: 2, After: 15, Height: 65},
		16: {Epoch: 5, After: 75, Height: 110},
		70: {Epoch: 5, After: 75, Height: 110},
		76: {Epoch: 7, After: 115, Height: 125},
	} {
		want.Value = beacon.Seed(want.Epoch, c.Blocks[want.Height].Header.BeaconOutput)
		if got, err := dial(t, honest).Randomness(t.Context(), v, after); err != nil || *got != want {
			t.Errorf("after %d: %+v, %v; want %+v", after, got, err, want)
		}
	}
	var pages atomic.Int64
	hidden := c.Blocks[110].Header.BeaconOutput.String()
	liar := dial(t, tamperingServer(t, honest, func(path string, body []byte) []byte {
		if !strings.Contains(path, "/availability/header/") {
			return body
		}
		pages.Add(1)
		return bytes.ReplaceAll(body, []byte(hidden), []byte(types.Hash{}.String()))
	}).URL)
	for _, after := range []types.Height{130, 16, 70, 130} {
		pages.Store(0)
		if got, err := liar.Randomness(t.Context(), v, after); !errors.Is(err, client.ErrNoBeacon) {
			t.Errorf("after %d, with a hidden output: %+v, %v", after, got, err)
		}
	}
	if pages.Load() > 0 {
		t.Error("a repeated search read the same headers again")
	}
}

func TestRandomnessOnlySearchesBeyondTheNextEpochUnderProtocol6(t *testing.T) {
	for protocol, want := range map[types.Protocol]string{5: "has passed the input", 6: "it is due"} {
		c := chainWithOutputs(t, protocol, nil, 60)
		smallPages := tamperingServer(t, serve(t, node(c)).URL, func(path string, body []byte) []byte {
			if strings.HasSuffix(path, "/limits") {
				body, _ = json.Marshal(schema.Limits{Headers: 10})
			}
			return body
		})
		_, err := dial(t, smallPages.URL).Randomness(t.Context(), fromTableFile(c), 0)
		if !errors.Is(err, client.ErrNoBeacon) || !strings.Contains(err.Error(), want) {
			t.Errorf("protocol %d: got %v, want %q", protocol, err, want)
		}
	}
}

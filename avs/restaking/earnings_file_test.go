package restaking_test

import (
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/text/encoding/unicode"

	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/internal/testutil/sidecartest"
)

const entry = `{"earner": "0x00000000000000000000000000000000000000aa",
"token": "0x00000000000000000000000000000000000000bb", "amount": "5000000000000000000000"}`

func TestReadDistributionAcceptsAllFormats(t *testing.T) {
	want := sidecartest.Earnings{}
	want.Add(common.Address{19: 0xaa}, common.Address{19: 0xbb}, new(big.Int).Mul(big.NewInt(5000), big.NewInt(1e18)))
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(entry)
	for _, file := range []string{`{"rewards": [` + entry + `], "nextPage": null}`, "[" + entry + "]", "\ufeff" + entry,
		utf16, strings.Replace(entry, "amount", "cumulative_amount", 1)} {
		if d, err := restaking.ReadDistribution(strings.NewReader(file)); err != nil || d.Root() != want.Root() {
			t.Errorf("%q: %v", file, err)
		}
	}
}

func TestReadDistributionNamesTheLineOfAnError(t *testing.T) {
	for file, want := range map[string]string{
		strings.Replace(entry, `"5000000000000000000000"`, "5e+21", 1): "line 2: amount: expected a whole number",
		strings.Replace(entry, "bb", "", 1):                            "line 2: token: expected 0x followed by 40",
		entry + "\n" + strings.Replace(entry, `"5`, `"6`, 1):           "line 3: earner 0x",
		`{"rewards": [` + entry + ",\n7]}":                             "line 3: rewards[1]: expected an object",
		`{"code": 13}`:                                                 "line 1: an entry needs the keys",
	} {
		if _, err := restaking.ReadDistribution(strings.NewReader(file)); err == nil ||
			!strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
}

func TestProofFromSidecarRejectsBadResponsesAndHidesTheURL(t *testing.T) {
	w := newWorld(t)
	earned := func(amount int64) sidecartest.Earnings {
		e := sidecartest.Earnings{}
		e.Add(w.l1.Account(1).Address, w.d.Token, big.NewInt(amount))
		return e
	}
	coordinator, err := RewardsCoordinator.NewRewardsCoordinator(w.d.RewardsCoordinator, w.l1.Client())
	w.must(err)
	w.sent(coordinator.SubmitRoot(w.owner, earned(5).Root(), 1_700_000_000))
	inflated, behind := sidecartest.Start(t), sidecartest.Start(t)
	inflated.Publish(earned(6), nil)
	other := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/drop") {
			panic(http.ErrAbortHandler)
		}
		rw.Write([]byte("{}"))
	}))
	defer other.Close()
	for _, c := range []struct {
		url, want string
		temporary bool
	}{
		{inflated.URL + "/rewards/v1/?key=secret", "RewardsCoordinator rejects the proof", false},
		{behind.URL + "?key=secret", "no distribution root found", true},
		{behind.URL + "/secret", "HTTP 404", false},
		{other.URL + "/secret", `"rewards" is missing`, false},
		{other.URL + "/drop/secret", "the sidecar is unavailable", true},
	} {
		sidecar, err := restaking.NewSidecar(c.url)
		w.must(err)
		_, err = w.at(nil).ProofFromSidecar(sidecar)
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "secret") ||
			errors.Is(err, restaking.ErrSidecarUnavailable) != c.temporary {
			t.Errorf("%s: got %v, want %q", c.url, err, c.want)
		}
	}
}

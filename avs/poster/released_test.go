package poster

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// This release must read the journal of every earlier release. It must also write the same bytes, so that a downgrade
// remains possible.
func TestJournalOfEveryReleaseIsReadable(t *testing.T) {
	for _, r := range released.All {
		for _, who := range []string{"aggregator", "slasher"} {
			path := filepath.Join(r.Unpack(t, who+"/data"), "posts.json")
			j, err := loadJournal(file(path))
			if err != nil {
				t.Fatal(err)
			}
			if j.Account == (common.Address{}) || j.ChainID == 0 || len(j.Outcomes) == 0 || len(j.Settled) == 0 {
				t.Errorf("%s: the %s's journal has too little: %+v", r.Release, who, j)
			}
			before, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if after, err := encodeJournal(j); err != nil || !bytes.Equal(before, after) {
				t.Errorf("%s: the %s's journal is written otherwise: %v", r.Release, who, err)
			}
		}
	}
}

func TestOpenRejectsNewerJournalWithoutChangingIt(t *testing.T) {
	good, err := encodeJournal(sample())
	if err != nil {
		t.Fatal(err)
	}
	body := []byte(`{"chain_id":1,"blobs":[]}`)
	for name, later := range map[string][]byte{
		"version": bytes.Replace(good, []byte(journalHeader), []byte(journalName+"12 "), 1),
		"field":   append([]byte(journalHeader+checksum(body)+"\n"), body...),
	} {
		path := filepath.Join(t.TempDir(), "posts.json")
		if err := os.WriteFile(path, later, 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := loadJournal(file(path))
		if !errors.Is(err, ErrJournal) || !errors.Is(err, errNewer) || !strings.Contains(err.Error(),
			"never delete it") {
			t.Errorf("%s: %v", name, err)
		}
		if after, err := os.ReadFile(path); err != nil || !bytes.Equal(after, later) {
			t.Errorf("%s: the file was touched: %v", name, err)
		}
	}
}

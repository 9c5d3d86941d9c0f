package api_test

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/internal/app/marketplace/marketview"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/espressoapi"
)

// Every served route must be documented, and every documented route must be served.
func TestOpenAPIHasEveryRoute(t *testing.T) {
	doc, err := os.ReadFile("../../docs/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	documented, err := api.DocumentedRoutes(doc)
	if err != nil {
		t.Fatal(err)
	}
	served := api.ServedRoutes()
	for _, r := range append(espressoapi.Routes(nil, api.DefaultLimits()), marketview.Routes(marketview.Config{})...) {
		served[r.Method+" "+r.Path] = true
	}
	for r := range served {
		if !documented[r] {
			t.Errorf("%s is served and not in docs/openapi.yaml", r)
		}
	}
	for r := range documented {
		if !served[r] {
			t.Errorf("%s is in docs/openapi.yaml and not served", r)
		}
	}
	if len(served) < 30 {
		t.Fatalf("only %d routes", len(served))
	}
}

// The documented schemas and error reasons must match the Go types and constants.
func TestOpenAPIHasEveryField(t *testing.T) {
	doc, err := os.ReadFile("../../docs/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	documented, reasons, err := api.DocumentedFields(doc)
	if err != nil {
		t.Fatal(err)
	}
	want := schema.Reasons()
	for _, r := range mempool.Reasons() {
		want = append(want, string(r))
	}
	slices.Sort(want)
	slices.Sort(reasons)
	if !slices.Equal(want, reasons) {
		t.Errorf("reasons\n got %v\nwant %v", reasons, want)
	}
	for _, v := range []any{schema.Error{}, schema.Header{}, schema.Fields{}, schema.L1Ref{}, schema.FeeInfo{},
		schema.Slot{}, schema.Rank{}, schema.Finality{},
		schema.Checkpoint{}, schema.Certificate{}, schema.Ancestry{}, schema.NamespaceProof{}, schema.Soundness{},
		schema.StakeTable{}, schema.Member{}, schema.Transaction{},
		schema.Block{}, schema.Payload{}, schema.Namespace{}, schema.PayloadData{}, schema.Leaf{},
		schema.BlockParts{}, schema.OrderedBlob{},
		schema.NamespaceData{}, schema.StreamedNamespace{},
		schema.TransactionData{}, schema.Limits{}, schema.Evidence{}, schema.Resumption{}, schema.Endorsement{},
		schema.Status{}, schema.Archive{}, schema.FullCertificates{},
		schema.Live{}, schema.BlockSummary{}, schema.Second{}, schema.Totals{}, schema.OperatorTotals{},
		schema.NamespaceTotals{}, schema.L1Checkpoint{}, schema.BlockContents{}, schema.NamespacePart{},
		schema.NamespaceActivity{}, schema.TransactionSummary{}, schema.TransactionState{}, schema.EvidenceSummary{},
		schema.Ejection{}, schema.Slash{}, schema.FoundHeaders{}, schema.FoundTransactions{},
		schema.NamespaceName{}, schema.TransactionPage{}, schema.ListedTransaction{}, schema.RollupBatch{},
		schema.RollupTransaction{}, schema.RollupSearch{}, schema.HistoryInterval{},
		schema.ReservationOffer{}, schema.Reservation{}, schema.ReservationTerm{}, schema.ReservationPurchase{},
		schema.Voucher{}, schema.Account{}, schema.Delay{}, schema.TableChange{}, schema.Reward{},
		marketview.Market{}, marketview.MarketGroup{}, marketview.MarketLot{}, marketview.MarketRound{},
		marketview.MarketRight{}, marketview.MarketBid{}, marketview.MarketDispute{},
		schema.Fault{}, schema.Health{}, schema.Checks{}, schema.CheckReason{}, schema.EigenNode{},
		schema.EigenService{}, schema.Dealing{}, schema.Decryption{}} {
		typ := reflect.TypeOf(v)
		fields := fieldsOf(typ)
		if !reflect.DeepEqual(fields, documented[typ.Name()]) {
			t.Errorf("%s\n has %v\n docs %v", typ.Name(), fields, documented[typ.Name()])
		}
	}
}

// Validators ignore the keyword of OpenAPI 3.0, and then reject the null that it was meant to allow.
func TestOpenAPIDoesNotUseNullable(t *testing.T) {
	doc, err := os.ReadFile("../../docs/openapi.yaml")
	if err != nil || strings.Contains(string(doc), "nullable:") {
		t.Errorf("OpenAPI 3.1 has no keyword nullable, so use the type 'null' (%v)", err)
	}
}

func fieldsOf(typ reflect.Type) map[string]bool {
	out := map[string]bool{}
	for f := range typ.Fields() {
		if f.Anonymous {
			for name := range fieldsOf(f.Type) {
				out[name] = true
			}
			continue
		}
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		out[name] = true
	}
	return out
}

package espressoapi

import (
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// The schemas in docs/openapi.yaml must have the same fields as the Go types.
func TestOpenAPIHasEveryField(t *testing.T) {
	raw, err := os.ReadFile("../../docs/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Components struct {
			Schemas map[string]struct {
				Properties map[string]any `yaml:"properties"`
			} `yaml:"schemas"`
		} `yaml:"components"`
	}
	if err := yaml.Unmarshal(raw, &doc); err != nil {
		t.Fatal(err)
	}
	for name, v := range map[string]any{
		"V1Header": header{}, "V1Fields": fields{}, "V1NsTable": nsTable{}, "V1Window": window{},
		"V1Summaries": summaries{}, "V1Summary": summary{}, "V1Refused": errorResponse{},
		"V1SyncStatus": syncStatus{}, "V1Resource": resource{}, "V1Peer": peer{}, "V1EpochTable": epochTable{},
		"V1Payload": payloadData{}, "V1PayloadData": payloadResponse{}, "V1Block": blockResponse{},
		"V1VidCommon": commonResponse{}, "V1Proof": proof{}, "V1Namespace": namespaceData{},
		"V1Transaction": transaction{}, "V1ExplorerTransaction": explorerResponse{},
		"V1LeafData": leafResponse{}, "V1Leaf": leaf{}, "V1Certificate": cert{},
		"V1PlainTransaction": plainTransaction{},
		"V1BlockDetail":      detailResponse{}, "V1Overview": overview{}, "V1Search": searchResponse{},
		"V1TransactionSummaries": transactionSummaries{}, "V1TransactionSummary": transactionSummary{},
	} {
		var has []string
		for f := range reflect.TypeOf(v).Fields() {
			has = append(has, strings.Split(f.Tag.Get("json"), ",")[0])
		}
		slices.Sort(has)
		if said := slices.Sorted(maps.Keys(doc.Components.Schemas[name].Properties)); !slices.Equal(has, said) {
			t.Errorf("%s\n has %v\n docs %v", name, has, said)
		}
	}
}

// window is the shape of the response that server.window streams.
type window struct {
	Window []header `json:"window"`
	Prev   *header  `json:"prev"`
	Next   *header  `json:"next"`
}

package deploy_test

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/deploy"
)

func TestCheckMetadataRequiresFiveFieldsOverHTTPS(t *testing.T) {
	template, err := os.ReadFile("../../config-files/metadata/metadata.json")
	if err != nil {
		t.Fatal(err)
	}
	complete := strings.ReplaceAll(string(template), `""`, `"https://localhost/x"`)
	pages := map[string]string{
		"/complete": complete,
		"/template": string(template),
		"/html":     "<html></html>",
		"/relative": strings.Replace(complete, `"logo": "https://localhost/x"`, `"logo": "logo.png"`, 1),
		"/huge":     strings.Repeat(" ", 1<<20) + complete,
	}
	plain := httptest.NewServer(http.NotFoundHandler())
	defer plain.Close()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if page, ok := pages[r.URL.Path]; ok {
			io.WriteString(w, page)
		} else if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/complete", http.StatusFound)
		} else {
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	const sepolia = 11155111
	transport := server.Client().Transport
	for uri, want := range map[string]string{
		"":                        "not an HTTPS URL",
		deploy.DefaultMetadataURI: "not an HTTPS URL",
		plain.URL:                 "not an HTTPS URL",
		server.URL + "/template":  `"twitter" is missing`,
		server.URL + "/html":      "not a JSON object",
		server.URL + "/relative":  `"logo": it is not an HTTPS URL`,
		server.URL + "/huge":      "larger than",
		server.URL + "/moved":     "the server redirects",
		server.URL + "/gone":      "status 404",
		strings.Replace(server.URL, "//", "//me:hunter2@", 1): "password",
	} {
		err := deploy.CheckMetadata(t.Context(), transport, sepolia, uri)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: got %v, want %q", uri, err, want)
		}
	}
	if err := deploy.CheckMetadata(t.Context(), transport, sepolia, server.URL+"/complete"); err != nil {
		t.Errorf("the completed template: %v", err)
	}
	if err := deploy.CheckMetadata(t.Context(), transport, 31337, ""); err != nil {
		t.Errorf("a local chain: %v", err)
	}
}

// EigenLayer's app shows restakers the name and the slashing conditions of each operator set.
func TestMetadataTemplateDescribesBothOperatorSets(t *testing.T) {
	template, err := os.ReadFile("../../config-files/metadata/metadata.json")
	var metadata struct {
		OperatorSets []struct {
			ID, Name           string
			SlashingConditions []string
		}
	}
	if err = errors.Join(err, json.Unmarshal(template, &metadata)); err != nil || len(metadata.OperatorSets) != 2 {
		t.Fatalf("the template has %d operator sets: %v", len(metadata.OperatorSets), err)
	}
	for id, set := range metadata.OperatorSets {
		if set.ID != strconv.Itoa(id) || set.Name == "" || len(set.SlashingConditions) == 0 {
			t.Errorf("operator set %d is %+v", id, set)
		}
	}
}

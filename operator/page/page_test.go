package page_test

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/operator/page"
)

// limit is the largest size of the uncompressed page, which keeps it quick to load on a slow connection.
const limit = 90_000

func get(t *testing.T, header ...string) *http.Response {
	t.Helper()
	p, err := page.Load()
	if err != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	p.ServeHTTP(w, r)
	return w.Result()
}

func read(t *testing.T, r io.Reader) []byte {
	t.Helper()
	b, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// A browser compares the hash of an inline script or style with the Content-Security-Policy. If a single byte differs,
// the page stays blank.
func TestPolicyAllowsOnlyTheInlineScriptAndStyle(t *testing.T) {
	response := get(t)
	html := read(t, response.Body)
	policy := map[string]string{}
	for _, directive := range strings.Split(response.Header.Get("Content-Security-Policy"), "; ") {
		name, value, _ := strings.Cut(directive, " ")
		policy[name] = value
	}
	for directive, inline := range map[string]string{
		"script-src": `(?s)<script type="module">(.*?)</script>`, "style-src": `(?s)<style>(.*?)</style>`,
	} {
		found := regexp.MustCompile(inline).FindAllSubmatch(html, -1)
		if len(found) != 1 || len(found[0][1]) < 1000 {
			t.Fatalf("%d parts for %s", len(found), directive)
		}
		sum := sha256.Sum256(found[0][1])
		if want := "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"; policy[directive] != want {
			t.Errorf("%s is %s, the served part has %s", directive, policy[directive], want)
		}
	}
	for directive, want := range map[string]string{
		"default-src": "'none'", "connect-src": "'self'", "img-src": "data:", "base-uri": "'none'",
		"form-action":     "'none'",
		"frame-ancestors": "'none'", "require-trusted-types-for": "'script'", "trusted-types": "'none'",
	} {
		if policy[directive] != want {
			t.Errorf("%s is %q, want %q", directive, policy[directive], want)
		}
	}
}

func TestPageHasNoExternalURLs(t *testing.T) {
	html := string(read(t, get(t).Body))
	for _, address := range regexp.MustCompile(`(?i)(https?:)?//[a-z0-9][^"'\s]*`).FindAllString(html, -1) {
		if address != "http://www.w3.org/2000/svg" { // an XML namespace, which is never fetched
			t.Errorf("the page names %s", address)
		}
	}
	// Paths must be relative, so that a proxy can serve the page under any prefix.
	if found := regexp.MustCompile(`["'\x60(]/(v0|eigen|healthcheck)\b`).FindString(html); found != "" {
		t.Errorf("an absolute path: %s", found)
	}
}

// The page must not use any API that parses text as markup. If its Content-Security-Policy had a gap, a displayed
// transaction could otherwise run a script.
func TestPageNeverParsesTextAsMarkup(t *testing.T) {
	html := string(read(t, get(t).Body))
	for _, pattern := range []string{
		`innerHTML\s*=[^=]`, `outerHTML\s*=[^=]`, `insertAdjacentHTML`, `document\.write`, `\beval\(`, `new Function`,
		`DOMParser`, `createContextualFragment`, `srcdoc`, `setHTMLUnsafe`, `javascript:`, ` on[a-z]+="`,
	} {
		if found := regexp.MustCompile(pattern).FindString(html); found != "" {
			t.Errorf("the page has %q", found)
		}
	}
}

func TestPageIsSmallCompressedAndCacheable(t *testing.T) {
	plain := read(t, get(t).Body)
	if len(plain) >= limit {
		t.Errorf("the page has %d bytes, limit %d", len(plain), limit)
	}
	zipped := get(t, "Accept-Encoding", "br, gzip")
	if zipped.Header.Get("Content-Encoding") != "gzip" {
		t.Fatal("the response is not compressed")
	}
	r, err := gzip.NewReader(zipped.Body)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(read(t, r), plain) {
		t.Error("the compressed page differs from the uncompressed one")
	}
	again := get(t, "If-None-Match", zipped.Header.Get("ETag"))
	if again.StatusCode != http.StatusNotModified || len(read(t, again.Body)) > 0 {
		t.Errorf("a request with the current ETag got status %d", again.StatusCode)
	}
}

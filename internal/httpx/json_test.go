package httpx_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx"
)

func TestWriteSendsCompleteJSONOrStatus500(t *testing.T) {
	good := httptest.NewRecorder()
	err := httpx.WriteJSON(good, http.StatusCreated, map[string]int{"height": 7})
	if err != nil || good.Code != http.StatusCreated || good.Body.String() != "{\"height\":7}\n" ||
		good.Header().Get("Content-Type") != "application/json" {
		t.Errorf("%d %q, %v", good.Code, good.Body, err)
	}
	bad := httptest.NewRecorder()
	if err := httpx.WriteJSON(bad, http.StatusOK, func() {}); err == nil || bad.Code != http.StatusInternalServerError {
		t.Errorf("what is no JSON was answered with %d, %v", bad.Code, err)
	}
}

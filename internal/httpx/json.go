package httpx

import (
	"encoding/json"
	"fmt"
	"net/http"
)

// WriteJSON sends v as JSON, followed by a newline. It encodes v before it sends the status. If encoding fails, it
// sends status 500 instead and returns the error.
func WriteJSON(w http.ResponseWriter, status int, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		http.Error(w, "internal error", http.StatusInternalServerError)
		return fmt.Errorf("encode the response: %w", err)
	}
	WriteEncoded(w, status, append(b, '\n'))
	return nil
}

// WriteEncoded sends JSON that is already encoded, such as a response that is cached for many clients.
func WriteEncoded(w http.ResponseWriter, status int, b []byte) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(b) // The client may have disconnected.
}

package deploy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	maxMetadataBytes = 64 << 10
	metadataTimeout  = 30 * time.Second
)

// isLocalChain reports whether a chain id is one that development nodes use: 1337 (geth) or 31337 (anvil, the devnet).
func isLocalChain(chainID uint64) bool { return chainID == 1337 || chainID == 31337 }

// CheckMetadata checks that EigenLayer's marketplace can use the AVS's metadata URI. It must be an HTTPS URL that
// serves, without a redirect, a JSON object with the fields name, website, description, logo and twitter. A later
// change of the URI has to wait for the timelock. On a local chain (id 1337 or 31337), any URI is accepted.
func CheckMetadata(ctx context.Context, transport http.RoundTripper, chainID uint64, uri string) error {
	if isLocalChain(chainID) {
		return nil
	}
	if err := checkMetadata(ctx, transport, uri); err != nil {
		return fmt.Errorf("metadata_uri: %w\nChain %d is public, so metadata_uri must be an HTTPS URL that serves the "+
			"AVS's metadata. Fill in config-files/metadata/metadata.json and publish it", err, chainID)
	}
	return nil
}

func checkMetadata(ctx context.Context, transport http.RoundTripper, uri string) error {
	if err := checkHTTPS(uri); err != nil {
		return err
	}
	raw, err := fetchMetadata(ctx, transport, uri)
	if err != nil {
		return err
	}
	var fields map[string]any
	if err := json.Unmarshal(raw, &fields); err != nil {
		return fmt.Errorf("the response is not a JSON object: %w", err)
	}
	var problems []error
	for _, name := range []string{"name", "website", "description", "logo", "twitter"} {
		value, _ := fields[name].(string)
		if strings.TrimSpace(value) == "" {
			problems = append(problems, fmt.Errorf("the field %q is missing or empty", name))
		} else if err := checkHTTPS(value); err != nil && name != "name" && name != "description" {
			problems = append(problems, fmt.Errorf("the field %q: %w", name, err))
		}
	}
	return errors.Join(problems...)
}

// checkHTTPS does not quote the URL in its errors, because a mistaken one may contain a password.
func checkHTTPS(text string) error {
	u, err := httpx.Parse(text, "https")
	switch {
	case err != nil || text != strings.TrimSpace(text) || u.Hostname() == "":
		return errors.New("it is not an HTTPS URL")
	case u.User != nil:
		return errors.New("it contains a user name or password, which would become public")
	}
	return nil
}

func fetchMetadata(ctx context.Context, transport http.RoundTripper, uri string) ([]byte, error) {
	client := httpx.NewClient(httpx.ClientOptions{Transport: transport, Timeout: metadataTimeout,
		CheckRedirect: httpx.NoRedirects})
	response, err := httpx.Fetch(ctx, client, httpx.Request{URL: uri}, maxMetadataBytes)
	switch {
	case errors.Is(err, httpx.ErrTooLarge):
		return nil, fmt.Errorf("the response is larger than %d bytes", maxMetadataBytes)
	case err != nil:
		return nil, fmt.Errorf("download the metadata: %w", httpx.Cause(err))
	case response.StatusCode >= http.StatusMultipleChoices && response.StatusCode < http.StatusBadRequest:
		return nil, errors.New("the server redirects, which EigenLayer does not allow: use the final URL")
	case response.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("the server returned HTTP status %d", response.StatusCode)
	}
	return response.Body, nil
}

package signer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
)

// ErrUnavailable means that a signing service did not respond properly. A later attempt may succeed.
var ErrUnavailable = errors.New("the signing service is unavailable")

// CheckRemote returns an error if the signer at url does not respond, or has not loaded the account's key. A signer
// that responds but does not implement eth_accounts passes.
func CheckRemote(ctx context.Context, url string, account common.Address) error {
	const methodNotFound = -32601
	var accounts []common.Address
	client, err := ethdial.RPC(ctx, url, remoteTimeout)
	if err == nil {
		defer client.Close()
		err = client.CallContext(ctx, &accounts, "eth_accounts")
	}
	var rejected rpc.Error
	switch {
	case errors.As(err, &rejected) && rejected.ErrorCode() == methodNotFound:
		return nil
	case err != nil:
		return fmt.Errorf("%w: %s: %w", ErrUnavailable, httpx.Redact(url), httpx.ScrubError(err, url))
	case !slices.Contains(accounts, account):
		return fmt.Errorf("%s has not loaded the key of %s", httpx.Redact(url), account)
	}
	return nil
}

// markKMSOutage adds ErrUnavailable to the error of a request to AWS, unless AWS has rejected the key or the caller.
func markKMSOutage(err error) error {
	var response interface{ HTTPStatusCode() int }
	rejected := []int{http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden}
	if errors.Is(err, context.DeadlineExceeded) || errors.As(err, new(*retry.MaxAttemptsError)) ||
		errors.As(err, &response) && !slices.Contains(rejected, response.HTTPStatusCode()) {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return err
}

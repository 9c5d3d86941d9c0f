package rollup

import (
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/core/market"
)

// sendInParts sends a list in order, and halves each part that is too large. The limit depends on the network, and a
// backlog that exceeds it would otherwise never be accepted. It stops at the first error that halving cannot fix.
func sendInParts[T any](list []T, tooLarge func(error) bool, send func([]T) error) error {
	err := send(list)
	if !tooLarge(err) || len(list) < 2 {
		return err
	}
	if err := sendInParts(list[:len(list)/2], tooLarge, send); err != nil {
		return err
	}
	return sendInParts(list[len(list)/2:], tooLarge, send)
}

func exceedsSizeLimit(err error) bool {
	rejection, ok := errors.AsType[*client.Error](err)
	return ok && rejection.Status == http.StatusRequestEntityTooLarge
}

// mayExceedBundleLimit reports whether a smaller bundle could succeed. A builder of release 0.4.0 or earlier uses
// status 400 for every invalid bundle.
func mayExceedBundleLimit(err error) bool {
	if rejection, ok := errors.AsType[*bundles.Error](err); ok {
		return rejection.Status == http.StatusBadRequest || rejection.Status == http.StatusRequestEntityTooLarge
	}
	return errors.Is(err, market.ErrBundle)
}

package rollup

import (
	"context"
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/client"
)

// submitHalves submits a batch that was too large in two parts. A network's limit can be below batchBytes, and a
// backlog that exceeds it would otherwise never be accepted.
func (s *submitter) submitHalves(ctx context.Context, list []pendingTx) error {
	if err := s.submit(ctx, list[:len(list)/2]); err != nil {
		return err
	}
	return s.submit(ctx, list[len(list)/2:])
}

func exceedsSizeLimit(err error) bool {
	rejection, ok := errors.AsType[*client.Error](err)
	return ok && rejection.Status == http.StatusRequestEntityTooLarge
}

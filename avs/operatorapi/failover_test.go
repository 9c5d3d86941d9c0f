package operatorapi_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

type tableFunc func(context.Context) (*committee.Committee, error)

func (f tableFunc) Table(ctx context.Context, _ types.Epoch) (*committee.Committee, error) {
	return f(ctx)
}

func TestTablesTryAHungSourceLast(t *testing.T) {
	table, timeouts := apitest.NewChain(t, 1, 5).Table(0), 0
	hung := tableFunc(func(ctx context.Context) (*committee.Committee, error) {
		<-ctx.Done()
		timeouts++
		return nil, ctx.Err()
	})
	good := tableFunc(func(ctx context.Context) (*committee.Committee, error) { return table, ctx.Err() })
	commitment := func(context.Context, types.Epoch) (types.Hash, error) { return table.Commitment(), nil }
	synctest.Test(t, func(t *testing.T) {
		tables := operatorapi.NewTables(nil, commitment, hung, good)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		for _, epoch := range []types.Epoch{2, 3} {
			if _, err := tables.Committee(ctx, epoch); err != nil || timeouts != 1 {
				t.Fatalf("epoch %d after %d timeouts: %v", epoch, timeouts, err)
			}
		}
	})
}

package builders_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
	"github.com/espresso-avs/espresso/operator/builders"
)

func TestBuilderServesSecondClientWhileFirstIsAtItsLimit(t *testing.T) {
	base, _ := newFixture(t).builder(1, builders.Price{}, 0)
	address := strings.TrimPrefix(base, "http://")
	httpxtest.CheckRequestLimit(t, address, httpxtest.SlowPost(builders.PathTransactions), 64)
	httpxtest.CheckConnectionLimit(t, address, "/metrics", 256)
}

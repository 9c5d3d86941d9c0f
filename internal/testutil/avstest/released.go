package avstest

import (
	_ "embed" // For the released contract.
	"strings"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

//go:embed testdata/StrictLightClient-0.5.0.hex
var releasedLightClient string

// WithoutOpenings makes deploy create the strict light client of version 0.5.0, which only accepts steady commits. It
// changes the bindings meanwhile, so the test must not be parallel.
func WithoutOpenings(deploy func()) {
	meta := bindings.StrictLightClientMetaData
	defer func(current string) { meta.Bin = current }(meta.Bin)
	meta.Bin = strings.TrimSpace(releasedLightClient)
	deploy()
}

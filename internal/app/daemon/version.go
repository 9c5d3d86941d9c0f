package daemon

import "github.com/espresso-avs/espresso/internal/build"

// Version is the release, or between releases the commit that was built.
func Version() string { return build.This().Version }

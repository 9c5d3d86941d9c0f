package daemon

import "github.com/espresso-avs/espresso/internal/build"

// Version returns the release version, or the commit for a build between releases.
func Version() string { return build.This().Version }

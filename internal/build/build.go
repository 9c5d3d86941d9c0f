// Package build describes the running binary: its release, its commit and the protocol versions that it supports. The
// command line, the API and the metrics all read the version from here, so that they agree.
package build

import (
	"cmp"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/mod/module"

	"github.com/espresso-avs/espresso/core/types"
)

// LastRelease is the newest release that this source contains. A build without a tag appends its commit to it.
const LastRelease = "v0.5.0"

// packaging/build.sh sets these variables in a release, because a source archive has no commit information.
var release, commit, date string

// Info describes a build.
type Info struct {
	Version   string           `json:"version"`            // A release such as v1.2.0, or otherwise v1.2.0+COMMIT.
	Commit    string           `json:"commit,omitempty"`   // 40 hex digits, or 12 if only those are known.
	Date      string           `json:"date,omitempty"`     // The commit time in RFC 3339 format.
	Modified  bool             `json:"modified,omitempty"` // Whether the source had uncommitted changes.
	Go        string           `json:"go"`
	Platform  string           `json:"platform"`
	Protocols []types.Protocol `json:"protocols"` // The supported versions. See docs/running/upgrading.md.
}

// This returns the Info of the running binary.
var This = sync.OnceValue(func() Info {
	built, ok := debug.ReadBuildInfo()
	if !ok {
		built = new(debug.BuildInfo)
	}
	return describe(built, Info{Version: release, Commit: commit, Date: date})
})

// describe completes out with the information that Go embeds: the commit of a checkout, or the module version after `go
// install …@version`.
func describe(built *debug.BuildInfo, out Info) Info {
	for _, s := range built.Settings {
		switch s.Key {
		case "vcs.revision":
			out.Commit = cmp.Or(out.Commit, s.Value)
		case "vcs.time":
			out.Date = cmp.Or(out.Date, s.Value)
		case "vcs.modified":
			out.Modified = s.Value == "true"
		}
	}
	tag := built.Main.Version
	if module.IsPseudoVersion(tag) {
		revision, _ := module.PseudoVersionRev(tag) // A pseudo-version always has a valid revision and time.
		at, _ := module.PseudoVersionTime(tag)
		out.Commit, out.Date = cmp.Or(out.Commit, revision), cmp.Or(out.Date, at.Format(time.RFC3339))
		tag = ""
	}
	if tag == "(devel)" {
		tag = ""
	}
	out.Version = cmp.Or(out.Version, tag, LastRelease+"+"+cmp.Or(out.Commit[:min(len(out.Commit), 12)], "devel"))
	out.Go, out.Platform = runtime.Version(), runtime.GOOS+"/"+runtime.GOARCH
	for p := types.ProtocolBase; p <= ReleasedProtocol; p++ {
		out.Protocols = append(out.Protocols, p)
	}
	return out
}

// Metric returns the gauge espresso_build_info, whose labels describe the build.
func Metric() prometheus.Collector {
	this := This()
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_build_info",
		Help:        "Always 1. The labels give the version, commit and Go version of the binary.",
		ConstLabels: prometheus.Labels{"version": this.Version, "revision": this.Commit, "goversion": this.Go}},
		func() float64 { return 1 })
}

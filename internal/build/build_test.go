package build

import (
	"runtime/debug"
	"testing"
)

func TestDescribeFindsAVersionForEveryKindOfBuild(t *testing.T) {
	const hash, day = "0123456789abcdef0123456789abcdef01234567", "2026-12-24T10:00:00Z"
	vcs := func(modified string) []debug.BuildSetting {
		return []debug.BuildSetting{{Key: "vcs.revision", Value: hash}, {Key: "vcs.time", Value: day},
			{Key: "vcs.modified", Value: modified}}
	}
	for name, c := range map[string]struct {
		module   string
		settings []debug.BuildSetting
		told     Info
		want     Info
	}{
		"go install of a release": {module: "v1.2.0", want: Info{Version: "v1.2.0"}},
		"go install of a commit": {module: "v1.2.1-0.20261224100000-0123456789ab",
			want: Info{Version: LastRelease + "+" + hash[:12], Commit: hash[:12], Date: day}},
		"go build in a checkout": {module: "v0.0.0-20261224100000-0123456789ab+dirty", settings: vcs("true"),
			want: Info{Version: LastRelease + "+" + hash[:12], Commit: hash, Date: day, Modified: true}},
		"go build of a release": {module: "v1.2.0", settings: vcs("false"),
			want: Info{Version: "v1.2.0", Commit: hash, Date: day}},
		"packaging/build.sh": {module: "(devel)", told: Info{Version: "v1.2.0", Commit: hash, Date: day},
			want: Info{Version: "v1.2.0", Commit: hash, Date: day}},
		"no version control": {module: "(devel)", want: Info{Version: LastRelease + "+devel"}},
	} {
		got := describe(&debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: c.settings}, c.told)
		if got.Version != c.want.Version || got.Commit != c.want.Commit || got.Date != c.want.Date ||
			got.Modified != c.want.Modified || len(got.Protocols) == 0 {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

package doccheck_test

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	link        = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// hasHeading reports whether a page has a heading with the given anchor, as GitHub derives it.
func hasHeading(page, anchor string) bool {
	for _, h := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		if strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

func TestLinksLeadToExistingFilesAndHeadings(t *testing.T) {
	checked := 0
	for _, page := range filesWith(t, ".md") {
		for _, match := range link.FindAllStringSubmatch(codeBlock.ReplaceAllString(read(t, page), ""), -1) {
			if strings.Contains(match[1], ":") {
				continue // links to other sites are not checked
			}
			checked++
			file, anchor, _ := strings.Cut(match[1], "#")
			target := page
			if file != "" {
				target = path.Join(path.Dir(page), file)
			}
			if _, err := fs.Stat(repository, target); err != nil {
				t.Errorf("%s links to %s, which does not exist", page, match[1])
			} else if anchor != "" && !hasHeading(read(t, target), anchor) {
				t.Errorf("%s links to %s, but that page has no such heading", page, match[1])
			}
		}
	}
	if checked == 0 {
		t.Error("found no links")
	}
}

func TestTroubleshootingCoversEveryAlertAndHealthReason(t *testing.T) {
	page := read(t, "docs/running/troubleshooting.md")
	alerts := regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(read(t, "config-files/monitoring/alerts.yml"),
		-1)
	for _, alert := range alerts {
		if !hasHeading(page, strings.ToLower(alert[1])) {
			t.Errorf("docs/running/troubleshooting.md has no heading for the alert %s", alert[1])
		}
	}
	_, section, _ := strings.Cut(read(t, "docs/reference/reasons.md"), "\n## Health")
	section, _, _ = strings.Cut(section, "\n## ")
	reasons := regexp.MustCompile("(?m)^- (`.*?`)").FindAllStringSubmatch(section, -1)
	for _, reason := range reasons {
		if !strings.Contains(page, reason[1]) {
			t.Errorf("docs/running/troubleshooting.md does not explain the health reason %s", reason[1])
		}
	}
	if len(alerts) == 0 || len(reasons) == 0 {
		t.Errorf("found %d alerts and %d health reasons", len(alerts), len(reasons))
	}
}

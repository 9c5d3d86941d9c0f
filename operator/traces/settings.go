package traces

import (
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Settings is the tracing section of an operator's configuration.
type Settings struct {
	Collector string  `yaml:"collector"` // The OTLP/HTTP URL. If it is empty, tracing is off.
	Share     float64 `yaml:"share"`     // The fraction of transactions and views to sample.
}

// DefaultSettings returns settings with tracing turned off, and a sampling rate of 1%.
func DefaultSettings() Settings { return Settings{Share: 0.01} }

// Fault returns a description of the first invalid setting, or "" if all are valid.
func (s Settings) Fault() string {
	_, err := httpx.Parse(s.Collector)
	switch {
	case s.Collector != "" && err != nil:
		return "collector: must be an http(s) URL, for example http://127.0.0.1:4318/v1/traces"
	case s.Share <= 0 || s.Share > 1:
		return "share: must be above 0, and at most 1"
	default:
		return ""
	}
}

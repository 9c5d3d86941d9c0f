// Package watch looks for events that cost an operator stake, for `espresso slasher watch` and `operator pod watch`.
package watch

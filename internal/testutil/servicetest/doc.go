// Package servicetest runs every long-running command, as a separate process, against faulty dependencies. It only has
// tests. table_test.go lists the commands and their dependencies, and trial_test.go states what each must do. Run them
// with `make services-test`.
package servicetest

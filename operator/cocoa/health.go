package cocoa

import (
	"errors"
	"io/fs"

	"github.com/espresso-avs/espresso/internal/health"
)

// check returns the relay's health check, which adds the state of its cache to the caller's check.
func (s *Server) check(outer health.Check) health.Check {
	return func() []health.Problem {
		problems := outer.Problems()
		err := s.files.CheckWritable()
		if err == nil {
			return problems
		}
		var onFile *fs.PathError
		if errors.As(err, &onFile) {
			err = onFile.Err // the name of a temporary file does not help
		}
		return append(problems, health.Problem{Reason: "storage",
			Detail: "cannot write to data_dir: " + err.Error() + ". Check the disk's free space and permissions"})
	}
}

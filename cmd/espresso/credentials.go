package main

import (
	"fmt"
	"strings"
)

// explainCredentials adds a hint to an error about a key file that a systemd unit of the Debian package has provided.
// The unit substitutes a blank file for a missing one, so the error itself only reports invalid content.
func explainCredentials(err error) error {
	if err == nil || !strings.Contains(err.Error(), "/run/credentials/espresso-") {
		return err
	}
	return fmt.Errorf("%w\nsystemd copies key files from /etc/espresso/keys, and leaves a missing one blank. "+
		"Check that every key file named in the configuration exists there", err)
}

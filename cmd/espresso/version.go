package main

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/build"
)

func versionCommand() *cli.Command {
	return &cli.Command{
		Name: "version", Usage: "Print the version, commit and supported protocol versions",
		Flags: []cli.Flag{jsonFlag()},
		Action: func(c *cli.Context) error {
			this := build.This()
			if c.Bool("json") {
				return printJSON(c.App.Writer, this)
			}
			_, err := fmt.Fprint(c.App.Writer, describeBuild(this))
			return err
		},
	}
}

func describeBuild(this build.Info) string {
	commit := strings.TrimSpace(this.Commit + " " + this.Date)
	if commit == "" {
		commit = "unknown"
	}
	if this.Modified {
		commit += ", with uncommitted changes"
	}
	return fmt.Sprintf("espresso %s\ncommit:    %s\nbuilt:     %s for %s\nprotocols: %s\n", this.Version, commit,
		this.Go, this.Platform, strings.Trim(fmt.Sprint(this.Protocols), "[]"))
}

package main

import (
	"strings"

	"github.com/cpuguy83/go-md2man/v2/md2man"
	"github.com/urfave/cli/v2"
)

// manCommand returns the hidden command that prints the manual page for the Debian package.
func manCommand() *cli.Command {
	return &cli.Command{Name: "__man", Hidden: true, Action: func(c *cli.Context) error {
		text, err := c.App.ToMarkdown()
		if err != nil {
			return err
		}
		_, err = c.App.Writer.Write(md2man.Render([]byte("% espresso 1\n\n" + strings.ReplaceAll(text, "<", `\<`))))
		return err
	}}
}

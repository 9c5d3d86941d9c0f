package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"
)

// onTerminal reports whether a user can answer questions. A program that reads --json or standard error cannot.
func onTerminal(c *cli.Context) bool {
	for _, stream := range []any{c.App.Reader, c.App.ErrWriter} {
		if file, ok := stream.(*os.File); !ok || !term.IsTerminal(int(file.Fd())) {
			return false
		}
	}
	return !c.Bool("json")
}

// askYesNo asks a question until the answer is yes or no. An empty answer means no.
func askYesNo(c *cli.Context, question string) (bool, error) {
	type answer struct {
		line string
		err  error
	}
	for in, answers := bufio.NewReader(c.App.Reader), make(chan answer, 1); ; {
		note(c, "%s [y/N] ", question)
		go func() { // A read from a terminal cannot be canceled.
			line, err := in.ReadString('\n')
			answers <- answer{line, err}
		}()
		select {
		case <-c.Context.Done():
			return false, c.Context.Err()
		case a := <-answers:
			if a.err != nil {
				return false, fmt.Errorf("read the answer: %w", a.err)
			}
			switch strings.ToLower(strings.TrimSpace(a.line)) {
			case "y", "yes":
				return true, nil
			case "", "n", "no":
				return false, nil
			}
		}
	}
}

// confirmDefault returns the function that asks before a default allocation is made. Without a terminal,
// it only prints the warning.
func confirmDefault(c *cli.Context) func(string) error {
	return func(warning string) error {
		if note(c, "warning: %s\n", warning); !onTerminal(c) {
			return nil
		}
		yes, err := askYesNo(c, "Continue?")
		if err == nil && !yes {
			return errors.New("nothing was sent: pass --magnitude with the fraction of the stake to allocate")
		}
		return err
	}
}

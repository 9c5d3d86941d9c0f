package keystore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/term"
)

// Prompt reads a password from a terminal without echoing it. If twice is set, it also asks for a confirmation. If in
// is a pipe or a file, Prompt reads one line and prints nothing. If ctx is canceled, it restores the terminal and
// returns immediately.
func Prompt(ctx context.Context, in *os.File, out io.Writer, label string, twice bool) (Password, error) {
	fd := int(in.Fd())
	if !term.IsTerminal(fd) {
		return readUnlessCanceled(ctx, func() (Password, error) { return readLine(in) })
	}
	state, err := term.GetState(fd)
	if err != nil {
		return Password{}, fmt.Errorf("read terminal state: %w", err)
	}
	// A canceled read leaves the echo off. Restoring it only fails if the terminal has been closed.
	defer func() { _ = term.Restore(fd, state) }()

	first, err := promptOnce(ctx, fd, out, label)
	if err != nil || !twice {
		return first, err
	}
	second, err := promptOnce(ctx, fd, out, "Again, "+label)
	if err != nil {
		return Password{}, err
	}
	if first != second {
		return Password{}, errors.New("the two passwords differ: run the command again")
	}
	return first, nil
}

// promptOnce prints the label and reads one password from the terminal.
func promptOnce(ctx context.Context, fd int, out io.Writer, label string) (Password, error) {
	if _, err := fmt.Fprintf(out, "%s: ", label); err != nil {
		return Password{}, fmt.Errorf("show the prompt: %w", err)
	}
	password, err := readUnlessCanceled(ctx, func() (Password, error) {
		text, err := term.ReadPassword(fd)
		if err != nil {
			return Password{}, fmt.Errorf("read password: %w", err)
		}
		return NewPassword(string(text))
	})
	_, printErr := fmt.Fprintln(out) // The user's line break was not echoed.
	return password, errors.Join(err, printErr)
}

// readUnlessCanceled returns the result of read, or the context's error if ctx ends first. A blocked read cannot be
// interrupted, so its goroutine may outlive the call.
func readUnlessCanceled(ctx context.Context, read func() (Password, error)) (Password, error) {
	if err := ctx.Err(); err != nil {
		return Password{}, err
	}
	type result struct {
		password Password
		err      error
	}
	done := make(chan result, 1)
	go func() {
		password, err := read()
		done <- result{password, err}
	}()
	select {
	case r := <-done:
		return r.password, r.err
	case <-ctx.Done():
		return Password{}, ctx.Err()
	}
}

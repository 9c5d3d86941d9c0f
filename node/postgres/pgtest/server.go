//go:build unix

// Package pgtest starts a PostgreSQL server for a test, using the installed binaries. The server only listens on a Unix
// socket in a temporary directory, and is removed when the test ends.
package pgtest

import (
	"errors"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Server is a PostgreSQL server for one test.
type Server struct {
	dir       string
	databases int
	bin       string // the directory of the programs
	user      *syscall.SysProcAttr
	process   *exec.Cmd // nil while the server is stopped
}

// url returns the connection string of a database.
func (s *Server) url(database string) string {
	return "host=" + s.dir + " user=espresso dbname=" + database + " sslmode=disable"
}

// New creates an empty database and returns its connection string.
func (s *Server) New(t testing.TB) string {
	t.Helper()
	s.databases++
	name := "test" + strconv.Itoa(s.databases)
	c, err := pgx.Connect(t.Context(), s.url("postgres"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close(t.Context()) }()
	if _, err := c.Exec(t.Context(), "create database "+name); err != nil {
		t.Fatal(err)
	}
	return s.url(name)
}

// Start starts a server that stops when the test ends. It skips the test if PostgreSQL is not installed.
func Start(t testing.TB) *Server {
	t.Helper()
	bin := find()
	if bin == "" {
		testsize.Missing(t, "PostgreSQL is not installed (Debian: apt install postgresql)")
	}
	dir, err := os.MkdirTemp("", "pg") // t.TempDir is too long for a socket path, and private
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s := &Server{dir: dir, bin: bin, user: serverUser(t, dir)}
	if out, err := s.command(filepath.Join(bin, "initdb"), "-D", "data", "-U", "espresso", "-A", "trust", "-E", "UTF8",
		"--no-sync").CombinedOutput(); err != nil {
		t.Fatalf("initdb: %v\n%s", err, out)
	}
	t.Cleanup(s.Stop)
	s.Restart(t)
	return s
}

// Stop shuts the server down and disconnects its clients. It does nothing if the server is stopped.
func (s *Server) Stop() {
	if s.process != nil {
		_ = s.process.Process.Signal(syscall.SIGINT) // fast shutdown
		_ = s.process.Wait()
		s.process = nil
	}
}

// Restart stops the server if it is running, and starts it with additional settings of the form name=value.
func (s *Server) Restart(t testing.TB, settings ...string) {
	t.Helper()
	s.Stop()
	server := s.command(filepath.Join(s.bin, "postgres"), "-D", "data", "-k", s.dir, "-c", "listen_addresses=")
	for _, setting := range settings {
		server.Args = append(server.Args, "-c", setting)
	}
	s.start(t, server)
	s.process = server
	s.await(t, s.url("postgres"))
}

func (s *Server) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.SysProcAttr = s.dir, s.user
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + s.dir, "LC_ALL=C"}
	return cmd
}

// start starts a program that appends its messages to the log file.
func (s *Server) start(t testing.TB, cmd *exec.Cmd) {
	t.Helper()
	log, err := os.OpenFile(filepath.Join(s.dir, "log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = log
	if err := errors.Join(cmd.Start(), log.Close()); err != nil {
		t.Fatal(err)
	}
}

// find returns the directory of the PostgreSQL binaries, or an empty string. On Debian, it is not in PATH.
func find() string {
	places, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	if initdb, err := exec.LookPath("initdb"); err == nil {
		places = append(places, filepath.Dir(initdb))
	}
	for i := len(places) - 1; i >= 0; i-- {
		if _, err := os.Stat(filepath.Join(places[i], "postgres")); err == nil {
			return places[i]
		}
	}
	return ""
}

// serverUser selects an unprivileged user and makes it the owner of dir if the test runs as root, because PostgreSQL
// does not run as root.
func serverUser(t testing.TB, dir string) *syscall.SysProcAttr {
	if os.Getuid() != 0 {
		return nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, err1 := strconv.Atoi(u.Uid)
		gid, err2 := strconv.Atoi(u.Gid)
		if err := errors.Join(err1, err2, os.Chown(dir, uid, gid)); err != nil {
			t.Fatal(err)
		}
		return &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
	}
	testsize.Missing(t, "PostgreSQL cannot run as root, and neither the user postgres nor the user nobody exists")
	return nil
}

// await waits until the server accepts connections.
func (s *Server) await(t testing.TB, url string) {
	t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); <-tick.C {
		if c, err := pgx.Connect(t.Context(), url); err == nil {
			_ = c.Close(t.Context())
			return
		}
	}
	output, _ := os.ReadFile(filepath.Join(s.dir, "log"))
	t.Fatalf("PostgreSQL did not start:\n%s", output)
}

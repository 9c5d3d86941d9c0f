//go:build unix

package pgtest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// poolerPort only names PgBouncer's Unix socket in the server's directory. No TCP port is opened.
const poolerPort = 6432

// Pooled starts PgBouncer in transaction mode in front of the server, and returns the connection string that reaches
// the same database as url through it. It skips the test if PgBouncer is not installed. Call it once per server.
func (s *Server) Pooled(t testing.TB, url string) string {
	t.Helper()
	program, err := exec.LookPath("pgbouncer")
	if err != nil {
		program, err = exec.LookPath("/usr/sbin/pgbouncer")
	}
	if err != nil {
		testsize.Missing(t, "PgBouncer is not installed (Debian: apt install pgbouncer)")
	}
	// With few server connections that are used in turn, consecutive transactions of a client get different ones.
	config := fmt.Sprintf("[databases]\n* = host=%[1]s\n[pgbouncer]\nunix_socket_dir = %[1]s\nlisten_port = %[2]d\n"+
		"auth_type = trust\nauth_file = users\npool_mode = transaction\ndefault_pool_size = 3\n"+
		"server_round_robin = 1\n", s.dir, poolerPort)
	if err := errors.Join(os.WriteFile(filepath.Join(s.dir, "pgbouncer.ini"), []byte(config), 0o644),
		os.WriteFile(filepath.Join(s.dir, "users"), []byte(`"espresso" ""`+"\n"), 0o644)); err != nil {
		t.Fatal(err)
	}
	url = fmt.Sprintf("%s port=%d", url, poolerPort)
	pooler := s.command(program, "pgbouncer.ini")
	s.start(t, pooler)
	t.Cleanup(func() {
		_ = pooler.Process.Signal(syscall.SIGKILL)
		_ = pooler.Wait()
	})
	s.await(t, url)
	return url
}

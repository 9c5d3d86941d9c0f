package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/filelock"
	"github.com/espresso-avs/espresso/internal/health/incident"
)

const otherUser = 961

// giveAway gives a directory tree to otherUser. It skips the test if that is not possible.
func giveAway(t *testing.T, dir string) {
	t.Helper()
	if err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		return os.Lchown(path, otherUser, otherUser)
	}); err != nil {
		t.Skip("this test needs root:", err)
	}
}

func TestCommandsOfRootLeaveFilesToTheOwnerOfTheDirectory(t *testing.T) {
	s, _ := deployedShell(t)
	giveAway(t, s.dir)
	t.Setenv("SUDO_UID", fmt.Sprint(otherUser))
	const with = " --keystore @bls.json --password-file @password --deployment @deployment.json"
	s.must("keys protect export --vault @vault --out @p.json --retire" + with)
	s.must("keys protect import --vault @new/vault --from @p.json --write --nothing-signed-since" + with)
	s.must("keys new --kind ecdsa --keystore @keys/account.json --password-file @password")
	journal := s.path("keys/" + journalName)
	if err := atomicfile.MkdirAll(journal, 0o700); err != nil {
		t.Fatal(err)
	}
	lock, err := filelock.Acquire(filepath.Join(journal, "lock"))
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if err := atomicfile.Write(filepath.Join(journal, "account.json"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	filepath.WalkDir(s.dir, func(path string, _ fs.DirEntry, _ error) error {
		if owner, _ := ownerOf(path); owner != otherUser {
			t.Errorf("%s belongs to user %d", path, owner)
		}
		return nil
	})
}

func TestRootKeepsANewKeyFromAServiceThatOwnsTheDirectory(t *testing.T) {
	s := newShell(t)
	giveAway(t, s.dir)
	for _, user := range []string{"", "1000"} {
		t.Setenv("SUDO_UID", user)
		s.must("keys new --kind ecdsa --password-file @password --keystore @key" + user)
		if owner, _ := ownerOf(s.path("key" + user)); owner != 0 {
			t.Errorf("with SUDO_UID=%s, the key belongs to user %d", user, owner)
		}
	}
}

// A service can put links into its own directories, which root's commands must not write through.
func TestCommandsDoNotWriteThroughLinks(t *testing.T) {
	s := configuredShell(t)
	check := (&movingNode{t: t}).check
	const with = " --keystore @bls.json --password-file @password --deployment @deployment.json"
	s.must("keys protect export --vault @vault --out @p.json" + with)
	s.write("precious", "content")
	for i, name := range []string{"record.new", "record", "record.torn", "lock"} {
		for _, target := range []string{"precious", "absent"} {
			dir := fmt.Sprint(target, i)
			check(os.Mkdir(s.path(dir), 0o700))
			check(os.Symlink(s.path(target), s.path(dir+"/"+name)))
			line := "keys protect import --from @p.json --write --nothing-signed-since --vault @" + dir + with
			if name == "record" || name == "lock" {
				s.refused(line, dir+"/"+name)
			} else {
				s.must(line)
			}
		}
	}
	check(os.Symlink(s.path("absent"), s.path("link.json")))
	s.refused("keys protect export --vault @vault --out @link.json"+with, "file exists")
	check(os.Symlink(s.path("precious"), s.path("q.json.files")))
	s.must("keys protect export --config @operator.yaml --out @q.json --retire")
	check(os.Symlink(s.path("absent"), s.path("evidence.acknowledged")))
	_, err := incident.Files(s.path("evidence")).Acknowledge(time.Now(), 0)
	check(err)
	if text, _ := os.ReadFile(s.path("precious")); string(text) != "content" || !isAbsent(s.path("absent")) {
		t.Error("a command wrote through a link")
	}
}

func TestOwnerAdviceNamesTheFileOfAnotherUser(t *testing.T) {
	dir := absolutePath(t.TempDir())
	journal := filepath.Join(dir, journalName)
	denied := fmt.Errorf("%w: %w", poster.ErrJournal,
		&fs.PathError{Op: "open", Path: filepath.Join(journal, "lock"), Err: fs.ErrPermission})
	if got := ownerAdvice(denied, os.Geteuid()); got != "" {
		t.Errorf("for the user's own directory: %s", got)
	}
	if got := ownerAdvice(denied, otherUser); !strings.Contains(got, "Run the command as that user") {
		t.Errorf("for another user's directory: %s", got)
	}
	giveAway(t, dir)
	if err := os.Mkdir(journal, 0o700); err != nil {
		t.Fatal(err)
	}
	if got := ownerAdvice(denied, otherUser); !strings.Contains(got, fmt.Sprintf("chown -R 961 %q", journal)) {
		t.Errorf("for a journal that root has created: %s", got)
	}
}

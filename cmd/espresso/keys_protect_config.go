package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator"
)

// nodeConfigFlag returns the --config flag of a command that works on the files of a node.
func nodeConfigFlag() cli.Flag {
	return &cli.PathFlag{Name: "config",
		Usage: "Configuration `FILE` of the node (default: operator.yaml in this directory or in /etc/espresso)"}
}

// loadNodeConfig reads the configuration that nodeConfigFlag selects. It returns nil if there is none.
func loadNodeConfig(c *cli.Context) (*operator.Config, error) {
	path := cmp.Or(c.Path("config"), onboard.FindConfig())
	if path == "" {
		return nil, nil
	}
	cfg, err := operator.LoadConfig(path)
	if err != nil {
		return nil, err
	}
	doctor.ResolveCredentials(path, &cfg)
	return &cfg, nil
}

// protectedNode is the node whose slashing protection database a `keys protect` command works on.
type protectedNode struct {
	*operator.Config
	// configured is true if the command takes paths from the configuration, and false if flags name all of them.
	configured bool
}

// withNodeFiles sets the omitted flags of a `keys protect` command from the node's configuration, and then runs action.
// The node that action receives is nil unless it uses the selected database.
func withNodeFiles(action func(*cli.Context, *protectedNode) error) cli.ActionFunc {
	return withExitCode(func(c *cli.Context) error {
		missing := slices.DeleteFunc([]string{"vault", "keystore", "deployment"}, func(name string) bool {
			return c.IsSet(name) || !definesFlag(c.Command, name)
		})
		cfg, err := loadNodeConfig(c)
		complete := len(missing) == 0 && !c.IsSet("config")
		switch {
		case complete && (err != nil || cfg == nil || cfg.Signer.Set()):
			return action(c, nil) // A complete command line does not depend on the working directory.
		case err != nil:
			return err
		case cfg == nil:
			return fmt.Errorf("operator.yaml was not found: pass --config, or pass --%s",
				strings.Join(missing, " and --"))
		case cfg.Signer.Set():
			return errors.New("this node has a remote signer, which holds the slashing protection database: run the " +
				"command on the signer's machine, with the files that signer.yaml names")
		}
		if err := setNodeFiles(c, cfg); err != nil {
			return err
		}
		if samePath(c.Path("vault"), cfg.Key.Vault) {
			return action(c, &protectedNode{cfg, !complete})
		}
		if !c.IsSet("keystore") || samePath(c.Path("keystore"), cfg.Key.Keystore) || isAbsent(c.Path("vault")) {
			note(c, "Warning: the node does not read %s, because its key.vault is %s. Omit --vault to use that "+
				"database.\n", c.Path("vault"), cfg.Key.Vault)
		}
		return action(c, nil)
	})
}

// setNodeFiles sets omitted flags from cfg. It only uses the node's password file for the node's keystore.
func setNodeFiles(c *cli.Context, cfg *operator.Config) (err error) {
	values := map[string]string{"vault": cfg.Key.Vault, "keystore": cfg.Key.Keystore, "deployment": cfg.Deployment}
	if !c.IsSet("keystore") || samePath(c.Path("keystore"), cfg.Key.Keystore) {
		values["password-file"] = cfg.Key.PasswordFile
	} else if !c.IsSet("vault") {
		return fmt.Errorf("the node's keystore is %s: pass --vault to use a different one", cfg.Key.Keystore)
	}
	for name, value := range values {
		if definesFlag(c.Command, name) && !c.IsSet(name) {
			err = errors.Join(err, c.Set(name, value))
		}
	}
	return err
}

func samePath(a, b string) bool { return absolutePath(a) == absolutePath(b) }

// absolutePath returns the absolute form of path, with links resolved if the file exists.
func absolutePath(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		path = resolved
	}
	if absolute, err := filepath.Abs(path); err == nil {
		return absolute
	}
	return path
}

func isAbsent(path string) bool {
	_, err := os.Stat(path)
	return os.IsNotExist(err)
}

// nodeDirectories returns the directories that together hold all files of a node, without nested ones.
func nodeDirectories(config string, cfg *operator.Config) (dirs []string) {
	all := []string{absolutePath(filepath.Dir(config)), absolutePath(cfg.DataDir), absolutePath(cfg.Key.Vault)}
	for _, file := range []string{cfg.Deployment, cfg.Key.Keystore, cfg.Key.PasswordFile,
		string(incident.Of(cfg.EvidenceFile, cfg.DataDir))} {
		all = append(all, filepath.Dir(absolutePath(file)))
	}
	for _, journal := range slices.DeleteFunc(journalCandidates(cfg.Account.Keystore), isAbsent) {
		all = append(all, absolutePath(journal))
	}
	slices.Sort(all)
	for _, dir := range all {
		if !slices.ContainsFunc(dirs, func(parent string) bool {
			relative, err := filepath.Rel(parent, dir)
			return err == nil && filepath.IsLocal(relative)
		}) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

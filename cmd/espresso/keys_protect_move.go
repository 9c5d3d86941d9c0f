package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
)

// fileListSuffix turns the path of exported slashing protection data into the path of its fileList.
const fileListSuffix = ".files"

// fileList has the size of each file that a node had when it was retired. Its names are relative, because the new
// machine may use different directories.
type fileList struct {
	Version  int              `json:"version"`
	Data     map[string]int64 `json:"data"`     // By path in data_dir.
	Evidence map[string]int64 `json:"evidence"` // By the suffix that follows the path of the evidence file.
}

func evidencePath(cfg *operator.Config) string {
	return string(incident.Of(cfg.EvidenceFile, cfg.DataDir))
}

// writeFileList lists the files of a stopped node, next to the exported file.
func writeFileList(exported string, cfg *operator.Config) error {
	list := fileList{Version: 1, Data: map[string]int64{}, Evidence: map[string]int64{}}
	for _, suffix := range []string{"", ".fallback", ".stop", ".acknowledged"} {
		if info, err := os.Stat(evidencePath(cfg) + suffix); err == nil {
			list.Evidence[suffix] = info.Size()
		}
	}
	err := fs.WalkDir(os.DirFS(cfg.DataDir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == "." && errors.Is(err, fs.ErrNotExist), name == "reserve": // The node recreates its reserve.
			return nil
		case err != nil:
			return err
		case entry.IsDir() && name == "lost+found":
			return fs.SkipDir
		case entry.Type().IsRegular():
			info, err := entry.Info()
			if err == nil {
				list.Data[name] = info.Size()
			}
			return err
		case !entry.IsDir(): // The target of a link only has to exist.
			list.Data[name] = 0
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("list the node's files in %s: %w", cfg.DataDir, err)
	}
	text, err := json.Marshal(list)
	if err != nil {
		return err
	}
	return atomicfile.Write(exported+fileListSuffix, text, 0o600)
}

// missingFiles returns the files of the list next to exported that are absent here, or too short. If there is no list,
// listed is false, and it only checks the files that every node has once it has run.
func missingFiles(exported string, cfg *operator.Config) (missing []string, listed bool, err error) {
	var list fileList
	switch text, err := os.ReadFile(exported + fileListSuffix); {
	case errors.Is(err, fs.ErrNotExist):
		list = fileList{Data: map[string]int64{"store": 0, "identity": 0}, Evidence: map[string]int64{"": 0}}
	case err != nil:
		return nil, true, err
	case json.Unmarshal(text, &list) != nil || list.Version != 1:
		return nil, true, fmt.Errorf("%s is damaged or from a newer release: copy it again", exported+fileListSuffix)
	default:
		listed = true
	}
	check := func(path string, size int64) {
		if info, err := os.Stat(path); err != nil || info.Size() < size {
			missing = append(missing, path)
		}
	}
	for name, size := range list.Data {
		check(filepath.Join(cfg.DataDir, name), size)
	}
	for suffix, size := range list.Evidence {
		check(evidencePath(cfg)+suffix, size)
	}
	slices.Sort(missing)
	return slices.Compact(missing), listed, nil
}

// checkMove returns an error if a step of a move was skipped. If flags name all paths, it only prints warnings. own is
// the state of the database on this machine, and imported is the state in the file.
func checkMove(c *cli.Context, node *protectedNode, own, imported vault.Protection) error {
	var faults []error
	// After a lost disk, the database is missing, or its recovery has begun since the export.
	_, ownRecovers := own.Comeback()
	_, importedRecovers := imported.Comeback()
	lost := own.Observing() || !own.Retired() && ownRecovers && !importedRecovers
	if !lost && !own.Retired() {
		faults = append(faults, errors.New("this database was not retired, or the import has already been applied. If "+
			"you copied the database without --retire, the old machine can still sign, so do not start this node. "+
			"Remove the copy, and repeat the move"))
	}
	missing, listed, err := missingFiles(c.Path("from"), node.Config)
	if len(missing) > 0 {
		err = incompleteCopy(missing)
	}
	switch {
	case err == nil:
	case lost && !listed, !node.configured:
		note(c, "Warning: %v.\n", err)
	default:
		faults = append(faults, fmt.Errorf("%w. If the files are lost, pass --vault, --keystore and --deployment "+
			"instead of --config to import without them", err))
	}
	if err = errors.Join(faults...); err != nil && !node.configured {
		note(c, "Warning: %v.\n", err)
		return nil
	}
	return err
}

func incompleteCopy(missing []string) error {
	const shown = 5
	names := strings.Join(missing[:min(shown, len(missing))], ", ")
	if len(missing) > shown {
		names += fmt.Sprintf(" and %d more", len(missing)-shown)
	}
	return fmt.Errorf("the node's data has not been copied completely (missing or too short: %s). Peers cannot "+
		"restore its vouchers, its reservations or its evidence, so copy them first", names)
}

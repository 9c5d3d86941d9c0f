package config

import "github.com/espresso-avs/espresso/internal/configfile"

// Load reads the YAML file at path into out, resolves the given paths relative to the file, and calls validate. Error
// messages refer the user to the file example.
//
// Deprecated: use the loader of the program's package, such as operator.LoadConfig.
func Load(path, example string, out any, validate func() error, paths ...*string) error {
	return configfile.Load(path, example, out, validate, paths...)
}

// Read reads the YAML file at path into out, and rejects unknown keys.
//
// Deprecated: use the loader of the program's package, such as operator.LoadConfig.
func Read(path, example string, out any) error { return configfile.Read(path, example, out) }

// Beside resolves relative paths against the directory of file.
//
// Deprecated: use filepath.Join with filepath.Dir.
func Beside(file string, paths ...*string) { configfile.Beside(file, paths...) }

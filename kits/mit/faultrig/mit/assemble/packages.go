package main

import (
	"bytes"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
)

// The course's packages that the kit replaces, by the last element of their import path.
var replacedPackages = map[string]string{"labrpc": "labrpc", "labgob": "labgob", "tester1": "tester", "kvtest1": "kvtest"}

// The kit's nodes use the names of 2021 to 2024. These are the same packages in other years.
var otherNames = map[string]string{"raft": "raft1", "shardctrler": "shardmaster"}

type assembler struct {
	tree
	done    map[string]bool // by folder
	harness *[]string       // the submission's files that are left out or replaced
}

// assembleModule adds all of the student's packages that the kit's node imports, directly or not.
// It returns the files of the course's harness that it left out or replaced.
func assembleModule(t tree, node string) (harness []string) {
	for _, name := range []string{"labrpc", "labgob", "tester1", "kvtest1"} {
		harness = append(harness, goFiles(filepath.Join(t.source, name))...)
	}
	a := assembler{t, map[string]bool{}, &harness}
	a.addKitPackage(node)
	if t.is2025() {
		addPersister(t, kitPath+"tester", "tester")
	} else if !t.isSingleServer() {
		addPersister(t, "raft", packageName(t.main))
	}
	return harness
}

func addPersister(t tree, home, name string) {
	persister, err := os.ReadFile(filepath.Join(moduleFolder, kitPath, "persister/persister.go"))
	check(err)
	persister = bytes.Replace(persister, []byte("package persister"), []byte("package "+name), 1)
	// Solutions may use this helper of the original file. In other years they may define their own.
	original, _ := os.ReadFile(filepath.Join(t.main, "persister.go"))
	if bytes.Contains(original, []byte("func clone(")) {
		persister = append(persister, "\nfunc clone(b []byte) []byte { return append([]byte{}, b...) }\n"...)
	} else if bytes.Contains(original, []byte("return ps.snapshot")) {
		persister = bytes.Replace(persister, []byte("emptyIsNil = false"), []byte("emptyIsNil = true"), 1)
	}
	write(home+"/persister.go", persister)
}

func packageName(folder string) string {
	file, err := parser.ParseFile(token.NewFileSet(), goFiles(folder)[0], nil, parser.PackageClauseOnly)
	if err != nil {
		refuse("%v", err)
	}
	return file.Name.Name
}

func (a assembler) addKitPackage(name string) {
	if a.done[name] {
		return
	}
	a.done[name] = true
	for _, file := range goFiles(filepath.Join(moduleFolder, name)) {
		write(name+"/"+filepath.Base(file), rewriteImports(file, func(imported string, _ token.Position) string {
			wanted := strings.TrimPrefix(imported, "lab/")
			if wanted == imported || strings.HasPrefix(wanted, "faultrig") {
				return imported
			}
			folder := filepath.Join(a.source, wanted)
			if other := otherNames[wanted]; other != "" && (wanted == "raft" && a.is2025() || goFiles(folder) == nil) {
				folder = filepath.Join(a.source, other)
			}
			if goFiles(folder) == nil {
				leaveUngraded("This lab needs the folder %s. Found in %s: %s.",
					filepath.Join(a.source, wanted), a.source, listing(a.source))
			}
			return a.addPackage(folder)
		}))
	}
}

// addPackage copies a student's package, and returns its new import path.
func (a assembler) addPackage(folder string) string {
	name, err := filepath.Rel(a.source, folder)
	check(err)
	// Go gives these two a meaning of their own in an import path.
	name = strings.NewReplacer("..", "parent", "vendor/", "vendored/").Replace(name)
	if !a.done[folder] {
		a.done[folder] = true
		for _, file := range goFiles(folder) {
			if a.belongsToTests(file) {
				*a.harness = append(*a.harness, file)
				// The skeleton of 2026 uses this constant of the tests.
				if declarations([]string{file})["Gid"] != "" {
					write(name+"/"+filepath.Base(file), []byte("package "+packageName(folder)+"\n\nconst Gid = 0\n"))
				}
			} else {
				write(name+"/"+filepath.Base(file), rewriteImports(file, a.resolve))
			}
		}
	}
	return "lab/" + name
}

// belongsToTests is true for the course's harness, which is not in files named *_test.go.
func (a assembler) belongsToTests(file string) bool {
	folder := filepath.Dir(file)
	switch filepath.Base(file) {
	case "persister.go":
		return folder == a.main && !a.is2025()
	case "server.go":
		return a.is2025() && (folder == a.main && !a.isSingleServer() || filepath.Base(folder) == "rsm")
	case "proxy.go": // since 2026
		content, _ := os.ReadFile(file)
		return bytes.Contains(content, []byte("tester.DaemonClnt"))
	case "config.go", "test.go":
		content, _ := os.ReadFile(file)
		return bytes.Contains(content, []byte(`"testing"`))
	}
	return false
}

// resolve returns the new path for an import in a student's file.
func (a assembler) resolve(imported string, at token.Position) string {
	if own := replacedPackages[path.Base(imported)]; own != "" {
		a.addKitPackage(kitPath + own)
		return "lab/" + kitPath + own
	}
	first, rest, _ := strings.Cut(imported, "/")
	var folder string
	switch {
	case first == "." || first == "..":
		folder = filepath.Join(filepath.Dir(at.Filename), imported)
	case a.module != "" && strings.HasPrefix(imported, a.module+"/"):
		folder = filepath.Join(a.moduleRoot, strings.TrimPrefix(imported, a.module))
	case a.module == "" && (first == "6.824" || first == "6.5840"): // handed in without go.mod
		folder = filepath.Join(a.source, rest)
	case a.module == "": // GOPATH
		folder = filepath.Join(a.source, imported)
	default:
		folder = filepath.Join(a.moduleRoot, "vendor", imported)
	}
	if goFiles(folder) != nil && !strings.HasPrefix(folder, "..") {
		return a.addPackage(folder)
	}
	if strings.Contains(first, ".") {
		leaveUngraded("%s: the package %s is missing. The build has no network: hand in your own packages, and run "+
			"`go mod vendor` for third-party ones.", at, imported)
	}
	return imported // of Go's library
}

func rewriteImports(file string, rename func(imported string, at token.Position) string) []byte {
	content, err := os.ReadFile(file)
	check(err)
	positions := token.NewFileSet()
	parsed, err := parser.ParseFile(positions, file, content, parser.ImportsOnly)
	if err != nil {
		refuse("%v", err)
	}
	var result []byte
	copied := 0
	for _, declaration := range parsed.Imports {
		imported, _ := strconv.Unquote(declaration.Path.Value)
		at := positions.Position(declaration.Path.Pos())
		result = append(append(result, content[copied:at.Offset]...), strconv.Quote(rename(imported, at))...)
		copied = at.Offset + len(declaration.Path.Value)
	}
	return append(result, content[copied:]...)
}

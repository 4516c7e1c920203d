package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"strings"
)

// The simulator has the network and the disk of the kit only. A program that went around them
// would not see the injected faults.
var (
	unsimulatedPackages = wordSet("net net/http net/rpc os/exec os/signal syscall")
	unsimulatedCalls    = wordSet("os.Create os.CreateTemp os.Mkdir os.MkdirAll os.Open os.OpenFile os.ReadFile " +
		"os.WriteFile os.Stdin ioutil.ReadFile ioutil.WriteFile")
)

func wordSet(words string) map[string]bool {
	set := map[string]bool{}
	for _, word := range strings.Fields(words) {
		set[word] = true
	}
	return set
}

// checkProgram returns why the package cannot be simulated. It leaves other errors to the compiler.
func checkProgram(target string) error {
	const format = `{{if not .Standard}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	listing, err := exec.Command("go", "list", "-buildvcs=false", "-deps", "-f", format, target).Output()
	if err != nil {
		return nil
	}
	usesKit := false
	for _, file := range strings.Split(string(listing), "\n") {
		if filepath.Base(filepath.Dir(file)) == "faultrig" {
			usesKit = true
		} else if use := unsimulatedUse(file); use != "" {
			return fmt.Errorf("%s, but only the kit's network and disk can be simulated", use)
		}
	}
	if !usesKit {
		return fmt.Errorf("the program does not import the kit, so it cannot be simulated")
	}
	return nil
}

func unsimulatedUse(file string) (use string) {
	positions := token.NewFileSet()
	tree, err := parser.ParseFile(positions, file, nil, 0)
	if err != nil {
		return ""
	}
	ast.Inspect(tree, func(node ast.Node) bool {
		name := ""
		switch node := node.(type) {
		case *ast.ImportSpec:
			name = strings.Trim(node.Path.Value, `"`)
		case *ast.SelectorExpr:
			name = fmt.Sprintf("%v.%v", node.X, node.Sel)
		}
		if use == "" && (unsimulatedPackages[name] || unsimulatedCalls[name]) {
			use = fmt.Sprintf("%s:%d uses %s", filepath.Base(file), positions.Position(node.Pos()).Line, name)
		}
		return true
	})
	return use
}

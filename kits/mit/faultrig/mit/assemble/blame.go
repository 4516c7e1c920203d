package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
)

var (
	compileError = regexp.MustCompile(`(?m)^(\S+\.go):\d+(?::\d+)?: (.*)$`)
	packageError = regexp.MustCompile(`import cycle not allowed|found packages \w+ `)
	missingName  = regexp.MustCompile(`^undefined: (?:(\w+)\.)?(\w+)|` +
		`\(type \*?(?:\S+\.)?(?:Persister|ClientEnd|Clnt) has no field or method (\w+)`)
)

// whyNotGraded explains a failed build that may not be the student's fault. It is empty if it is
// their fault. `harness` lists the files of the submission that were left out or replaced.
func whyNotGraded(output string, harness []string) string {
	declared := declarations(harness)
	isStudentsFault, isInKit := packageError.MatchString(output), false
	for _, found := range compileError.FindAllStringSubmatch(output, -1) {
		if name := missingName.FindStringSubmatch(found[2]); name != nil {
			// Several of the course's packages may have the name, and the student may rename an import.
			file := declared[name[1]+"."+name[2]]
			if file == "" {
				file = declared[name[2]+name[3]]
			}
			if file != "" {
				return found[1] + " uses " + name[2] + name[3] + " from " + file +
					". faultrig replaces that file of the course, and its version lacks this name."
			}
		}
		if strings.HasPrefix(found[1], "faultrig/") {
			isInKit = true
		} else if !strings.HasPrefix(found[1], "/") { // those are files of Go's library
			isStudentsFault = true
		}
	}
	switch {
	case isStudentsFault:
		return ""
	case isInKit:
		return "The submission compiles, but its interface is not that of the labs of " + knownYears + "."
	}
	return "The build failed, but the compiler found no error in the submission."
}

// declarations maps the top-level names and the methods of these files to their file. Each is there
// with and without the name of its package.
func declarations(files []string) map[string]string {
	declared := map[string]string{}
	for _, file := range files {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
		if err != nil {
			continue // the build does not use it
		}
		add := func(name *ast.Ident) { declared[name.Name], declared[parsed.Name.Name+"."+name.Name] = file, file }
		ast.Inspect(parsed, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncDecl:
				add(node.Name)
			case *ast.TypeSpec:
				add(node.Name)
			case *ast.ValueSpec:
				for _, name := range node.Names {
					add(name)
				}
			default:
				return true
			}
			return false
		})
	}
	return declared
}

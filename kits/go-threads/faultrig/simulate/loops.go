package main

// Virtual time stands still while a goroutine runs, so a loop that polls would wait forever. Each
// loop of the program therefore counts its iterations, and stalls when there are too many in one
// step (FaultrigLoops in runtime.go.txt). Unlike CPU time, that count is the same in every run.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"sort"
	"strings"
)

// A function stalls after 1,000,000 iterations of loops that count, or 5,000 of any other kind.
const (
	countingIteration = "faultrigLoops.Add(1);"
	pollingIteration  = "faultrigLoops.Add(200);"
)

// programFiles lists the files of the target and of its imports, without libraries and the kit.
func programFiles(target, moduleCache string) (files []string) {
	const format = `{{if not .Standard}}{{range .GoFiles}}{{$.ImportPath}}/ {{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	listing, _ := exec.Command("go", "list", "-e", "-buildvcs=false", "-deps", "-f", format, target).Output()
	for _, line := range strings.Split(string(listing), "\n") {
		imported, file, isFile := strings.Cut(line, " ")
		isDownloaded := moduleCache != "" && strings.HasPrefix(file, filepath.Clean(moduleCache)+"/")
		if isFile && !isDownloaded && !strings.Contains(imported, "/faultrig/") {
			files = append(files, file)
		}
	}
	return files
}

// withCountedLoops returns the new text of each file that has a loop. Line numbers stay as they are.
func withCountedLoops(files []string) map[string]string {
	texts := map[string]string{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		positions := token.NewFileSet()
		tree, err := parser.ParseFile(positions, file, content, 0)
		if err != nil {
			continue // the compiler reports it
		}
		insertions := loopCounters(tree)
		if len(insertions) == 0 {
			continue
		}
		insertions = append(insertions, insertion{tree.Name.End(), `;import faultrigRuntime "runtime"`})
		sort.SliceStable(insertions, func(i, j int) bool { return insertions[i].at < insertions[j].at })
		var text strings.Builder
		copied := 0
		for _, one := range insertions {
			offset := positions.Position(one.at).Offset
			fmt.Fprintf(&text, "%s%s", content[copied:offset], one.text)
			copied = offset
		}
		texts[file] = text.String() + string(content[copied:])
	}
	return texts
}

type insertion struct {
	at   token.Pos
	text string
}

// loopCounters gives each function with loops one counter. A loop over a range ends by itself.
func loopCounters(tree *ast.File) (all []insertion) {
	addFunction := func(body *ast.BlockStmt) {
		own := []insertion{{body.Lbrace + 1, "var faultrigLoops faultrigRuntime.FaultrigLoops;"}}
		ast.Inspect(body, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncLit:
				return false
			case *ast.ForStmt:
				if isCounting(node) {
					own = append(own, insertion{node.Body.Lbrace + 1, countingIteration})
				} else {
					own = append(own, insertion{node.Body.Lbrace + 1, pollingIteration})
				}
			case *ast.BranchStmt:
				if node.Tok == token.GOTO {
					own = append(own, insertion{node.Pos(), pollingIteration})
				}
			}
			return true
		})
		if len(own) > 1 {
			all = append(all, own...)
		}
	}
	ast.Inspect(tree, func(node ast.Node) bool {
		if function, is := node.(*ast.FuncDecl); is && function.Body != nil {
			addFunction(function.Body)
		} else if function, is := node.(*ast.FuncLit); is {
			addFunction(function.Body)
		}
		return true
	})
	return all
}

// isCounting reports whether each iteration changes a variable of the loop's condition by a step.
func isCounting(loop *ast.ForStmt) (counts bool) {
	if loop.Cond == nil {
		return false
	}
	counters := map[string]bool{}
	for _, statement := range append([]ast.Stmt{loop.Post}, loop.Body.List...) {
		var changed ast.Expr
		switch statement := statement.(type) {
		case *ast.IncDecStmt:
			changed = statement.X
		case *ast.AssignStmt:
			if statement.Tok != token.ASSIGN && statement.Tok != token.DEFINE {
				changed = statement.Lhs[0]
			}
		}
		if name, is := changed.(*ast.Ident); is {
			counters[name.Name] = true
		}
	}
	ast.Inspect(loop.Cond, func(node ast.Node) bool {
		if name, is := node.(*ast.Ident); is && counters[name.Name] {
			counts = true
		}
		return true
	})
	return counts
}

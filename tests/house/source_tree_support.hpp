// The project's source files, for the tests that check them.
#pragma once

#include <string>
#include <vector>

namespace faultrig::house {

struct SourceFile {
  std::string path;  // from the root: "checkers/verdict.hpp"
  std::vector<std::string> lines;
  bool is_header() const { return path.ends_with(".hpp"); }
};

// Returns every .cpp and .hpp file of the layers, tests and benchmarks, sorted by path.
std::vector<SourceFile> source_files();
// Returns the text of any file, or an empty string if it does not exist.
std::string file_text(const std::string& path);
// One #include directive, with its line number (from 1).
struct Include {
  std::string path;
  bool quoted;
  int line;
};
std::vector<Include> includes_of(const SourceFile& file);

}  // namespace faultrig::house

// Decides which files a `.dockerignore` excludes from a build context, as `docker build` does. Each
// line is a pattern, the last match decides, `!` includes a path again, and excluding a folder
// excludes its files. It does no I/O.
// Source: https://docs.docker.com/build/concepts/context/#dockerignore-files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultrig::live {

class IgnoredFiles {
 public:
  IgnoredFiles() = default;  // ignores nothing
  explicit IgnoredFiles(std::string_view text);

  // Returns whether the path is ignored. It is relative to the context: "build/main.o".
  bool contain(std::string_view path) const;
  // Returns whether there is a `!` pattern, which may include a file in an ignored folder.
  bool have_exceptions() const { return have_exceptions_; }

 private:
  struct Pattern {
    std::vector<std::string> parts;  // between slashes; "**" stands for any number of folders
    bool is_exception = false;
  };
  std::vector<Pattern> patterns_;
  bool have_exceptions_ = false;
};

}  // namespace faultrig::live

// Paths that need no quoting.
//
// Manifests put paths into shell scripts and configuration files, as in
// `sh -c "rm -f {data}/lock"`. With a space in the path, that removes another file. So a path with
// anything but letters, digits and /._+- is replaced by an alias: a symbolic link in a private
// folder below /tmp, which is created on first use and removed when faultrig exits. A plain path
// costs no system call.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/manifest.hpp"

namespace faultrig::live {

bool is_plain_path(std::string_view path);

// Makes this process the one that removes the aliases. Call it before the first fork, so that the
// aliases of a sandbox are removed too, however that ends.
void own_path_aliases();

// Both return a plain path unchanged, and throw EnvironmentError.
//
// Returns the alias of a user's path. It is a link in the nodes too, so `..` and the working
// directory lead to the real parent folders.
std::filesystem::path link_alias(const std::filesystem::path& path);
// Returns the alias of one of our folders. In a node it is a mount point, so that a server that
// resolves its paths and passes them to a shell, as initdb does, does not find the real name.
std::filesystem::path mount_alias(const std::filesystem::path& folder);

// Returns a temporary folder called `name` with these symbolic links, each a file name and its
// target.
std::filesystem::path folder_of_links(const std::string& name,
                                      const std::map<std::string, std::filesystem::path>& links);

// Changes NodeProgram::visible so that the aliases work within a node's private /tmp.
void keep_aliases_visible(std::vector<std::string>& visible);

// Fills in placeholders. A value that is an existing path gets its alias where it becomes part of
// a script or another text. Where it is an argument of its own, the program gets the real path.
class PlaceholderFiller {
 public:
  // `values` must outlive this. Without `uses_aliases`, as for another host, values stay as given.
  explicit PlaceholderFiller(const std::map<std::string, std::string>& values,
                             FormedValue formed = {}, bool uses_aliases = true);

  // Fills in a script or another text, with aliases. This and the functions below throw UsageError
  // for an unknown placeholder.
  std::string text(const std::string& pattern) const;
  // Fills in one argument, with real paths unless a placeholder comes after white space.
  std::string argument(const std::string& pattern) const;
  // Like `argument`, but a path with a colon gets its alias too, since the value may be a list.
  std::string variable(const std::string& pattern) const;
  // Fills in a command: a script, as after `sh -c`, like `text`, and the rest like `argument`.
  std::vector<std::string> command(const std::vector<std::string>& patterns) const;

 private:
  const std::map<std::string, std::string>& values_;
  FormedValue formed_;
  bool uses_aliases_;
};

}  // namespace faultrig::live

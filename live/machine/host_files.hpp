// Collects the files of this host that a program needs in order to run in a VM.
//
// A program from a Debian package brings that package and its dependencies, without their
// documentation, since an interpreter is useless without its modules. Any other program brings the
// shared libraries that the loader finds for it, and a script brings its interpreter.
//
// Cost: 0.3 s for the first query, mostly in dpkg.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig::live {

// Runs a command and returns its standard output, ignoring its exit code. The program is looked up
// in PATH. Throws EnvironmentError if it is missing.
std::string command_stdout(const std::vector<std::string>& command);

// Returns whether a package's file is only documentation, and so not needed at run time.
bool is_documentation(std::string_view path);

class HostFiles {
 public:
  // Throws EnvironmentError if dpkg is missing.
  HostFiles();

  // Adds these packages and their dependencies. Packages that are not installed are skipped.
  void add_packages(const std::vector<std::string>& names);
  // Adds what these programs need in order to run.
  void add_program_dependencies(const std::vector<std::filesystem::path>& files);
  // Adds only the shared libraries that these programs need. The programs are below `root`, and
  // bring some libraries of their own.
  void add_libraries_of(const std::vector<std::filesystem::path>& files,
                        const std::filesystem::path& root = "");
  // Adds these shared libraries and those that they need.
  void add_loaded_libraries(const std::vector<std::filesystem::path>& libraries);

  // Returns the absolute paths of everything added so far, including links and folders.
  const std::set<std::filesystem::path>& files() const { return files_; }
  // Returns those of the files that the dynamic loader loads.
  const std::set<std::filesystem::path>& libraries() const { return libraries_; }

 private:
  // Adds the names of an installed package and its transitive dependencies to `packages_`, without
  // listing their files. A virtual package stands for its provider.
  void add_package(const std::string& name);

  std::map<std::string, std::vector<std::string>> dependencies_;  // by installed package
  std::map<std::string, std::string> providers_;                  // by virtual package
  std::set<std::string> packages_;
  std::set<std::filesystem::path> files_, libraries_;
};

}  // namespace faultrig::live

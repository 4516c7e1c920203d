// Which files of this machine a program needs when it is taken elsewhere.
//
// A program that Debian's package manager knows takes along its package and the packages that it
// depends on, without their documentation: an interpreter is nothing without its modules. Any other
// program takes the shared libraries that the loader finds for it, and a script its interpreter.
//
// Cost: 0.3 s for the first question, most of it dpkg's.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig::live {

// What a program says on its standard output. `command[0]` is looked for along PATH. Throws
// EnvironmentError when there is none; its exit code is not looked at.
std::string said_by(const std::vector<std::string>& command);

// Whether it is a file of a package that nobody reads where the package only runs.
bool is_documentation(std::string_view path);

class HostFiles {
 public:
  // Throws EnvironmentError where there is no dpkg.
  HostFiles();

  // With all that they depend on; those that are not installed are passed over.
  void need_packages(const std::vector<std::string>& names);
  // What they need beside themselves.
  void need_programs(const std::vector<std::filesystem::path>& files);
  // The shared libraries alone, of programs below `root` that bring some of their own.
  void need_libraries(const std::vector<std::filesystem::path>& files,
                      const std::filesystem::path& root = "");
  // These shared libraries, and those that they need.
  void need_loaded_libraries(const std::vector<std::filesystem::path>& libraries);

  // Absolute paths of all that was needed so far; links and folders among them.
  const std::set<std::filesystem::path>& files() const { return files_; }
  // Those of them that the dynamic loader loads.
  const std::set<std::filesystem::path>& libraries() const { return libraries_; }

 private:
  void need_package(const std::string& name);

  std::map<std::string, std::vector<std::string>> dependencies_;  // of installed packages
  std::map<std::string, std::string> providers_;                  // of names that are no packages
  std::set<std::string> packages_;
  std::set<std::filesystem::path> files_, libraries_;
};

}  // namespace faultrig::live

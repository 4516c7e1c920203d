#include "campaign/grade/go_build.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <sstream>

#include "campaign/grade/kept_grades.hpp"
#include "campaign/grade/lab_files.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/descriptor.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"
#include "runner/child_processes.hpp"
#include "runner/packages.hpp"
#include "runner/program_target.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* toolbox_in_work = ".faultrig";

// Other packages of the library are compiled by the builds that import them. The second command
// exits with 4 for an unsupported Go, which each build then reports for itself.
constexpr const char* toolbox_script = R"sh(
cd "$1/kit" || exit
export GOPATH="$1/kit/unused"
GOCACHE=$1/tool-cache go build -buildvcs=false -o ../bin/ $2 || exit
rm -r "$1/tool-cache"
GOCACHE=$1/cache ../bin/simulate -unchecked ./faultrig container/heap container/list context \
  encoding/gob hash/fnv io/ioutil math/big regexp
status=$?
[ $status = 0 ] || [ $status = 4 ]
)sh";

// Go 1.20 and later come without a compiled library.
constexpr const char* library_script = R"sh(
cd "$1/kit" || exit
GOPATH="$1/kit/unused" GOCACHE=$1/cache go build . container/heap container/list math/big regexp
)sh";

// The path of the work differs inside and outside of its confinement.
constexpr const char* build_script = R"sh(
export GOCACHE="$PWD/.faultrig/cache" PATH="$0/bin:$PWD/.faultrig/bin:$PATH"
exec "$@"
)sh";

// Without the user's settings for Go, which the confined builds do not have either.
std::string run_with_go(const fs::path& go_folder, const std::vector<std::string>& words,
                        const fs::path& output) {
  std::vector<std::string> command = {
      "/usr/bin/env",      "-i",
      "GOTOOLCHAIN=local", "GOWORK=off",
      "CGO_ENABLED=0",     fmt::format("PATH={}:{}", go_folder.string(), confined_path)};
  command.insert(command.end(), words.begin(), words.end());
  ChildProcesses processes;
  processes.start(0, command, output);
  if (processes.wait().exit_code == 0) return read_file(output);
  throw EnvironmentError("cannot prepare the builds of Go programs with",
                         (go_folder / "go").string(), 0,
                         fmt::format("{}", fmt::join(last_lines(output, 5), "\n")));
}

// Workers start together, and only one of them is to compile the library.
Descriptor lock_toolbox(const fs::path& file) {
  Descriptor lock(::open(file.c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600));
  if (!lock.is_open()) throw EnvironmentError("cannot open", file.string(), errno);
  while (::flock(lock.get(), LOCK_EX) != 0 && errno == EINTR) {
  }
  return lock;
}

void copy_kit(const std::string& kit, const fs::path& module) {
  for (const fs::path& file : files_of_kit(kit)) {
    fs::create_directories((module / file).parent_path());
    write_file(module / file, read_file(share_folder() / "kits" / kit / file));
  }
}

// An autograder has the kit `mit` only if its lab needs it.
bool has_mit_kit() { return fs::exists(share_folder() / "kits" / mit_kit); }

fs::path cached_toolbox(const fs::path& goroot, const std::string& version, bool is_simulated,
                        const fs::path& scratch) {
  const char* const script = is_simulated ? toolbox_script : library_script;
  std::uint64_t digest = digest_of(goroot.string() + version + script);
  for (const char* tool : {"go-threads/faultrig/simulate", "mit/faultrig/mit/assemble"}) {
    digest = digest_of(std::to_string(submission_digest(share_folder() / "kits" / tool)), digest);
  }
  const fs::path place = fs::absolute(cache_folder()) / "go" / fmt::format("{:016x}", digest);
  if (fs::exists(place)) return place;
  fs::create_directories(place.parent_path());
  const Descriptor lock = lock_toolbox(place.parent_path() / "lock");
  if (fs::exists(place)) return place;
  const fs::path unfinished = place.string() + ".new";
  fs::remove_all(unfinished);
  copy_kit(is_simulated ? goroutines_kit : "go", unfinished / "kit");
  if (!is_simulated) write_file(unfinished / "kit/main.go", "package main\n\nfunc main() {}\n");
  write_file(unfinished / "kit/go.mod", "module lab\n\ngo 1.18\n");
  std::string programs = "./faultrig/simulate";
  if (is_simulated && has_mit_kit()) {
    copy_kit(mit_kit, unfinished / "kit");
    programs += " ./faultrig/mit/assemble";
  }
  run_with_go(goroot / "bin", {"sh", "-c", script, "sh", unfinished.string(), programs},
              scratch / "toolbox.txt");
  fs::remove_all(unfinished / "kit");
  fs::rename(unfinished, place);
  return place;
}

}  // namespace

bool simulates_goroutines(const LabProgram& program, const Lab& lab) {
  const bool is_go_build =
      program.build.size() > 2 && program.build[0] == "go" && program.build[1] == "build";
  return is_go_build && (program.kit == mit_kit || (program.kit == goroutines_kit && !lab.is_live));
}

fs::path find_go() {
  const char* const own = std::getenv("PATH");
  const std::string path = fmt::format("{}:{}", own == nullptr ? "" : own, confined_path);
  for (const std::string_view folder : strings::words(path, ":")) {
    // A relative folder could be inside a submission.
    if (!folder.starts_with('/')) continue;
    if (fs::path go = find_in_path("go", std::string(folder).c_str()); !go.empty()) return go;
  }
  return {};
}

bool is_stepped_go(const LabProgram& program) {
  return program.kit == "go" && !program.build.empty() && program.build.front() == "go";
}

std::string newer_go_needed(const std::string& version, const fs::path& work,
                            const std::string& errors) {
  constexpr int modern = 22;  // since then, each iteration of a loop has its own variables
  const auto minor_after = [](const std::string& text, std::string_view prefix) {
    const std::size_t at = text.find(prefix);
    int minor = 0;
    if (at != text.npos)
      std::from_chars(text.data() + at + prefix.size(), text.data() + text.size(), minor);
    return minor;
  };
  constexpr std::string_view requirement = "requires go >= ";
  if (const std::size_t at = errors.find(requirement); at != errors.npos) {
    const std::size_t begin = at + requirement.size();
    return "go " + errors.substr(begin, errors.find_first_not_of("0123456789.", begin) - begin);
  }
  const int own = minor_after(version, "go1.");
  if (own == 0 || own >= modern) return "";
  const fs::path module = work / "go.mod";
  const int declared = fs::is_regular_file(module) ? minor_after(read_file(module), "\ngo 1.") : 0;
  const bool uses_newer =
      strings::contains_any(
          errors, {"invalid go version", "package slices is not in", "package maps is not in",
                   "package cmp is not in", "undefined: max\n", "undefined: min\n",
                   "undefined: clear\n"}) ||
      (strings::contains(errors, "cannot range over") && strings::contains(errors, " int"));
  return declared >= modern || uses_newer ? fmt::format("go 1.{}", std::max(declared, modern)) : "";
}

GoBuild prepare_go_build(const LabProgram& program, const fs::path& work,
                         const fs::path& scratch) try {
  std::istringstream settings(run_with_go(find_go().parent_path(),
                                          {"sh", "-c", "cd / && go env GOROOT GOVERSION"},
                                          scratch / "go-env.txt"));
  std::string goroot, version;
  std::getline(settings, goroot);
  std::getline(settings, version);
  GoBuild build{goroot, work / toolbox_in_work, {"sh", "-c", build_script, goroot}, version};
  fs::remove_all(build.toolbox);
  const bool is_stepped = is_stepped_go(program);
  fs::copy(cached_toolbox(goroot, version, !is_stepped, scratch), build.toolbox,
           fs::copy_options::recursive);
  if (is_stepped) return build;
  if (program.kit == mit_kit) {
    for (const char* kit : {goroutines_kit, mit_kit}) copy_kit(kit, build.toolbox / "module");
    build.command.insert(build.command.end(), {"assemble", program.build.back()});
  } else {
    build.command.emplace_back("simulate");
    build.command.insert(build.command.end(), program.build.begin() + 2, program.build.end());
  }
  return build;
} catch (const fs::filesystem_error& error) {
  throw EnvironmentError("cannot write", error.path1().string(), error.code().value(),
                         "set XDG_CACHE_HOME if the cache folder is not writable");
}

}  // namespace faultrig

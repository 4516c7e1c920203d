#include "runner/program_target.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <string_view>

#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/store.hpp"
#include "live/host/command_words.hpp"
#include "runner/output.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

bool is_program(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(path, error) && ::access(path.c_str(), X_OK) == 0;
}

bool is_script(const fs::path& file) {
  constexpr std::string_view endings[] = {".py",  ".js",  ".mjs", ".cjs", ".ts",   ".rb",  ".pl",
                                          ".php", ".lua", ".sh",  ".jar", ".java", ".clj", ".exs"};
  return strings::is_among(file.extension().string(), endings);
}

// The command that a target is; empty when it is none.
std::vector<std::string> command_of(const std::string& target) {
  if (names_manifest(target) || names_compose_file(target)) return {};
  if (target.find('/') != std::string::npos && is_program(target)) return {target};
  std::vector<std::string> words = live::split_command(target).value_or(std::vector<std::string>());
  if (words.size() < 2) return {};
  if (words.front().find('/') == std::string::npos) words.front() = find_in_path(words.front());
  if (!is_program(words.front())) return {};
  return words;
}

// What people call it by: the script that an interpreter runs, else the program.
fs::path main_file(const std::vector<std::string>& command) {
  const auto script = std::find_if(command.begin() + 1, command.end(), [](const std::string& word) {
    std::error_code error;
    return word.starts_with('/') && fs::is_regular_file(word, error);
  });
  return script == command.end() ? command.front() : *script;
}

std::string name_of(const fs::path& program) {
  std::string name = program.stem();
  std::ranges::replace_if(
      name, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '-'; },
      '_');
  return is_run_name(name) ? name : "program";
}

// As a manifest writes it: in quotes, with braces that are no placeholders.
std::string in_manifest(const std::string& word) {
  std::string text = "\"";
  for (const char c : word) {
    if (c == '{' || c == '}') text += c;
    if (c == '"' || c == '\\') text += '\\';
    if (static_cast<unsigned char>(c) < ' ') {
      text += fmt::format("\\u{:04x}", static_cast<unsigned>(c));
    } else {
      text += c;
    }
  }
  return text + "\"";
}

// Whether a line of a script imports a kit, is part of one, or addresses faultrig as a kit does.
// A comment does none of these.
bool loads_kit(std::string_view line) {
  const std::size_t name = line.find("faultrig");
  if (name == std::string_view::npos) return false;
  const std::string_view before = line.substr(0, name);
  const auto has = [&](std::string_view word) { return before.find(word) != before.npos; };
  if (has("#") || has("//")) return false;
  return has("import") || before.starts_with("from ") || has("require") || has("is run by ") ||
         line.substr(name).starts_with("faultrig.run") || has("dest");
}

}  // namespace

std::string find_in_path(const std::string& name, const char* folders) {
  if (folders == nullptr) folders = std::getenv("PATH");
  for (const fs::path folder :
       strings::words(folders == nullptr ? "/usr/bin:/bin" : folders, ":")) {
    if (is_program(folder / name)) return folder / name;
  }
  return "";
}

std::string shell_words(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words)
    text += (text.empty() ? "" : " ") + shell_word(word, names_manifest(word));
  return text;
}

std::string target_of_program(const std::string& program, std::vector<std::string> arguments) {
  std::string path = program;
  if (program.find('/') == std::string::npos) {
    path = find_in_path(program);
    if (path.empty()) {
      throw UsageError(fmt::format("there is no program `{}` in PATH", program),
                       fmt::format("for a program in this folder, write ./{}", program));
    }
  }
  // Nodes start in their own folders. Another argument may name a file that each node creates.
  const auto script = std::ranges::find_if(arguments, [&](const std::string& word) {
    std::error_code error;
    return fs::is_regular_file(word, error) && (path != program || is_script(word));
  });
  if (script != arguments.end()) *script = fs::absolute(*script).lexically_normal();
  if (!is_program(path)) refuse_path(path);
  path = fs::absolute(path).lexically_normal();
  if (arguments.empty()) return path;
  arguments.insert(arguments.begin(), path);
  return shell_words(arguments);
}

bool names_program(const std::string& target) { return !command_of(target).empty(); }

bool is_written_with_kit(const std::string& target) {
  const std::vector<std::string> command = command_of(target);
  if (command.empty()) return false;
  const std::string text = read_file(main_file(command));
  if (text.find('\0') != std::string::npos) return text.find("faultrig") != std::string::npos;
  return std::ranges::any_of(strings::split(text, '\n'), loads_kit);
}

TargetManifest manifest_of_program(const std::string& target) {
  const std::vector<std::string> command = command_of(target);
  std::vector<std::string> workloads, words;
  for (const WorkloadDescription& workload : workload_catalog()) workloads.push_back(workload.name);
  for (const std::string& word : command) words.push_back(in_manifest(word));
  const fs::path file = main_file(command);
  TargetManifest manifest = read_manifest(
      fmt::format("name = \"{}\"\nworkloads = [\"{}\"]\n[options]\ntopology = \"\"\n[node]\n"
                  "command = [{}]\nstdio = true\n",
                  name_of(file), fmt::join(workloads, "\", \""), fmt::join(words, ", ")),
      file);
  add_stdio_flag(manifest.command, "--init", "documented");
  return manifest;
}

void refuse_path(const std::string& path) {
  const fs::path file = path;
  std::error_code error;
  if (fs::is_directory(file, error)) {
    const bool has_manifest = fs::exists(file / "target.toml", error);
    throw UsageError(fmt::format("`{}` is a folder", path),
                     has_manifest
                         ? fmt::format("name its manifest: {}", (file / "target.toml").string())
                         : "name the node program inside it, or its target.toml");
  }
  if (is_program(file)) {
    throw UsageError(fmt::format("unknown target `{}`", file.filename().string()),
                     fmt::format("the program here is {}", path));
  }
  if (!fs::is_regular_file(file, error)) {
    throw UsageError(
        fmt::format("there is no file `{}`", path),
        "a target is the name of a bundled target, a target.toml, a compose.yaml or a program");
  }
  struct Source {
    std::string_view ending, what_to_do;
  };
  constexpr Source sources[] = {
      {".go", "build it first, and name the program: go build -o solution {}"},
      {".rs", "build it first, and name the program: cargo build --release"},
      {".c", "build it first, and name the program: cc -O2 -o solution {}"},
      {".cpp", "build it first, and name the program: c++ -O2 -o solution {}"},
      {".java", "name the interpreter, too: faultrig run java {}"},
      {".jar", "name the interpreter, too: faultrig run java -- -jar {}"},
      {".py", "name the interpreter, too: faultrig run python3 {}"},
      {".js", "name the interpreter, too: faultrig run node {}"},
      {".rb", "name the interpreter, too: faultrig run ruby {}"},
      {".clj", "name the interpreter, too: faultrig run bb {}"},
  };
  std::string what_to_do = "chmod +x {}";
  for (const Source& source : sources) {
    if (file.extension() == source.ending) what_to_do = source.what_to_do;
  }
  throw UsageError(fmt::format("`{}` is not executable", path),
                   fmt::format(fmt::runtime(what_to_do), path));
}

}  // namespace faultrig

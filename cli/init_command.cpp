#include "cli/init_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <iomanip>
#include <map>
#include <sstream>

#include "campaign/grade/lab_files.hpp"
#include "checkers/strings.hpp"
#include "cli/init_suite.hpp"
#include "experiment/role_proposals.hpp"
#include "harness/errors.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

fs::path kits_folder() { return share_folder() / "kits"; }

// A kit's manifest says above `command` how to build the example, where there is something to
// build.
std::string build_command(const fs::path& manifest) {
  const std::string text = read_file(manifest);
  const auto at = text.find("\n# ");
  return at == std::string::npos ? "" : text.substr(at + 3, text.find('\n', at + 1) - at - 3);
}

void make_folder(const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) throw EnvironmentError("cannot create", folder.string(), error.value());
}

std::map<std::string, std::string> files_to_write(const InitFlags& flags) {
  if (!flags.lab.empty()) {
    return starter_files(find_lab(flags.lab), flags.language);
  }
  const fs::path kit = kits_folder() / flags.language;
  std::map<std::string, std::string> files;
  for (const auto& entry : fs::recursive_directory_iterator(kit)) {
    if (!entry.is_regular_file() || entry.path().filename() == starter_template) continue;
    files[entry.path().lexically_relative(kit)] = read_file(entry.path());
  }
  if (files.size() == files_of_kit(flags.language).size() + 1) {  // and target.toml
    throw UsageError("the student edition of faultrig has no examples",
                     fmt::format("start from a lab: faultrig init {} --lab NAME", flags.language));
  }
  return files;
}

constexpr std::string_view http_manifest =
    R"toml(# How faultrig starts your service and talks to it. docs/manifest.md lists all keys.
name = {name}
workloads = ["register"]  # clients read and write integers under a few keys
nodes = 3

[node]
# Each node has its own address, and must listen on it or on all addresses.
# {{manifest}} is the folder of this file. {{data}} is a folder that survives kills.
command = {command}
port = {port}
environment = {environment}

[client]
protocol = "http"
# A method, a path and an optional body. Status 404 means that the key does not exist.
read = "GET /items/{{key}}"
write = 'PUT /items/{{key}} {{"value": {{value}}}}'
answer = "value"  # the field of the response that holds the value; remove it for the whole body
# For compare-and-set through ETags:
# cas = 'PUT /items/{{key}} {{"value": {{to}}}}'
# cas_headers = {{ If-Match = "{{etag}}" }}
# For a login and TLS, see docs/clients.md:
# token_env = "API_TOKEN"
# ca_file = "ca.pem"

# If the nodes elect a leader, `faultrig try` proposes [roles] from their logs.
)toml";

// A node does not run in the manifest's folder, so the files there get their full paths.
Value start_command(const InitFlags& flags) {
  if (!flags.command) return Value::list({"python3", "{manifest}/server.py"});
  Value::List words;
  std::istringstream text(*flags.command);
  for (std::string word; text >> std::quoted(word);) {
    std::error_code none;
    const bool is_beside =
        fs::path(word).is_relative() && fs::is_regular_file(fs::path(flags.folder) / word, none);
    words.emplace_back(is_beside ? "{manifest}/" + fs::path(word).lexically_normal().string()
                                 : word);
  }
  if (words.empty()) throw UsageError("--command is empty");
  return Value(std::move(words));
}

void write_unless_there(const fs::path& file, const std::string& text) {
  make_folder(file.parent_path());
  const bool is_there = fs::exists(fs::symlink_status(file));
  if (!is_there) write_file(file, text);
  fmt::print("{:<8} {}\n", is_there ? "kept" : "written", file.lexically_normal().string());
}

std::string advice_from_last_run(const fs::path& folder) {
  try {
    const std::string advice =
        role_advice(read_manifest_file(folder / "target.toml"), folder / "runs/latest");
    return advice.empty() ? "" : "\n" + advice;
  } catch (const UsageError&) {
    return "";  // there is no manifest, or a run will say what is wrong with it
  } catch (const EnvironmentError&) {
    return "";
  }
}

ExitCode init_http(const InitFlags& flags) {
  if (!flags.lab.empty()) throw UsageError("--lab needs a language, not `http`");
  const fs::path file = fs::path(flags.folder) / "target.toml";
  const std::string folder = fs::absolute(file).lexically_normal().parent_path().filename();
  write_unless_there(
      file,
      fmt::format(http_manifest, fmt::arg("name", toml_value(folder.empty() ? "service" : folder)),
                  fmt::arg("command", toml_value(start_command(flags))),
                  fmt::arg("environment", R"({ NODE = "{node}", PORT = "{port}", DATA = "{data}", )"
                                          R"(PEERS = "{peers:http://ADDRESS:PORT}" })"),
                  fmt::arg("port", flags.port.value_or(8080))));
  fmt::print(
      "\nAdapt the command, the environment and the requests in it to your service. Then:\n"
      "  faultrig try {0}\n  faultrig run {0}\n",
      shell_word(file.string()));
  return ExitCode::valid;
}

ExitCode init_shop(const fs::path& folder) {
  for (const auto& entry : fs::directory_iterator(share_folder() / "integrations/shop")) {
    if (!entry.is_regular_file()) continue;
    write_unless_there(folder / entry.path().filename(), read_file(entry.path()));
  }
  fmt::print("\nNext:\n  faultrig run {}\n", shell_word((folder / "charges.toml").string()));
  return ExitCode::valid;
}

}  // namespace

// The kit `mit` is for grading only, and has no example.
std::vector<std::string> kit_languages() { return subfolders_with(kits_folder(), "target.toml"); }

ExitCode init_command(const InitFlags& flags) {
  if (flags.language == "http") return init_http(flags);
  if (flags.command || flags.port) {
    throw UsageError("--command and --port only apply to `faultrig init http`");
  }
  if (flags.language == "shop") return init_shop(flags.folder);
  if (flags.language.empty()) {
    if (!flags.lab.empty()) {
      throw UsageError("--lab needs a language",
                       "for example: faultrig init python --lab " + flags.lab);
    }
    fmt::print("{}{}", to_words(init_suite(flags.folder)), advice_from_last_run(flags.folder));
    return ExitCode::valid;
  }
  const std::vector<std::string> languages = kit_languages();
  const std::string known =
      fmt::format("the kits are {}; `http` writes a manifest, and `shop` an example application",
                  fmt::join(languages, ", "));
  if (!strings::is_among(flags.language, languages)) {
    throw UsageError(fmt::format("there is no kit for `{}`", flags.language),
                     did_you_mean(flags.language, languages, known));
  }
  const fs::path folder = flags.folder, kit = kits_folder() / flags.language;
  for (const auto& [name, text] : files_to_write(flags)) {
    write_unless_there(folder / name, text);
  }
  fmt::print("\nNext:\n");
  if (folder != ".") fmt::print("  cd {}\n", folder.string());
  if (!flags.lab.empty()) {
    const bool is_folder = fs::exists(fs::path(flags.lab) / "lab.toml");
    fmt::print("  faultrig grade {} .\n", is_folder ? fs::absolute(flags.lab).string() : flags.lab);
    return ExitCode::valid;
  }
  if (const std::string build = build_command(kit / "target.toml"); !build.empty()) {
    fmt::print("  {}\n", build);
  }
  const bool is_stepped = flags.language != "python-threads";
  fmt::print("  faultrig run ./target.toml{}\n", is_stepped ? " --backend sim" : "");
  return ExitCode::valid;
}

}  // namespace faultrig

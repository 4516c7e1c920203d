#include "cli/init_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <filesystem>
#include <iomanip>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "campaign/grade/lab_files.hpp"
#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"
#include "cli/reference/schema_line.hpp"
#include "experiment/role_proposals.hpp"
#include "harness/errors.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "live/compose/client_choice.hpp"
#include "live/compose/compose_file.hpp"
#include "live/compose/known_systems.hpp"
#include "runner/bundled.hpp"
#include "runner/compose_target.hpp"
#include "runner/output.hpp"

namespace faultrig {

// The result of setting up a repository, without prompts, with a suite and a CI workflow.
//
// suite.toml has the profiles pr, nightly and soak. GitHub and GitLab are recognized by their files
// and by the repository's address; other systems need only the command. Existing files are kept.
struct InitializedSuite {
  std::vector<std::string> written;  // paths from the folder
  std::vector<std::string> kept;     // which were there
  std::vector<std::string> advice;   // sentences: what is left to do
};

// `target` is a bundled name or the path of a manifest from `folder`; empty: the first target.toml
// that is found there, else a bundled target as an example. Throws EnvironmentError.
InitializedSuite init_suite(const std::filesystem::path& folder, std::string target = "");

// What was done, a line a file.
std::string to_words(const InitializedSuite& suite);

namespace {

namespace fs = std::filesystem;

enum class CiSystem { none, github, gitlab };

std::string text_if_there(const fs::path& file) {
  std::error_code none;
  return fs::is_regular_file(file, none) ? read_file(file) : "";
}

CiSystem ci_system_of(const fs::path& folder) {
  std::error_code none;
  if (fs::exists(folder / ".gitlab-ci.yml", none)) return CiSystem::gitlab;
  if (fs::exists(folder / ".github", none)) return CiSystem::github;
  const std::string git = text_if_there(folder / ".git/config");
  if (git.find("gitlab") != std::string::npos) return CiSystem::gitlab;
  if (git.find("github.com") != std::string::npos) return CiSystem::github;
  return CiSystem::none;
}

// In the folder itself or one below it.
std::vector<std::string> manifests_in(const fs::path& folder) {
  std::error_code none;
  if (fs::exists(folder / "target.toml", none)) return {"./target.toml"};
  std::vector<std::string> found;
  for (const auto& entry : fs::directory_iterator(folder, none)) {
    const fs::path file = entry.path() / "target.toml";
    if (fs::exists(file, none)) found.push_back("./" + fs::relative(file, folder, none).string());
  }
  std::sort(found.begin(), found.end());
  return found;
}

// Empty if the folder has none.
std::string compose_file_in(const fs::path& folder, InitializedSuite& result) {
  std::error_code none;
  for (const char* name :
       {"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"}) {
    if (!fs::is_regular_file(folder / name, none)) continue;
    result.advice.push_back(fmt::format("suite.toml tests {}, which needs root and Docker.", name));
    try {
      const live::Services services = live::read_compose_file(folder / name);
      const std::vector<std::string> offer = live::suggest_application_settings(services);
      if (services.wish.ask.empty() && !offer.empty()) {
        result.advice.push_back("To test the application and not only its database, " +
                                live::x_faultrig_hint(offer));
      }
    } catch (const UsageError& error) {
      result.advice.push_back(fmt::format("It cannot run yet: {}", error.what()));
    }
    return fmt::format("./{}", name);
  }
  return "";
}

// The shipped suite is for a cluster of three nodes.
std::string fit_suite(std::string suite, const fs::path& folder, const std::string& target) {
  const fs::path file = folder / target;
  TargetManifest manifest;
  try {
    std::error_code none;
    if (!fs::is_regular_file(file, none)) return suite;
    manifest = names_compose_file(target) ? manifest_of_compose(file) : read_manifest_file(file);
  } catch (const UsageError&) {
    return suite;  // `faultrig suite` names the mistake
  }
  if (manifest.fewest_nodes > 3 || manifest.most_nodes < 3 || !manifest.services.empty())
    suite = strings::replace_all(suite, "[run]\nnodes = 3\n\n", "");
  const auto replace = [&](const char* from, const char* to) {
    suite = strings::replace_all(suite, from, to);
  };
  const bool has_dependencies = is_application(manifest);
  if (has_dependencies || manifest.most_nodes - manifest.idle_nodes < 2) {
    replace(R"( "packet-loss", "packet",)", "");
    replace(R"( "packet-loss,kill",)", "");
  }
  if (has_dependencies) {
    replace("\"partition", "\"link");
    replace("combines partitions", "combines link faults");
  } else if (manifest.idle_nodes > 0 && manifest.most_nodes - manifest.idle_nodes < 2) {
    replace("\"partition", "\"partition-clients");
  }
  return suite;
}

std::string suite_name_for(const fs::path& folder) {
  constexpr std::size_t longest = 30;
  std::error_code none;
  std::string name = fs::weakly_canonical(folder, none).filename().string().substr(0, longest);
  for (char& c : name) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '_') c = '-';
  }
  return name.empty() ? "suite" : name;
}

std::string with_value(std::string text, const std::string& placeholder, const std::string& value) {
  const std::size_t at = text.find(placeholder);
  return at == std::string::npos ? text : text.replace(at, placeholder.size(), value);
}

class Writer {
 public:
  Writer(const fs::path& folder, InitializedSuite& result) : folder_(folder), result_(result) {}

  void write(const std::string& path, const std::string& text) {
    std::error_code problem;
    if (fs::exists(folder_ / path, problem)) {
      result_.kept.push_back(path);
      return;
    }
    fs::create_directories((folder_ / path).parent_path(), problem);
    if (problem) throw EnvironmentError("cannot create the folder for", path, problem.value());
    write_file(folder_ / path, text);
    result_.written.push_back(path);
  }
  void copy(const std::string& piece, const std::string& path) { write(path, shipped(piece)); }
  static std::string shipped(const std::string& piece) {
    return read_file(targets_folder().parent_path() / "integrations" / piece);
  }

 private:
  const fs::path& folder_;
  InitializedSuite& result_;
};

// A .gitignore that exists belongs to the user.
void ignore_results(const fs::path& folder, Writer& files, InitializedSuite& result) {
  const bool is_ignored = text_if_there(folder / ".gitignore").find("suites") != std::string::npos;
  files.write(".gitignore", "runs/\nsuites/\nfaultrig-results/\n");
  if (is_ignored || std::ranges::count(result.kept, ".gitignore") == 0) return;
  result.advice.emplace_back("Add runs/, suites/ and faultrig-results/ to .gitignore.");
}

void write_workflow(CiSystem system, Writer& files, InitializedSuite& result) {
  if (system == CiSystem::github) {
    files.copy("github/action.yml", ".github/actions/faultrig/action.yml");
    const std::string source = Writer::shipped("source-url");
    files.write(".github/workflows/faultrig.yml",
                with_value(Writer::shipped("github/workflow.yml"), "{source}", source));
    result.advice.push_back(
        source.empty()
            ? "Set the repository variable FAULTRIG_PACKAGE to the URL of faultrig's archive, or "
              "FAULTRIG_SOURCE to the git URL that you cloned faultrig from."
            : fmt::format("The workflow builds faultrig from {} and caches it. To use an archive "
                          "instead, set the repository variable FAULTRIG_PACKAGE to its URL.",
                          source));
  } else if (system == CiSystem::gitlab) {
    files.copy("gitlab/faultrig.yml", ".gitlab/faultrig.yml");
    files.write(".gitlab-ci.yml", "include:\n  - local: .gitlab/faultrig.yml\n");
    if (!result.kept.empty() && result.kept.back() == ".gitlab-ci.yml") {
      result.advice.emplace_back(
          "Add to .gitlab-ci.yml: include: [{ local: .gitlab/faultrig.yml }]");
    }
    result.advice.emplace_back(
        "Set the variable FAULTRIG_IMAGE to a container image that includes faultrig.");
  } else {
    result.advice.emplace_back(
        "In CI, run `faultrig suite --junit faultrig.xml`; its exit code is the verdict.");
    result.advice.emplace_back(
        "No workflow was written, because no GitHub or GitLab remote was found. To get one, create "
        "the folder .github or the file .gitlab-ci.yml, and run `faultrig init` again.");
  }
}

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
    if (entry.path().extension() == ".pyc") continue;  // pip compiles what it installs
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
  const bool is_manifest = file.extension() == ".toml" && file.filename() != "Cargo.toml";
  if (!is_there) write_file(file, is_manifest ? schema_line("manifest") + text : text);
  if (is_manifest) write_schemas(file.parent_path());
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

void add_init_options(CLI::App& init, InitFlags& flags) {
  init.get_option("language")
      ->type_name("KIND")
      ->description(fmt::format(
          "http: a manifest for an existing HTTP service. shop: an example application. A kit "
          "({}): an example node. Nothing: a suite and a CI workflow",
          fmt::join(kit_languages(), ", ")));
  init.add_option("--command", flags.command, "With http: the command that starts one node")
      ->type_name("COMMAND");
  init.add_option("--port", flags.port, "With http: the port on which a node listens")
      ->type_name("N")
      ->check(CLI::Range(1, 65'535))
      ->default_str("8080");
}

InitializedSuite init_suite(const fs::path& folder, std::string target) {
  InitializedSuite result;
  if (target.empty()) {
    const std::vector<std::string> found = manifests_in(folder);
    if (!found.empty()) target = found.front();
    if (found.size() > 1) {
      result.advice.push_back(fmt::format(
          "Found {} manifests. suite.toml tests {}; you can add the others to its [matrix]: {}.",
          found.size(), target, fmt::join(found.begin() + 1, found.end(), ", ")));
    }
  }
  if (target.empty()) target = compose_file_in(folder, result);
  if (target.empty()) {
    target = "raft_kv";
    result.advice.emplace_back(
        "There is no target.toml here, so suite.toml tests the bundled raft_kv. Run `faultrig init "
        "http` to write a manifest for your service, and add it to the [matrix].");
  }
  Writer files(folder, result);
  std::string suite = fit_suite(Writer::shipped("suite.toml"), folder, target);
  suite = with_value(std::move(suite), "\"{name}\"", to_json(Value(suite_name_for(folder))));
  suite = with_value(std::move(suite), "\"{target}\"", to_json(Value(target)));
  files.write("suite.toml", schema_line("suite") + suite);
  write_schemas(folder);
  write_workflow(ci_system_of(folder), files, result);
  ignore_results(folder, files, result);
  return result;
}

std::string to_words(const InitializedSuite& suite) {
  std::string text;
  for (const std::string& path : suite.written) text += fmt::format("wrote {}\n", path);
  for (const std::string& path : suite.kept) text += fmt::format("kept  {}\n", path);
  for (const std::string& sentence : suite.advice) text += sentence + "\n";
  return text + "Start with: faultrig suite\n";
}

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
  if (folder != ".") fmt::print("  cd {}\n", shell_word(folder.string()));
  if (!flags.lab.empty()) {
    const bool is_folder = fs::exists(fs::path(flags.lab) / "lab.toml");
    fmt::print("  faultrig grade {} .\n",
               shell_word(is_folder ? fs::absolute(flags.lab).string() : flags.lab));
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

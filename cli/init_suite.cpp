#include "cli/init_suite.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/compose/client_choice.hpp"
#include "live/compose/compose_file.hpp"
#include "live/compose/known_systems.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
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
      const std::vector<std::string> offer = live::lines_for_application(services);
      if (services.wish.ask.empty() && !offer.empty()) {
        result.advice.push_back("To test the application and not only its database, " +
                                live::lines_to_add(offer));
      }
    } catch (const UsageError& error) {
      result.advice.push_back(fmt::format("It cannot run yet: {}", error.what()));
    }
    return fmt::format("./{}", name);
  }
  return "";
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

}  // namespace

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
  std::string suite = Writer::shipped("suite.toml");
  suite = with_value(std::move(suite), "\"{name}\"", to_json(Value(suite_name_for(folder))));
  files.write("suite.toml", with_value(std::move(suite), "\"{target}\"", to_json(Value(target))));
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

}  // namespace faultrig

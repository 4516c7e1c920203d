#include "campaign/grade/lab_package.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <span>
#include <sstream>

#include "campaign/grade/lab_files.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/strings.hpp"
#include "harness/archives.hpp"
#include "harness/lazy_library.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* loader_name = "loader";

// Everything that is mapped into this process, which is all that it needs.
std::set<fs::path> own_libraries() {
  load_lazy_libraries();
  std::set<fs::path> libraries;
  std::istringstream maps(read_file("/proc/self/maps"));
  for (std::string line; std::getline(maps, line);) {
    const std::size_t at = line.find('/');
    if (at == std::string::npos) continue;
    const fs::path file = line.substr(at);
    if (file.filename().string().find(".so") != std::string::npos) libraries.insert(file);
  }
  return libraries;
}

// The name by which others ask for it: "libfmt.so.9" for libfmt.so.9.1.0.
std::vector<std::string> names_of_library(const fs::path& file) {
  std::vector<std::string> names;
  std::error_code gone;
  for (const auto& entry : fs::directory_iterator(file.parent_path(), gone)) {
    const std::string name = entry.path().filename().string();
    const bool is_versioned = name.find(".so.") != std::string::npos;
    if (is_versioned && entry.is_symlink() && fs::equivalent(entry.path(), file, gone)) {
      names.push_back(name);
    }
  }
  if (names.empty()) names.push_back(file.filename().string());
  return names;
}

void add_grader(ArchiveBuilder& zip, const fs::path& bin) {
  for (const fs::path& library : own_libraries()) {
    const std::string content = read_file(library);
    if (library.filename().string().starts_with("ld-")) {
      // In bin, since a program that is started by its loader finds its files by that.
      zip.add_file(std::string("faultrig/bin/") + loader_name, content, 0755);
      continue;
    }
    for (const std::string& name : names_of_library(library)) {
      zip.add_file("faultrig/lib/" + name, content);
    }
  }
  const fs::path behind_launcher = bin / "faultrig.bin";
  zip.add_file("faultrig/bin/faultrig.bin",
               read_file(fs::exists(behind_launcher) ? behind_launcher : "/proc/self/exe"), 0755);
  zip.add_file("faultrig/bin/faultrig",
               fmt::format("#!/bin/sh\nbin=$(dirname \"$0\")\nexec \"$bin/{}\" --library-path "
                           "\"$bin/../lib\" \"$bin/faultrig.bin\" \"$@\"\n",
                           loader_name),
               0755);
  zip.add_file(std::string("faultrig/bin/") + confining_program, read_file(bin / confining_program),
               0755);
}

void add_kits(ArchiveBuilder& zip, const Lab& lab) {
  std::set<std::string> kits;
  for (const LabProgram& program : lab.programs) {
    if (!program.kit.empty()) kits.insert(program.kit);
    if (program.kit == mit_kit) kits.insert(goroutines_kit);
  }
  for (const std::string& kit : kits) {
    auto files = files_of_kit(kit);
    if (fs::exists(share_folder() / "kits" / kit / starter_template) && kit != goroutines_kit)
      files.emplace_back(starter_template);  // see starter_control.hpp
    for (const fs::path& file : files) {
      const fs::path place = fs::path("kits") / kit / file;
      zip.add_file("faultrig/share/faultrig/" + place.string(), read_file(share_folder() / place));
    }
  }
}

// So that the grader recognises one that is handed in as a solution.
void add_examples(ArchiveBuilder& zip, const Lab& lab) {
  for (const LabProgram& program : lab.programs) {
    const fs::path example = fs::path("kits") / program.kit / program.file;
    if (program.has_threads || !fs::is_regular_file(share_folder() / example)) continue;
    zip.add_file("faultrig/share/faultrig/" + example.string(),
                 read_file(share_folder() / example));
  }
}

// Students' tests are tried on a target that is a part of the program.
void add_tested_target(ArchiveBuilder& zip, const Lab& lab, const fs::path& targets) {
  if (!lab.tests || has_file_ending(lab.tests->target, ".toml")) return;
  const fs::path manifest = fs::path(lab.tests->target) / "target.toml";
  zip.add_file("faultrig/share/faultrig/targets/" + manifest.string(),
               read_file(targets / manifest));
}

// A program that builds or runs work, a part of the name of the packages that have it, and the one
// that is installed where the lab names none.
struct Language {
  std::string_view program, part, package;
};
constexpr Language languages[] = {{"python3", "python", "python3"},
                                  {"go", "golang", "golang-go"},
                                  {"g++", "g++", "g++"},
                                  {"gcc", "gcc", "gcc"},
                                  {"node", "nodejs", "nodejs"},
                                  {"javac", "jdk", "default-jdk-headless"},
                                  {"java", "jdk", "default-jdk-headless"},
                                  {"ruby", "ruby", "ruby"},
                                  {"rustc", "rust", "rustc"}};

// The programs of the machine that the lab's work takes.
std::set<std::string> programs_for(const Lab& lab) {
  std::set<std::string> programs;
  for (const LabProgram& program : lab.programs) {
    for (const auto* command : {&program.build, &program.command}) {
      const bool is_of_machine =
          !command->empty() && command->front().find('/') == std::string::npos;
      if (is_of_machine) programs.insert(command->front());
    }
  }
  return programs;
}

bool has_package(const std::vector<std::string>& packages, std::string_view part) {
  return std::ranges::any_of(packages,
                             [&](const auto& one) { return strings::contains(one, part); });
}

// Those of the lab, and those of languages that it accepts and has no package for.
std::vector<std::string> packages_for(const Lab& lab) {
  std::vector<std::string> packages = lab.packages;
  const std::set<std::string> programs = programs_for(lab);
  for (const Language& language : languages) {
    const bool is_missing =
        programs.contains(std::string(language.program)) && !has_package(packages, language.part);
    if (is_missing) packages.emplace_back(language.package);
  }
  return packages;
}

// Ubuntu 22.04 has a Node.js that cannot read the kit.
constexpr const char* newer_node = R"sh(
if ! node -e 'process.exit(parseInt(process.versions.node) < 18 ? 1 : 0)'; then
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends npm
  npm install -g node@18
fi
)sh";

// Ubuntu 22.04 installs Go 1.18, but also has packages of later releases. MIT's labs need 1.22
// since 2025. The newest release is that of kits/go-threads/faultrig/simulate.
constexpr const char* newer_go = R"sh(
has_new_go() { [ "$(go env GOVERSION | cut -d. -f2 | grep -o '^[0-9]*')" -ge 22 ]; }
for minor in 27 26 25 24 23 22; do
  has_new_go && break
  apt-cache show "golang-1.$minor-go" 2>/dev/null | grep -q '^Version:' || continue
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "golang-1.$minor-go"
  ln -sf "/usr/lib/go-1.$minor/bin/go" "$(command -v go)"
done
has_new_go ||
  echo "faultrig: this image has no Go 1.22 or later, so work that needs it will not be graded" >&2
)sh";

// It ends with an error where a language is missing all the same, so that no student meets that.
std::string setup_script(const Lab& lab) {
  std::string text =
      "#!/bin/sh\n# Gradescope runs this once, when the image is made, with a network.\nset -e\n"
      "chmod -R go= /autograder/source\n";
  const std::vector<std::string> packages = packages_for(lab);
  const std::set<std::string> programs = programs_for(lab);
  if (!packages.empty()) {
    text += fmt::format(
        "apt-get update\nDEBIAN_FRONTEND=noninteractive apt-get install -y "
        "--no-install-recommends {}\n",
        fmt::join(packages, " "));
  }
  if (programs.contains("node")) text += newer_node;
  if (programs.contains("go")) text += newer_go;
  if (programs.empty()) return text;
  return text +
         fmt::format(
             "for program in {}; do\n  command -v \"$program\" >/dev/null && continue\n"
             "  echo \"faultrig: no package that was installed has $program\" >&2\n  exit 1\n"
             "done\n",
             fmt::join(programs, " "));
}

constexpr const char* gradescope_script = R"sh(#!/bin/sh
# Gradescope runs this for every submission. A student's work sees only its own copy of this folder.
chmod -R go= /autograder/source /autograder/submission /autograder/results 2>/dev/null
mkdir -p /autograder/results
cd "$(mktemp -d)" || exit 1
exec /autograder/source/faultrig/bin/faultrig grade /autograder/source/lab /autograder/submission \
  --gradescope /autograder/results/results.json
)sh";

// The solutions and hidden seeds, and what may hold copies of them: earlier results and archives,
// and the files of version control.
bool is_no_part_of_lab(const fs::path& name) {
  constexpr std::string_view secret[] = {"hidden.toml", "solutions", "solutions.toml", "grades",
                                         "runs"};
  return strings::is_among(name.begin()->string(), secret) || name.extension() == ".zip" ||
         std::any_of(name.begin(), name.end(),
                     [](const fs::path& part) { return part.string().starts_with("."); });
}

// The file with more solutions that solutions.toml includes, or an empty path.
fs::path included_solutions(const Lab& lab) {
  const fs::path file = fs::path(lab.folder) / "solutions.toml";
  if (!fs::exists(file)) return {};
  const std::string name = read_toml(read_file(file), file.string()).options.text("include", "");
  return name.empty() ? fs::path() : file.parent_path() / name;
}

// The archive has only the lab's folder.
void refuse_outer_scripts(const Lab& lab) {
  const fs::path folder = fs::weakly_canonical(lab.folder);
  for (const LabItem& item : lab.items) {
    for (std::size_t i = 0; i < item.plan_count(); ++i) {
      const fs::path script = item.plan_at(i).workload;
      const fs::path inside = (folder / script).lexically_normal().lexically_relative(folder);
      if (script.extension() != ".lua" || inside.empty() || *inside.begin() != "..") continue;
      throw UsageError(fmt::format("the workload {} is outside the lab's folder", script.string()),
                       "move it there, or name a symbolic link to it");
    }
  }
}

void add_lab_files(ArchiveBuilder& zip, const Lab& lab, const std::string& where,
                   const fs::path& secret) {
  refuse_outer_scripts(lab);
  const fs::path solutions = included_solutions(lab);
  for (const auto& entry : fs::recursive_directory_iterator(lab.folder)) {
    const fs::path name = entry.path().lexically_relative(lab.folder);
    std::error_code missing;
    const bool is_private = fs::equivalent(entry.path(), secret, missing) ||
                            fs::equivalent(entry.path(), solutions, missing);
    if (entry.is_regular_file() && !is_no_part_of_lab(name) && !is_private) {
      zip.add_file(where + name.string(), read_file(entry.path()));
    }
  }
}

}  // namespace

std::string packed_for_gradescope(const Lab& lab, const std::string& secret) {
  ArchiveBuilder zip(ArchiveFormat::zip);
  zip.add_file("setup.sh", setup_script(lab), 0755);
  zip.add_file("run_autograder", gradescope_script, 0755);
  add_lab_files(zip, lab, "lab/", secret);
  if (const auto hidden = std::span(lab.seeds).subspan(lab.public_seeds); !hidden.empty()) {
    zip.add_file("lab/hidden.toml", fmt::format("seeds = [{}]\n", fmt::join(hidden, ", ")));
  }
  add_grader(zip, programs_folder());
  add_kits(zip, lab);
  add_examples(zip, lab);
  add_tested_target(zip, lab, targets_folder());
  return zip.finish();
}

std::string packed_for_students(const Lab& lab, const std::string& secret) {
  ArchiveBuilder zip(ArchiveFormat::zip);
  add_lab_files(zip, lab, lab.name + "/", secret);
  return zip.finish();
}

std::vector<UngradableProgram> ungradable_programs(const Lab& lab) {
  std::vector<UngradableProgram> all;
  for (const LabProgram& program : lab.programs) {
    const std::string& needed = (program.build.empty() ? program.command : program.build).front();
    const bool is_of_work = needed.find('/') != std::string::npos;
    const bool is_known = std::ranges::count(languages, needed, &Language::program) > 0;
    // Only the lab can say which packages another language needs.
    if (!is_of_work && !is_known && lab.packages.empty()) all.push_back({program.file, needed});
  }
  return all;
}

}  // namespace faultrig

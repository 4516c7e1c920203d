#include "campaign/grade/submission.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <sstream>
#include <string>
#include <vector>

#include "campaign/grade/go_build.hpp"
#include "campaign/grade/kept_grades.hpp"
#include "campaign/grade/lab.hpp"
#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/seed_result.hpp"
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

constexpr std::uintmax_t max_files = 10'000;
constexpr std::uintmax_t max_bytes = std::uintmax_t{200} << 20;
constexpr std::uintmax_t max_built_bytes = std::uintmax_t{2} << 30;
constexpr std::size_t build_lines = 30;
constexpr int first_stranger = 1'000'000'000;  // user ids far from any that a machine gives out

// Many zip tools put everything into one folder.
fs::path folder_with(const fs::path& root, const std::vector<LabProgram>& programs) {
  const auto is_here = [&](const fs::path& folder) {
    return std::any_of(programs.begin(), programs.end(), [&](const LabProgram& program) {
      std::error_code ignored;
      return fs::exists(folder / program.file, ignored);
    });
  };
  fs::path folder = root;
  for (int depth = 0; depth < 3 && !is_here(folder); ++depth) {
    std::vector<fs::path> inner;
    for (const auto& entry :
         fs::directory_iterator(folder, fs::directory_options::skip_permission_denied)) {
      const std::string name = entry.path().filename().string();
      const bool is_noise = name.starts_with("__MACOSX") || name.starts_with('.');
      if (!entry.is_symlink() && entry.is_directory() && !is_noise) inner.push_back(entry.path());
    }
    if (inner.size() != 1) return root;
    folder = inner.front();
  }
  return is_here(folder) ? folder : root;
}

// A script whose first line ends as on Windows names an interpreter that there is not.
void copy_work_file(const fs::path& from, const fs::path& to) {
  std::string text = read_file(from);
  if (text.starts_with("#!") && text.substr(0, text.find('\n')).ends_with('\r')) {
    std::erase(text, '\r');
  }
  write_file(to, text);
  fs::permissions(to, fs::status(from).permissions() | fs::perms::owner_read |
                          fs::perms::group_read | fs::perms::others_read);
}

// Results of before, where somebody grades the folder that they are in; and this very copy.
bool is_left_by_us(const fs::path& folder, const fs::path& work, const fs::path& copy) {
  const fs::path name = folder.lexically_relative(work);
  const fs::path inside = fs::weakly_canonical(copy).lexically_relative(fs::canonical(folder));
  return name == "grades" || name == "runs" || (!inside.empty() && *inside.begin() != "..");
}

std::string too_much_work() {
  return fmt::format(
      "Your submission has more than {} files or {} MB. Submit only the source code.\n", max_files,
      max_bytes >> 20);
}

// Links, sockets and the like stay behind. What is too much for a student's work is said.
std::string copy_work(const fs::path& from, const fs::path& to) {
  std::uintmax_t files = 0, bytes = 0;
  for (auto at = fs::recursive_directory_iterator(from); at != fs::recursive_directory_iterator();
       ++at) {
    const fs::path place = to / at->path().lexically_relative(from);
    if (at->is_symlink()) {
      at.disable_recursion_pending();
    } else if (at->is_directory()) {
      if (is_left_by_us(at->path(), from, to)) {
        at.disable_recursion_pending();
      } else {
        fs::create_directories(place);
      }
    } else if (at->is_regular_file()) {
      bytes += at->file_size();
      if (++files > max_files || bytes > max_bytes) return too_much_work();
      copy_work_file(at->path(), place);
    }
  }
  return "";
}

std::string copy_given(const Lab& lab, const fs::path& given, const fs::path& to) {
  if (fs::is_directory(given)) return copy_work(folder_with(given, lab.programs), to);
  if (!fs::is_regular_file(given)) return "";
  if (fs::file_size(given) > max_bytes) return too_much_work();
  copy_work_file(given, to / given.filename());
  return "";
}

// The first program of the machine that the work takes and that is not here. A program with a path
// is the work's own.
std::string missing_for_own_build(const LabProgram& work, const Lab& lab) {
  if (is_stepped_go(work)) return find_go().empty() ? "go" : "";
  for (const auto* command : {&work.build, &work.command}) {
    if (command->empty() || command->front().find('/') != std::string::npos) continue;
    if (find_in_path(command->front(), confined_path).empty()) return command->front();
  }
  const bool needs_machines = work.has_threads && !lab.is_live;
  return needs_machines && !why_vms_cannot_start().empty() ? missing_vm_backend : "";
}

// Whether goroutines need a VM is known only after their build.
std::string missing_program(const LabProgram& work, const Lab& lab) {
  if (!simulates_goroutines(work, lab)) return missing_for_own_build(work, lab);
  return find_go().empty() ? "go" : "";
}

// "Register.py" for register.py, which is another file to most machines.
std::string misspelt(const std::vector<std::string>& wanted,
                     const std::vector<std::string>& there) {
  for (const std::string& name : wanted) {
    for (const std::string& other : there) {
      if (strings::lower_case(name) != strings::lower_case(other)) continue;
      return fmt::format("Did you mean {}? Rename {} to that.\n", name, other);
    }
  }
  return "";
}

std::string what_is_missing(const Lab& lab, const fs::path& folder) {
  std::vector<std::string> wanted, there;
  for (const LabProgram& program : lab.programs) {
    if (std::ranges::count(wanted, program.file) == 0) wanted.push_back(program.file);
  }
  bool has_archive = false;
  for (const auto& entry : fs::directory_iterator(folder)) {
    const std::string name = entry.path().filename().string() + (entry.is_directory() ? "/" : "");
    there.push_back(visible_line(shortened(name, 80)));
    for (const char* ending : {".zip", ".tar", ".gz", ".rar", ".7z", ".xz"}) {
      has_archive = has_archive || name.ends_with(ending);
    }
  }
  std::sort(there.begin(), there.end());
  if (there.size() > 20) there.resize(20);
  std::string text = fmt::format(
      "No program was found: the lab looks for {}. You submitted: {}.\n", fmt::join(wanted, " or "),
      there.empty() ? "nothing" : fmt::format("{}", fmt::join(there, ", ")));
  text += misspelt(wanted, there);
  if (has_archive) text += "Submit the files themselves, not an archive of them.\n";
  return text;
}

std::uintmax_t size_of_folder(const fs::path& folder) {
  std::uintmax_t bytes = 0;
  std::error_code gone;
  for (auto at = fs::recursive_directory_iterator(folder, gone);
       !gone && at != fs::recursive_directory_iterator(); at.increment(gone)) {
    std::error_code ignored;
    const std::uintmax_t size = at->is_regular_file(ignored) ? at->file_size(ignored) : 0;
    if (!ignored) bytes += size;
  }
  return bytes;
}

// Where we are root the program is somebody else, who may write while it is built and then only
// read.
void give_to(int user, const fs::path& folder) {
  if (::geteuid() != 0) return;
  const auto owner = static_cast<uid_t>(user);
  (void)!::lchown(folder.c_str(), owner, owner);
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    (void)!::lchown(entry.path().c_str(), owner, owner);
    if (user != 0 || entry.is_symlink()) continue;
    const bool runs = (entry.status().permissions() & fs::perms::owner_exec) != fs::perms::none;
    const fs::perms more = runs ? fs::perms::group_exec | fs::perms::others_exec : fs::perms::none;
    fs::permissions(entry.path(), more | fs::perms::group_read | fs::perms::others_read,
                    fs::perm_options::add);
  }
}

struct ConfinedRun {
  int exit_code = 0;
  std::string why_stopped;  // by us
  std::string output;
};

// Without a program of its own: only how it would be confined is told.
ConfinedRun run_confined(const Confinement& limits, const std::vector<std::string>& own,
                         const fs::path& output, const TimeLimits& timeout,
                         const fs::path& shown = {}) {
  ConfinedRun tried;
  {
    ChildProcesses processes;
    std::vector<std::string> command =
        confined_command((programs_folder() / confining_program).string(), limits, own);
    if (own.empty()) command.insert(command.begin() + 1, "--tell");
    if (!shown.empty()) command.insert(command.begin() + 1, {"--show", shown.string()});
    processes.start(0, command, output);
    const std::chrono::nanoseconds deadline = timeout.clock() + timeout.cpu_limit;
    // Time in which a busy machine lets the compiler wait is not the student's.
    const auto why_over = limit_on_run(timeout);
    while (true) {
      if (const auto ended = processes.wait(std::chrono::milliseconds(100))) {
        tried.exit_code = ended->exit_code;
        break;
      }
      if (!why_over().empty() && timeout.clock() > deadline) {
        tried.why_stopped = fmt::format("it took more than {} minutes",
                                        timeout.cpu_limit / std::chrono::minutes(1));
      } else if (limits.may_write && size_of_folder(limits.folder) > max_built_bytes) {
        tried.why_stopped = fmt::format("it wrote more than {} GB", max_built_bytes >> 30);
      }
      if (!tried.why_stopped.empty()) break;  // and with `processes` it ends
    }
  }
  tried.output = visible(fmt::format("{}", fmt::join(last_lines(output, build_lines), "\n")));
  return tried;
}

// The command for a program in several files: all that end like the one by which it is known, in
// its place. Nothing where there are no more; the tests of Go are no part of a program.
std::vector<std::string> build_of_all_files(const LabProgram& program, const fs::path& work) {
  std::vector<std::string> more;
  for (const auto& entry : fs::directory_iterator(work)) {
    const std::string name = entry.path().filename().string();
    const bool is_source =
        entry.is_regular_file() && entry.path().extension() == fs::path(program.file).extension();
    if (is_source && !strings::is_among(name, program.build) && !name.ends_with("_test.go"))
      more.push_back(name);
  }
  if (more.empty() || !strings::is_among(program.file, program.build)) return {};
  std::sort(more.begin(), more.end());
  std::vector<std::string> command = program.build;
  command.insert(std::find(command.begin(), command.end(), program.file) + 1, more.begin(),
                 more.end());
  return command;
}

Confinement limits_of_build(Confinement limits) {
  limits.may_write = true;
  limits.disk_mb = std::max(limits.disk_mb, 1'024);  // compilers keep what they make
  limits.memory_mb = std::max(limits.memory_mb, 2'048);
  return limits;
}

void note_build(const std::string& name, const ConfinedRun& tried, BuiltSubmission& in) {
  in.staff_problem = sandbox_error_in(tried.output);
  if (!in.staff_problem.empty() || (tried.why_stopped.empty() && tried.exit_code == 0)) return;
  if (lacks_module(tried.output)) return note_missing_module(tried.output, in);
  in.refusal = fmt::format("Your work does not build: `{}` {}.\n\n{}\n", name,
                           tried.why_stopped.empty()
                               ? fmt::format("ended with exit code {}", tried.exit_code)
                               : "was stopped because " + tried.why_stopped,
                           tried.output);
}

// Only exit code 1 says that the student is at fault. The sheets state no limit for the build.
void note_mit_build(const ConfinedRun& tried, BuiltSubmission& in) {
  if (tried.why_stopped.empty() && (tried.exit_code == 0 || tried.exit_code == 1)) {
    return note_build("go build", tried, in);
  }
  in.staff_problem = sandbox_error_in(tried.output);
  if (!in.staff_problem.empty()) return;
  const std::string why =
      tried.why_stopped.empty() ? tried.output : "It was stopped because " + tried.why_stopped;
  in.staff_problem = "the submission could not be built. " + why;
  in.refusal = fmt::format(
      "Your work was not graded, because faultrig could not build it. The course staff can see "
      "this message.\n\n{}\n",
      why);
}

// Returns false if the program has to be built as it is and run in a VM.
bool build_for_simulator(const LabProgram& program, const Confinement& limits,
                         const fs::path& folder, BuiltSubmission& in, const BuildControl& control) {
  GoBuild go;
  try {
    go = prepare_go_build(program, limits.folder, folder);
  } catch (const EnvironmentError& error) {
    in.staff_problem = error.what();
    return true;
  }
  give_to(limits.user, limits.folder);
  const ConfinedRun tried =
      run_confined(limits, go.command, folder / "build.txt", control.limit, go.goroot);
  control.clean_up();
  fs::remove_all(go.toolbox);
  give_to(0, limits.folder);
  if (tried.exit_code == needs_newer_go) {
    in.missing_tool = tried.output;
  } else if (tried.exit_code != 0 && strings::contains(tried.output, "requires go >= ")) {
    in.missing_tool = newer_go_needed(go.version, limits.folder, tried.output);
  } else if (program.kit == mit_kit) {
    note_mit_build(tried, in);
  } else if (tried.exit_code != cannot_be_simulated) {
    note_build(fmt::format("{}", fmt::join(program.build, " ")), tried, in);
  } else if (program.has_threads) {
    in.for_staff.push_back("the work runs in a VM, with few seeds: " + tried.output);
    return false;
  } else {
    in.staff_problem = tried.output;
  }
  return true;
}

void write_manifests(const Lab& lab, const LabProgram& program, const Confinement& limits,
                     const std::string& manifest) {
  write_file(manifest, submission_manifest(lab, program, limits));
  for (const LabItem& item : lab.items) {
    if (item.arguments.empty()) continue;
    LabProgram own = program;
    own.command.insert(own.command.end(), item.arguments.begin(), item.arguments.end());
    write_file(manifest_of_item(item, manifest), submission_manifest(lab, own, limits));
  }
}

void build(const LabProgram& program, const Confinement& limits, const fs::path& folder,
           BuiltSubmission& in, const BuildControl& control) {
  if (program.build.empty()) return;
  GoBuild go;
  try {
    if (is_stepped_go(program)) go = prepare_go_build(program, limits.folder, folder);
  } catch (const EnvironmentError& error) {
    in.staff_problem = error.what();
    return;
  }
  const auto run = [&](std::vector<std::string> command, const char* log) {
    command.insert(command.begin(), go.command.begin(), go.command.end());
    return run_confined(limits, command, folder / log, control.limit, go.goroot);
  };
  give_to(limits.user, limits.folder);
  ConfinedRun tried = run(program.build, "build.txt");
  const std::vector<std::string> all = build_of_all_files(program, limits.folder);
  // A Go file that nothing refers to may still have an init function.
  if ((tried.exit_code != 0 || is_stepped_go(program)) && tried.why_stopped.empty() &&
      !all.empty()) {
    const ConfinedRun again = run(all, "build-all.txt");
    // What the first attempt found undefined may be in the other files.
    const bool is_better = again.exit_code == 0 || strings::contains(tried.output, "undefined");
    if (is_better && again.why_stopped.empty()) tried = again;
  }
  control.clean_up();
  if (!go.toolbox.empty()) fs::remove_all(go.toolbox);
  give_to(0, limits.folder);
  if (is_stepped_go(program)) {
    in.missing_tool =
        newer_go_needed(go.version, limits.folder, tried.exit_code == 0 ? "" : tried.output + "\n");
    if (!in.missing_tool.empty()) return;
  }
  note_build(fmt::format("{}", fmt::join(program.build, " ")), tried, in);
}

// Chooses among the programs whose file is there. The kit of one with threads tells it from a
// stepped one.
const LabProgram* program_in(const Lab& lab, const std::function<bool(const fs::path&)>& is_there) {
  const LabProgram* first = nullptr;
  for (const LabProgram& program : lab.programs) {
    if (program.kit != mit_kit && !is_there(program.file)) continue;  // that kit searches itself
    const bool may_go_first = program.has_threads && !program.kit.empty();
    if (may_go_first && std::ranges::any_of(files_of_kit(program.kit), is_there)) {
      return &program;
    }
    if (first == nullptr) first = &program;
  }
  return first;
}

// So that the program speaks the protocol, whatever became of these files.
void add_kit(const std::string& kit, const fs::path& work) {
  for (const fs::path& file : files_of_kit(kit)) {
    const fs::path place = work / file;
    if (!fs::is_directory(place.parent_path())) fs::remove(place.parent_path());
    fs::remove_all(place);
    fs::create_directories(place.parent_path());
    copy_work_file(share_folder() / "kits" / kit / file, place);
  }
}

}  // namespace

void note_missing_module(const std::string& output, BuiltSubmission& in) {
  const bool is_kit = strings::contains_any(output, {"named 'faultrig'", "module './faultrig"});
  in.staff_problem =
      (is_kit ? "the submission needs a kit that the lab's `program.kit` does not name. "
              : "the submission needs a module that this host does not have. ") +
      output;
  in.refusal = fmt::format(
      "Your work was not graded, because it needs a module that the grading host does not have. "
      "The course staff will decide.\n\n{}\n",
      output);
}

std::vector<std::string> submissions_in(const Lab& lab, const fs::path& folder) {
  const auto has_program = [&](const fs::path& place) {
    // The packages of one solution to MIT's labs have files of the same name.
    return std::ranges::any_of(lab.programs, [&](const LabProgram& program) {
      std::error_code ignored;
      return program.kit != mit_kit && fs::exists(place / program.file, ignored);
    });
  };
  std::error_code error;
  if (!fs::is_directory(folder, error) || has_program(folder)) return {};
  std::vector<std::string> all;
  int with_program = 0;
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename().string();
    if (!entry.is_directory(error) || name.starts_with('.') || name == "grades" || name == "runs" ||
        name == "__MACOSX") {
      continue;
    }
    all.push_back(entry.path().string());
    if (has_program(folder_with(entry.path(), lab.programs))) ++with_program;
  }
  std::ranges::sort(all);
  return with_program >= 2 ? all : std::vector<std::string>();
}

// As much as all its programs may have one by one, and never less than a compiler needs.
std::uint64_t memory_mb_for(const Lab& lab, unsigned at_once) {
  constexpr std::uint64_t for_compilers_mb = 4096;
  int nodes = 1;
  for (const LabItem& item : lab.items) {
    for (std::size_t i = 0; i < item.plan_count(); ++i)
      nodes = std::max(nodes, item.plan_at(i).nodes);
  }
  const std::uint64_t programs = static_cast<std::uint64_t>(nodes) * at_once;
  const auto mb_of_each = static_cast<std::uint64_t>(lab.limits.memory_mb) +
                          static_cast<std::uint64_t>(lab.limits.disk_mb);
  return std::max(for_compilers_mb, programs * mb_of_each);
}

std::string missing_tool_for(const Lab& lab, const fs::path& given) {
  const bool is_folder = fs::is_directory(given);
  if (is_folder && ::access(given.c_str(), R_OK | X_OK) != 0) return "";  // its grade says so
  const fs::path folder = is_folder ? folder_with(given, lab.programs) : given.parent_path();
  const auto is_there = [&](const fs::path& file) {
    std::error_code ignored;
    return is_folder ? fs::is_regular_file(folder / file, ignored) : given.filename() == file;
  };
  const LabProgram* const program = program_in(lab, is_there);
  return program == nullptr ? "" : missing_program(*program, lab);
}

BuiltSubmission build_submission(const Lab& lab, const fs::path& given, const fs::path& folder,
                                 const std::string& group, const BuildControl& control) {
  BuiltSubmission in;
  const fs::path work = folder / "work";
  fs::create_directories(work);
  try {
    in.refusal = copy_given(lab, given, work);
  } catch (const fs::filesystem_error& error) {
    in.staff_problem = visible_line(error.what());  // the grader may not read it
    return in;
  }
  if (!in.refusal.empty()) return in;
  const auto is_there = [&work](const fs::path& file) { return fs::is_regular_file(work / file); };
  const LabProgram* const program = program_in(lab, is_there);
  if (program == nullptr) {
    in.refusal = what_is_missing(lab, work);
    return in;
  }
  const bool is_mit = program->kit == mit_kit;
  if (!is_mit && strings::trim(read_file(work / program->file)).empty()) {
    in.refusal = fmt::format("{} is empty: did you save it before submitting it?\n", program->file);
    return in;
  }
  const fs::path example = share_folder() / "kits" / program->kit / program->file;
  // A lab without a starter may well have the example as its solution.
  if (!lab.requests.empty() && !program->has_threads && fs::is_regular_file(example) &&
      fs::file_size(example) == fs::file_size(work / program->file) &&
      read_file(example) == read_file(work / program->file)) {
    in.refusal = fmt::format(
        "{} is the kit's example, not your own work. Start from `faultrig init {} --lab {}`.\n",
        program->file, program->kit, lab.name);
    return in;
  }
  in.missing_tool = missing_program(*program, lab);
  if (!in.missing_tool.empty()) return in;
  if (!is_mit && !program->kit.empty()) add_kit(program->kit, work);
  Confinement limits = lab.limits;
  limits.folder = fs::absolute(work).lexically_normal().string();
  limits.user = first_stranger + ::getpid();
  limits.hidden = {fs::absolute(lab.folder).lexically_normal().string(), share_folder().string()};
  limits.group = group;
  // Work that could say in the machine's name that it does not run would keep all points.
  ::setenv(confinement_token_variable, new_secret().c_str(), 1);
  const ConfinedRun told = run_confined(limits, {}, folder / "confinement.txt", control.limit);
  if (told.exit_code != 0) {
    in.staff_problem = told.output;
    return in;
  }
  if (!told.output.starts_with(confined_in_namespaces)) {
    in.for_staff.push_back("the work ran " + told.output);
  }
  in.program = program;
  LabProgram built = *program;
  if (simulates_goroutines(built, lab) &&
      build_for_simulator(built, limits_of_build(limits), folder, in, control)) {
    built.has_threads = false;
  } else {
    in.missing_tool = missing_for_own_build(built, lab);
    if (!in.missing_tool.empty()) return in;
    build(built, limits_of_build(limits), folder, in, control);
  }
  in.has_threads = built.has_threads;
  in.manifest = (folder / "target.toml").string();
  write_manifests(lab, built, limits, in.manifest);
  return in;
}

}  // namespace faultrig

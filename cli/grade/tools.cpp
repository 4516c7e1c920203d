#include "cli/grade/tools.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <memory>
#include <numeric>
#include <span>

#include "campaign/grade/submission.hpp"
#include "campaign/seeds.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/commands.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/store.hpp"
#include "live/host/programs.hpp"
#include "live/machine/sha256.hpp"
#include "live/spawn/control_group.hpp"
#include "runner/bundled.hpp"
#include "runner/machine/graded_work.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> words_of_worker(const GradeFlags& flags, const GradingJob& order) {
  std::vector<std::string> command = {(programs_folder() / "faultrig").string(),
                                      "grade",
                                      flags.lab,
                                      order.work,
                                      "--worker",
                                      order.file,
                                      "--time",
                                      fmt::format("{}ms", order.time.count())};
  if (flags.seeds) command.insert(command.end(), {"--seeds", *flags.seeds});
  if (!flags.secret.empty()) command.insert(command.end(), {"--secret", flags.secret});
  if (order.counts_cpu_time) command.emplace_back("--worker-counts-cpu-time");
  if (flags.live) command.emplace_back("--live");
  command.insert(command.end(), {"--jobs", fmt::format("{}", order.jobs)});
  if (!order.control_group.empty()) {
    command.insert(command.end(), {"--control-group", order.control_group});
  }
  return command;
}

}  // namespace

ClassOptions class_options(const GradeFlags& flags, const Lab& lab, const Interruption& signals) {
  // Refused once, and not by every worker.
  if (flags.seeds) read_seed_range(*flags.seeds, "--seeds", max_lab_seeds);
  ClassOptions options;
  options.items = flags.items;
  options.time = flags.time ? parse_duration(*flags.time, "--time") : lab.time_limit;
  // Gradescope's timeout and a user's deadline are in real time.
  options.counts_cpu_time = !flags.time && flags.gradescope.empty();
  options.jobs = flags.jobs;
  options.version = version_text;
  options.cancellation = signals.cancellation();
  options.make_group = [&lab, above = flags.control_group](unsigned runs_at_once) {
    return control_group_for(lab, above, runs_at_once);
  };
  options.command_of_worker = [flags](const GradingJob& order) {
    return words_of_worker(flags, order);
  };
  return options;
}

void require_grading_tools(const Lab& lab, const std::vector<StudentSubmission>& works) {
  const fs::path helper = programs_folder() / confining_program;
  if (::access(helper.c_str(), X_OK) != 0) {
    throw EnvironmentError("cannot grade without", helper.string(), errno,
                           std::string(live::own_programs_remedy));
  }
  std::map<std::string, std::vector<std::string>> needed_by;
  for (const StudentSubmission& work : works) {
    const std::string program = missing_tool_for(lab, work.work);
    if (!program.empty()) needed_by[program].push_back(visible_line(work.name));
  }
  if (needed_by.empty()) return;
  std::vector<std::string> lines;
  for (auto& [program, names] : needed_by) {
    const std::size_t count = names.size();
    names.resize(std::min<std::size_t>(count, 3));
    lines.push_back(fmt::format("`{}`, which {} of {} submissions need{} ({}{})", program, count,
                                works.size(), count == 1 ? "s" : "", fmt::join(names, ", "),
                                count > names.size() ? " ..." : ""));
  }
  const std::string remedy =
      needed_by.contains(missing_vm_backend) ? why_vms_cannot_start() : "install it";
  throw EnvironmentError("cannot grade, because this host is missing",
                         fmt::format("{}", fmt::join(lines, "; ")), 0,
                         remedy + ", then grade again; no submission was graded");
}

CgroupFolder control_group_for(const Lab& lab, const std::string& above, unsigned at_once) {
  if (above.empty()) return nullptr;
  const auto group =
      std::make_shared<const live::ControlGroup>(fs::absolute(above), memory_mb_for(lab, at_once));
  return {group, &group->folder()};
}

void derive_hidden_seeds(Lab& lab, const std::string& secret_file) {
  if (secret_file.empty()) return;
  constexpr std::size_t min_length = 16;
  std::string secret = read_file(secret_file);
  secret.erase(secret.find_last_not_of(" \t\r\n") + 1);
  if (secret.size() < min_length) {
    throw UsageError(
        fmt::format("the secret in {} is shorter than {} characters", secret_file, min_length),
        "make one with `head -c 24 /dev/urandom | base64 >FILE`");
  }
  if (lab.seeds.size() == lab.public_seeds) {
    throw UsageError(
        fmt::format("the lab `{}` has no hidden seeds to replace", lab.name),
        "hidden seeds are set in hidden.toml, which the student edition does not include");
  }
  // A seed selects a schedule by its remainder. It stays below 2^53, which JSON readers can hold.
  constexpr std::uint64_t max_seed = std::uint64_t{1} << 53, max_period = std::uint64_t{1} << 30;
  std::uint64_t period = 1;
  for (const LabItem& item : lab.items) {
    const std::uint64_t longer = std::lcm(period, std::uint64_t{item.plan_count() - item.variants});
    if (longer <= max_period) period = longer;
  }
  for (std::uint64_t& seed : std::span(lab.seeds).subspan(lab.public_seeds)) {
    const std::string digest = live::sha256(fmt::format("{}\n{}\n{}", lab.name, seed, secret));
    const std::uint64_t drawn = std::stoull(digest.substr(0, 16), nullptr, 16);
    seed = (drawn % (max_seed / period) * period) + (seed % period);
  }
}

void warn_of_public_seeds(const Lab& lab) {
  const std::filesystem::path shipped = share_folder() / "labs" / lab.name;
  if (!std::filesystem::exists(shipped / "hidden.toml")) return;
  const Lab original = read_lab(read_file(shipped / "lab.toml"), shipped.string(),
                                read_file(shipped / "hidden.toml"));
  if (!std::ranges::equal(std::span(lab.seeds).subspan(lab.public_seeds),
                          std::span(original.seeds).subspan(original.public_seeds))) {
    return;
  }
  fmt::print(stderr,
             "warning: anybody can read this lab's hidden seeds, because they ship with faultrig; "
             "use --secret FILE to derive different ones for your course\n");
}

}  // namespace faultrig

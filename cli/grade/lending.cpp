#include "cli/grade/lending.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <memory>

#include "campaign/grade/handed_in.hpp"
#include "campaign/seeds.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/commands.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "live/host/programs.hpp"
#include "live/spawn/control_group.hpp"
#include "runner/bundled.hpp"
#include "runner/machine/graded_work.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> words_of_worker(const GradeFlags& flags, const WorkerOrder& order) {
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
  if (flags.seeds) read_seed_range(*flags.seeds, "--seeds", most_lab_seeds);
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
  options.command_of_worker = [flags](const WorkerOrder& order) {
    return words_of_worker(flags, order);
  };
  return options;
}

void refuse_without_tools(const Lab& lab, const std::vector<ClassWork>& works) {
  const fs::path helper = programs_folder() / confining_program;
  if (::access(helper.c_str(), X_OK) != 0) {
    throw EnvironmentError("cannot grade without", helper.string(), errno,
                           std::string(live::own_programs_remedy));
  }
  std::map<std::string, std::vector<std::string>> needed_by;
  for (const ClassWork& work : works) {
    const std::string program = missing_for(lab, work.work);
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
      needed_by.contains(missing_machines) ? what_machines_lack() : "install it";
  throw EnvironmentError("cannot grade, because this host is missing",
                         fmt::format("{}", fmt::join(lines, "; ")), 0,
                         remedy + ", then grade again; no submission was graded");
}

GroupFolder control_group_for(const Lab& lab, const std::string& above, unsigned at_once) {
  if (above.empty()) return nullptr;
  const auto group =
      std::make_shared<const live::ControlGroup>(fs::absolute(above), memory_mb_for(lab, at_once));
  return {group, &group->folder()};
}

}  // namespace faultrig

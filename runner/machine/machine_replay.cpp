#include "runner/machine/machine_replay.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <string_view>
#include <vector>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/machine/kernel.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/machine/work_folder.hpp"
#include "runner/bundled.hpp"
#include "runner/interruption.hpp"
#include "runner/machine/vm_runner.hpp"
#include "runner/moved_target.hpp"
#include "runner/packages.hpp"
#include "runner/stored_reports.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* history_name = "history.jsonl";

// What the run depended on; nil where it has not told.
Value ingredients_of(const fs::path& run) {
  const fs::path file = run / "machine.json";
  if (!fs::exists(file)) return {};
  try {
    return parse_json(read_file(file));
  } catch (const JsonError& error) {
    throw UsageError(fmt::format("{} is damaged: {}", file.string(), error.what()),
                     "the run's plan.toml can still be run");
  }
}

live::RequestLog stages_in(const fs::path& run, std::string_view name) {
  const Value was = ingredients_of(run);
  const Value* const stages = was.find(name);
  live::RequestLog course;
  if (stages == nullptr || !stages->is_list()) return course;
  for (const Value& stage : stages->as_list()) {
    if (stage.is_string()) course.push_back(stage.as_string());
  }
  return course;
}

// Empty when both are the same.
std::string first_difference_of_lines(std::string_view stored, std::string_view now,
                                      const std::string& name) {
  const auto take = [](std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    return line;
  };
  for (int number = 1; !stored.empty() || !now.empty(); ++number) {
    const std::string_view line = take(stored), other = take(now);
    if (line == other) continue;
    const auto words = [](std::string_view text) {
      return text.empty() ? std::string("missing") : visible_line(std::string(text));
    };
    return fmt::format("line {} of {} was\n  {}\nand is now\n  {}", number, name, words(line),
                       words(other));
  }
  return "";
}

// By the history first: what else differs follows from it, or is beside it.
std::string difference_of_folders(const fs::path& stored, const fs::path& now) {
  const auto text_of = [](const fs::path& file) {
    return fs::exists(file) ? read_file(file) : std::string();
  };
  std::string first = first_difference_of_lines(text_of(stored / history_name),
                                                text_of(now / history_name), history_name);
  if (!first.empty()) return first;
  std::vector<std::string> others;
  for (const auto& entry : fs::recursive_directory_iterator(now)) {
    const std::string name = entry.path().lexically_relative(now).string();
    if (!entry.is_regular_file() || name == "machine.json") continue;
    if (was_report_rewritten(stored, name)) continue;
    if (text_of(stored / name) != read_file(entry.path())) others.push_back(name);
  }
  std::ranges::sort(others);
  if (others.empty()) return "";
  return fmt::format("the history is identical, but these files differ: {}",
                     fmt::join(others, ", "));
}

VmOutcome repeat_into(const fs::path& folder, const live::VmConfig& parts, const StoredRun& stored,
                      const Interruption& interruption) {
  VmOutcome outcome = execute_in_vm(
      {parts, stored.plan, stored.repeat_with, folder, false, branch_prefix_of(stored.folder),
       stages_in(stored.folder, "course")},
      [](std::string_view) {}, [&] { return interruption.cancellation().reason().why; });
  if (!outcome.end.why.empty() && interruption.cancellation().reason().why.empty()) {
    throw EnvironmentError("cannot reproduce the run:", outcome.end.why, 0);
  }
  return outcome;
}

// A digest from a run folder names a file to check, and so must not be an arbitrary path. A wrong
// digest that begins like a right one would only cause that file to be made again.
bool is_cached(const fs::path& file, const std::string& digest) {
  return digest.size() == 64 && digest.find_first_not_of("0123456789abcdef") == std::string::npos &&
         live::is_intact(file, digest);
}

// Nothing has to be made or fetched where image and kernel are still here, or came in a bundle.
std::optional<live::VmConfig> same_machine(const Value& was) {
  if (!was.is_map()) return std::nullopt;
  live::VmConfig parts;
  parts.cache = cache_folder() / "machine";
  parts.gate = live::gate_library(programs_folder());
  parts.memory_mb = static_cast<int>(was.integer_or("memory_mb", parts.memory_mb));
  const std::string image = was.string_or("image", ""), digest = was.string_or("kernel_digest", "");
  parts.image.file = live::image_file(parts.cache, image);
  parts.image.digest = image;
  parts.kernel = live::find_kernel(cache_folder() / "packages", was.string_or("kernel", "none"));
  if (parts.kernel.package.empty()) {
    parts.kernel = {was.string_or("kernel", ""), live::kernel_file(parts.cache, digest), {}};
  }
  const bool has_kernel = parts.kernel.image == live::kernel_file(parts.cache, digest)
                              ? is_cached(parts.kernel.image, digest)
                              : fs::exists(parts.kernel.image);
  if (!is_cached(parts.image.file, image) || !has_kernel) return std::nullopt;
  parts.image.bytes = fs::file_size(parts.image.file);
  live::require_vm_resources(parts.memory_mb, 1, parts.cache);
  return parts;
}

}  // namespace

live::VmConfig stored_vm_config(const StoredRun& stored) {
  const Value was = ingredients_of(stored.folder);
  if (std::optional<live::VmConfig> same = same_machine(was)) return *std::move(same);
  if (locate_target(stored.stored_target, fs::canonical(stored.folder)) != stored.stored_target) {
    throw EnvironmentError("cannot find", "the run's VM image in the cache", 0,
                           "it cannot be rebuilt from a target that has moved; unpack the run's "
                           "bundle, or make one with `faultrig bundle` where the run was made");
  }
  const RunPlan plan = read_plan_file((stored.folder / "plan.toml").string());
  live::VmConfig parts = prepare_vm(resolve_plan(plan, PlanSource::file, *plan.seed), 1);
  const std::string kernel = was.string_or("kernel", "");
  if (!kernel.empty() && kernel != parts.kernel.package) {
    unpacked_packages({kernel}, "Debian keeps old kernels at snapshot.debian.org");
    parts.kernel = live::find_kernel(cache_folder() / "packages", kernel);
  }
  const std::string image = was.string_or("image", "");
  const fs::path file = live::image_file(parts.cache, image);
  if (!image.empty() && fs::exists(file)) parts.image = {file, image, fs::file_size(file)};
  parts.memory_mb = static_cast<int>(was.integer_or("memory_mb", parts.memory_mb));
  return parts;
}

live::RequestLog branch_prefix_of(const fs::path& run) { return stages_in(run, "past"); }

live::RequestLog request_log_in_vm(const StoredRun& stored, const live::VmConfig& parts) {
  live::RequestLog course = stages_in(stored.folder, "course");
  if (!course.empty()) return course;
  if (!branch_prefix_of(stored.folder).empty()) {
    throw UsageError(fmt::format("`{}` does not record all the inputs of its VM",
                                 visible_line(stored.folder.string())),
                     "name the original run instead");
  }
  return past_until(live::SnapshotTime::max(), parts, stored.plan, stored.repeat_with);
}

std::string changed_vm_dependencies(const StoredRun& stored, const live::VmConfig& parts) {
  const Value was = ingredients_of(stored.folder);
  if (!was.is_map()) return "the stored run does not record what it depended on\n";
  std::string text;
  for (const auto& [name, now] : live::vm_input_digests(parts)) {
    const std::string then = was.string_or(name, "unknown");
    if (then == now) continue;
    text +=
        fmt::format("its {} was {}, and is now {}\n", name, visible_line(then), visible_line(now));
  }
  return text;
}

bool was_in_machine(const StoredRun& run) {
  return traits_of(run.plan.backend).runs_in_vm && run.plan.seed;
}

ExitCode replay_in_machine(const StoredRun& stored, bool compare, const OutputOptions& output) {
  const live::VmConfig parts = stored_vm_config(stored);
  const std::string name = visible_line(stored.folder.string());
  const std::string others = compare ? "" : changed_vm_dependencies(stored, parts);
  if (!others.empty()) {
    fmt::print(stderr,
               "{} may run differently here:\n"
               "{}{}\n",
               name, others, same_vm_advice);
  }
  const live::WorkFolder again(parts.cache), once_more(parts.cache);
  const Interruption interruption;
  const VmOutcome outcome = repeat_into(again.path(), parts, stored, interruption);
  fs::path before = stored.folder;
  if (compare && interruption.cancellation().reason().why.empty()) {
    repeat_into(once_more.path(), parts, stored, interruption);
    before = once_more.path();
  }
  if (const std::string why = interruption.cancellation().reason().why; !why.empty()) {
    fmt::print("{}: {}\n", name, why);
    return ExitCode::interrupted;
  }
  const std::string difference = difference_of_folders(before, again.path());
  if (!difference.empty()) {
    fmt::print("{}: {}: {}\n{}", name,
               compare ? "two runs of one seed differ" : "the replay differs", difference, others);
    return compare ? ExitCode::anomaly : ExitCode::unknown;
  }
  fmt::print(
      "{}: {}\n", name,
      compare ? "two runs agree in every byte" : "the same run again, every file byte for byte");
  if (compare) return ExitCode::valid;
  if (output.junit) write_file(*output.junit, outcome.junit);
  if (output.html) write_file(*output.html, read_file(again.path() / "report.html"));
  if (!output.quiet) {
    fmt::print("\n");
    print_vm_output(outcome, stored.plan, stored.folder, false);
  }
  return static_cast<ExitCode>(outcome.end.exit_code);
}

}  // namespace faultrig

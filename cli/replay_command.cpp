// `faultrig replay RUN`: a stored run once more, and whether it was the same.
#include <fmt/format.h>

#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>

#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/commands.hpp"
#include "experiment/simulated_run.hpp"
#include "harness/run/run_watch.hpp"
#include "harness/store.hpp"
#include "live/stepped/program_pool.hpp"
#include "reports/story/story.hpp"
#include "runner/machine/machine_replay.hpp"
#include "runner/run_messages.hpp"
#include "runner/run_reports.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {
namespace {

struct Repeated {
  JudgedRun run;
  std::string history;  // the events, as they would have been stored
};

// As the run in that folder stored it: the first release named no format in the first event.
std::string line_as_in(const std::filesystem::path& folder, const Event& event) {
  if (event.index != 0) return to_json_line(event);
  const std::string stored = read_file(folder / "history.jsonl");
  const std::string first = stored.substr(0, stored.find('\n'));
  const bool names_format = first.empty() || first.find(",\"format\":") != std::string::npos;
  return names_format ? to_stored_line(event) : to_json_line(event);
}

Repeated repeat(const StoredRun& stored, sim::RunTrace* recording) {
  Repeated repeated;
  SimulationExtras extras;
  extras.recording = recording;
  extras.on_event = [&](const Event& event) {
    repeated.history += line_as_in(stored.folder, event) + "\n";
  };
  const live::NewProcessScope new_processes;
  repeated.run = simulate(stored.plan, stored.manifest, extras);
  return repeated;
}

// Beside the events of clients a history file has lines for people: what clocks showed, say.
bool is_event(std::string_view line) {
  try {
    const Value event = parse_json(line);
    const Value* process = event.find("process");
    return process != nullptr && process->is_integer();
  } catch (const JsonError&) {
    return true;  // torn or damaged: it is to differ from whatever stands there now
  }
}

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  return line;
}

// The first event of the stored history that is another one in `repeated`; empty when all agree.
std::string difference_of_histories(std::string_view stored, std::string_view repeated) {
  for (int number = 1; !stored.empty(); ++number) {
    const std::string_view line = take_line(stored);
    if (!is_event(line)) continue;
    const std::string_view now = take_line(repeated);
    if (line != now) {
      return fmt::format("line {} of history.jsonl was\n  {}\nand is now\n  {}", number, line,
                         now.empty() ? "missing" : now);
    }
  }
  return repeated.empty() ? "" : "the stored history.jsonl is shorter than the replayed history";
}

// Two runs of this very program, step by step.
std::string difference_between_two(const StoredRun& stored) {
  sim::RunTrace first;
  sim::RunTrace second;
  repeat(stored, &first);
  repeat(stored, &second);
  return first_difference(first, second);
}

// Why the run that was repeated is not the stored one.
ExitCode explain_difference(const StoredRun& stored, const std::string& what) {
  const std::string folder = visible_line(stored.folder.string());
  if (is_of_another_release(stored)) {
    fmt::print("{}", only_its_release_can("repeat", stored));
    return ExitCode::unknown;
  }
  if (stored.digest.empty() || !stored.interrupted.empty()) {
    fmt::print(
        "{}: the stored run was cut short ({}), and the replay continues past that point\n", folder,
        stored.interrupted.empty() ? "its end was not recorded" : visible_line(stored.interrupted));
    return ExitCode::unknown;
  }
  fmt::print("{}: the replay differs from the stored run: {}\n", folder, visible(what));
  const std::string difference = difference_between_two(stored);
  if (difference.empty()) {
    fmt::print(
        "two fresh replays are identical, so the program is deterministic; the stored run came "
        "from a different build of faultrig {} or of the target, or its folder was modified\n",
        version_text);
  } else {
    fmt::print("{}\n", visible(difference));
  }
  return ExitCode::unknown;
}

ExitCode compare_two(const StoredRun& stored) {
  const std::string difference = difference_between_two(stored);
  if (difference.empty()) {
    fmt::print("{}: two replays are identical in every step and every random choice\n",
               visible_line(stored.folder.string()));
    return ExitCode::valid;
  }
  fmt::print("{}: two runs with the same seed differ\n{}\n", visible_line(stored.folder.string()),
             visible(difference));
  return ExitCode::anomaly;
}

}  // namespace

ExitCode replay_command(const ReplayFlags& flags) {
  const StoredRun stored = read_stored_run(flags.run, flags.target);
  const OutputOptions output{.quiet = flags.quiet, .junit = flags.junit, .html = flags.html};
  if (was_in_machine(stored)) return replay_in_machine(stored, flags.compare, output);
  expect_simulated(stored);
  if (flags.compare) return compare_two(stored);
  const Repeated repeated = repeat(stored, nullptr);
  const std::string& digest = repeated.run.record.simulation->digest;
  if (digest != stored.digest) {
    return explain_difference(stored, fmt::format("digest {} instead of {}", digest,
                                                  stored.digest.empty() ? "none" : stored.digest));
  }
  const auto history_file = stored.folder / "history.jsonl";
  std::string history_words;
  if (std::filesystem::exists(history_file)) {
    const std::string difference =
        difference_of_histories(read_file(history_file), repeated.history);
    // Another release may write the same events in other words.
    if (!difference.empty() && !is_of_another_release(stored)) {
      return explain_difference(stored, difference);
    }
    if (difference.empty()) history_words = ", the same history byte for byte";
  }
  fmt::print("{}: the same run again: digest {}, {} steps, {} operations{}\n",
             visible_line(stored.folder.string()), digest, repeated.run.record.simulation->steps,
             repeated.run.history.operations().size(), history_words);
  if (is_of_another_release(stored)) {
    fmt::print("{}\n", both_releases(stored));
  }
  const ExitCode code = exit_code_of(repeated.run.judgement.validity);
  Report report = report_of(repeated.run, code);
  if (!flags.quiet) fmt::print("\n{}", story(report));
  std::optional<PageExtras> extras;
  if (flags.html) extras.emplace(report, stored.folder).lend_to(report);
  write_named_files(report, output);
  std::fflush(stdout);
  return code;
}

}  // namespace faultrig

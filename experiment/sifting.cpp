#include "experiment/sifting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <unordered_map>
#include <utility>

#include "checkers/guarded_check.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/promises.hpp"
#include "harness/backend_traits.hpp"
#include "workloads/set.hpp"

namespace faultrig {
namespace {

constexpr std::string_view index_field = R"({"index":)";
constexpr Duration around_a_suspect = std::chrono::seconds(2);
constexpr Duration shortest_kept = std::chrono::seconds(1);
constexpr std::int64_t many_operations = 10'000'000;

struct StoredLine {
  std::string_view text;
  Time at{};
  std::optional<std::size_t> operation;  // its place in the history; none: a line of the nemesis
};

History read_stored_lines(std::string_view text, std::vector<StoredLine>& lines) {
  HistoryBuilder builder("history.jsonl");
  std::unordered_map<ProcessId, std::size_t> in_flight;
  std::size_t operations = 0;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (!line.starts_with(index_field)) {
      lines.push_back({line, Time(parse_json(line).integer_or("time", 0)), std::nullopt});
      continue;
    }
    const Event event = event_from_json_line(line);
    builder.add(event, std::ssize(lines) + 1);
    if (event.type == EventType::invoke) in_flight[event.process] = operations++;
    lines.push_back({line, event.time, in_flight[event.process]});
  }
  return builder.finish();
}

// Returns what is certain. The times of the operations that are only suspected join `suspects`.
std::string certain_of(const Verdict& verdict, std::vector<Time>& suspects) {
  const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
  if (broken == nullptr) return verdict.reasons.front();
  for (const BrokenProperties::Finding& finding : broken->findings) {
    if (finding.property != "lost" && finding.property != "vanished") return finding.words;
    if (!finding.operations.empty()) suspects.push_back(finding.operations.front().invoke_time);
  }
  return "";
}

std::vector<bool> old_ones(std::span<const Operation> operations, Time before,
                           const std::vector<Time>& suspects) {
  std::vector<bool> old;
  old.reserve(operations.size());
  for (const Operation& operation : operations) {
    const auto is_near = [&](Time suspect) {
      return std::chrono::abs(operation.invoke_time - suspect) <= around_a_suspect;
    };
    old.push_back(operation.complete_time.value_or(Time::max()) < before &&
                  std::ranges::none_of(suspects, is_near));
  }
  return old;
}

std::string why_set_is_too_large(const RunPlan& plan) {
  constexpr double gigabyte = 1e9;
  const double bytes = bytes_of_long_set(plan, plan.rate);
  if (bytes <= gigabyte) return "";
  std::int64_t rate = plan.rate;
  while (rate > 1 && bytes_of_long_set(plan, rate) > gigabyte) rate = rate * 9 / 10;
  return fmt::format(
      "every read returns all elements of the set, so this run needs about {:.0f} GB of memory "
      "despite --keep-last; with --rate {} it needs {:.1f} GB, and `register`, `queue` and `bank` "
      "do not grow this way",
      bytes / gigabyte, rate, bytes_of_long_set(plan, rate) / gigabyte);
}

}  // namespace

std::string LineNumbers::next(std::string_view line) {
  if (!line.starts_with(index_field)) return std::string(line);
  const std::string_view rest = line.substr(line.find(','));
  std::string numbered = fmt::format("{}{}{}", index_field, events_, rest);
  // The first event names the format of the file.
  if (events_++ == 0 && numbered != line) {
    numbered.insert(numbered.size() - 1, fmt::format(R"(,"format":{})", history_format));
  }
  return numbered;
}

PruneResult check_and_prune(std::string_view text, const Workload& workload, Time before,
                            const CheckBudget& budget) {
  std::vector<StoredLine> lines;
  const History history = read_stored_lines(text, lines);
  PruneResult sifted;
  sifted.complete_from = before;
  std::vector<Time> suspects;
  for (const auto& checker : workload.checkers) {
    const Verdict verdict = guarded_check(*checker, history, budget);
    if (verdict.validity == Validity::invalid) sifted.anomaly = certain_of(verdict, suspects);
    if (!sifted.anomaly.empty()) return sifted;
    // The others are unknown for what a history lacks so far, which its end will tell.
    if (verdict.validity == Validity::unknown && is_promise(verdict.checker)) {
      sifted.doubts.push_back(verdict.reasons.front());
    }
  }
  const auto operations = history.operations();
  const std::vector<bool> goes = workload.sieve(operations, old_ones(operations, before, suspects));
  sifted.dropped = std::count(goes.begin(), goes.end(), true);
  if (sifted.dropped == 0) sifted.doubts.clear();  // it is all there to be checked again
  for (const StoredLine& line : lines) {
    if (line.operation ? goes[*line.operation] : line.at < before) continue;
    sifted.text += sifted.numbers.next(line.text);
    sifted.text += '\n';
  }
  return sifted;
}

void validate_keep_last(const RunPlan& plan, const Workload& workload) {
  if (plan.keep_last.count() == 0) return;
  const auto refuse = [&](const std::string& what, const std::string& remedy) {
    throw place_of(plan, "run.keep_last_ms").error(what, remedy);
  };
  if (plan.keep_last < std::max<Duration>(shortest_kept, plan.timeout)) {
    refuse("--keep-last is shorter than one second or than the request timeout",
           "try --keep-last 2m");
  }
  if (traits_of(plan.backend).is_deterministic) {
    refuse("a deterministic run is compared by its whole history, so no operations can be dropped",
           "omit --keep-last; many seeds find more bugs than one long run");
  }
  if (!workload.sieve) {
    refuse(fmt::format(
               "workload `{}` is checked on its whole history, so no operations can be dropped",
               plan.workload),
           "--keep-last works with `register`, `set`, `queue`, and `bank` without --consistency");
  }
  const std::pair<const char*, bool> others[] = {
      {"--capture", plan.capture},
      {"--limits", !plan.limits.empty()},
      {"--availability", !plan.availability.empty()},
      {"--challenge", !plan.challenge.empty()},
      {"a script of operations", !plan.workload_script.empty()}};
  for (const auto& [name, is_given] : others) {
    if (is_given)
      refuse(fmt::format("{} needs the whole run", name), "omit either it or --keep-last");
  }
}

std::string long_history_warning(const RunPlan& plan) {
  if (plan.keep_last.count() > 0 && plan.workload == "set") return why_set_is_too_large(plan);
  const std::int64_t operations = plan.duration.count() / 1'000 * plan.rate;
  if (plan.keep_last.count() > 0 || operations < many_operations) return "";
  return fmt::format(
      "this run will make {} million operations, all of which must fit in memory when it is "
      "checked; --keep-last 2m checks and drops them during the run",
      operations / 1'000'000);
}

}  // namespace faultrig

#include "campaign/suite/assess.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

#include "experiment/exit_code.hpp"

namespace faultrig {
namespace {

// "stale-read" and "Stale read" are one name.
std::string plain_name(std::string_view name) {
  std::string text;
  for (const char c : name) {
    const bool is_gap = c == '-' || c == '_';
    text += is_gap ? ' ' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return text;
}

bool shows(const CellResult& result, const std::string& anomaly) {
  const std::string wanted = plain_name(anomaly);
  return std::any_of(result.findings.begin(), result.findings.end(), [&](const std::string& found) {
    return plain_name(found).find(wanted) != std::string::npos;
  });
}

std::string below_floor(const CellResult& result, const Floors& floors) {
  const auto words = [](std::uint64_t is, std::uint64_t least, const char* what) {
    return fmt::format("only {} {}, but at least {} are required", is, what, least);
  };
  if (result.operations < floors.operations) {
    return words(result.operations, floors.operations, "operations succeeded");
  }
  if (result.faults == "none") return "";
  if (result.faults_effective < floors.faults) {
    return words(result.faults_effective, floors.faults, "faults took effect");
  }
  if (result.updates_under_faults < floors.updates_under_faults) {
    return words(result.updates_under_faults, floors.updates_under_faults,
                 "updates succeeded under faults");
  }
  return "";
}

void judge_anomaly(CellResult& result, const Expectation& expectation) {
  const std::string found =
      result.findings.empty() ? "an anomaly" : fmt::format("{}", fmt::join(result.findings, ", "));
  if (!expectation.is_anomaly) {
    result.standing = Standing::anomaly;
    result.reason = result.headline.empty() ? found : result.headline;
  } else if (expectation.anomaly.empty() || shows(result, expectation.anomaly)) {
    result.standing = Standing::expected;
    result.reason = found + ", as expected";
  } else {
    result.standing = Standing::anomaly;
    result.reason = fmt::format("expected `{}`, but found {}", expectation.anomaly, found);
  }
}

void judge_valid(CellResult& result, const Expectation& expectation) {
  if (expectation.is_anomaly) {
    result.standing = Standing::missing_anomaly;
    result.reason = fmt::format(
        "expected {}, but the run is valid",
        expectation.anomaly.empty() ? std::string("an anomaly") : "`" + expectation.anomaly + "`");
    return;
  }
  result.reason = below_floor(result, expectation.floors);
  result.standing = result.reason.empty() ? Standing::passed : Standing::too_little;
}

bool ended_with(const CellResult& result, ExitCode code) {
  return result.exit_code == static_cast<int>(code);
}

void judge_other(CellResult& result) {
  constexpr int by_signal = 128;  // and more, as shells say it
  const bool is_refusal =
      ended_with(result, ExitCode::environment) || ended_with(result, ExitCode::usage);
  const bool is_crash = result.exit_code > by_signal || result.exit_code < 0;
  result.standing = is_refusal                                  ? Standing::environment
                    : ended_with(result, ExitCode::interrupted) ? Standing::not_run
                    : is_crash                                  ? Standing::crashed
                                                                : Standing::unknown;
  result.reason =
      result.headline.empty() ? fmt::format("exit code {}", result.exit_code) : result.headline;
}

void apply_quarantine(CellResult& result, const Expectation& expectation, std::string_view today) {
  if (expectation.quarantine.empty() || is_good_news(result.standing)) return;
  if (result.standing == Standing::not_run) return;
  if (!expectation.until.empty() && today > expectation.until) {
    result.reason += fmt::format(" (the quarantine ended on {})", expectation.until);
    return;
  }
  result.reason = fmt::format("{}: {} (quarantine: {}{})", to_string(result.standing),
                              result.reason, expectation.quarantine,
                              expectation.until.empty() ? "" : ", until " + expectation.until);
  result.standing = Standing::quarantined;
}

}  // namespace

bool breaks_promise_of_plan(const CellResult& result) {
  return result.verdict == Validity::valid && ended_with(result, ExitCode::unknown);
}

void assess(CellResult& result, const Expectation& expectation, std::string_view today) {
  result.reason.clear();
  result.fingerprint.clear();
  if (result.verdict == Validity::invalid) {
    judge_anomaly(result, expectation);
    const std::string& first = result.findings.empty() ? result.headline : result.findings.front();
    result.fingerprint = fmt::format("{} {}: {}", result.target, result.workload, first);
  } else if (result.exit_code == 0 || (expectation.is_anomaly && breaks_promise_of_plan(result))) {
    judge_valid(result, expectation);
  } else {
    judge_other(result);
  }
  apply_quarantine(result, expectation, today);
}

}  // namespace faultrig

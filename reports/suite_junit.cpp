#include "reports/suite_junit.hpp"

#include <fmt/format.h>

#include <map>

#include "reports/escape.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_body = 64'000;

enum class CaseResult { passed, skipped, failure, error };

CaseResult case_result(const CellResult& cell, const Gate& gate) {
  const auto unless = [](bool passes) { return passes ? CaseResult::skipped : CaseResult::error; };
  switch (cell.standing) {
    case Standing::passed:
    case Standing::expected:
      return CaseResult::passed;
    case Standing::quarantined:
    case Standing::not_run:
      return CaseResult::skipped;
    case Standing::unknown:
      return unless(gate.unknown_passes);
    case Standing::environment:
      return unless(gate.environment_passes);
    case Standing::missing_anomaly:
      return gate.missing_anomaly_passes ? CaseResult::skipped : CaseResult::failure;
    case Standing::too_little:
    case Standing::crashed:
      return CaseResult::error;
    case Standing::anomaly:
      return CaseResult::failure;
  }
  return CaseResult::error;
}

std::string case_body(const CellResult& cell) {
  std::string text = cell.reason + "\n\n" + cell.story;
  if (!cell.repeat_with.empty() && cell.story.find(cell.repeat_with) == std::string::npos) {
    text += "\nReproduce with: " + cell.repeat_with + "\n";
  }
  if (text.size() <= longest_body) return text;
  return text.substr(0, longest_body) + "\n... truncated; the full text is in the run's folder\n";
}

// "[[ATTACHMENT|path]]" is how Jenkins and GitLab find a file that belongs to a case.
std::string attachment(const CellResult& cell, const std::string& folder) {
  if (cell.page.empty()) return "";
  return fmt::format("      <system-out>[[ATTACHMENT|{}]]</system-out>\n",
                     escape_markup(folder + "/" + cell.page));
}

std::string case_of(const CellResult& cell, CaseResult result, const std::string& folder) {
  std::string text = fmt::format("    <testcase classname=\"{}.{}\" name=\"{}\" time=\"{:.3f}\">\n",
                                 escape_markup(cell.target), escape_markup(cell.workload),
                                 escape_markup(cell.id), cell.seconds);
  const std::string reason = escape_markup(cell.reason);
  if (result == CaseResult::skipped)
    text += fmt::format("      <skipped message=\"{}\"/>\n", reason);
  if (result == CaseResult::failure || result == CaseResult::error) {
    const char* tag = result == CaseResult::failure ? "failure" : "error";
    text += fmt::format("      <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n{4}", tag,
                        to_string(cell.standing), reason, escape_markup(case_body(cell)),
                        attachment(cell, folder));
  }
  // An anomaly that was expected looks like a plain pass otherwise.
  if (result == CaseResult::passed && !reason.empty()) {
    text += fmt::format("      <system-out>{}</system-out>\n", reason);
  }
  return text + "    </testcase>\n";
}

struct JunitSuite {
  std::string cases;
  std::map<CaseResult, int> counts;
  int tests = 0;
  double seconds = 0;
};

}  // namespace

std::string suite_junit(const SuiteResults& results, const std::string& folder) {
  std::map<std::string, JunitSuite> suites;
  for (const CellResult& cell : results.cells) {
    const CaseResult result = case_result(cell, results.gate);
    JunitSuite& suite = suites[cell.target + " " + cell.workload];
    suite.cases += case_of(cell, result, folder);
    ++suite.counts[result];
    ++suite.tests;
    suite.seconds += cell.seconds;
  }
  std::string text =
      fmt::format("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"{}\">\n",
                  escape_markup(results.suite));
  for (auto& [name, suite] : suites) {
    text += fmt::format(
        "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\" "
        "time=\"{:.3f}\" timestamp=\"{}\">\n{}  </testsuite>\n",
        escape_markup(name), suite.tests, suite.counts[CaseResult::failure],
        suite.counts[CaseResult::error], suite.counts[CaseResult::skipped], suite.seconds,
        escape_markup(results.started_at), suite.cases);
  }
  return text + "</testsuites>\n";
}

}  // namespace faultrig

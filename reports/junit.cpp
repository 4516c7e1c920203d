#include "reports/junit.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "reports/story/story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

double run_seconds(const RunRecord* record) {
  const Time length = record != nullptr && record->ended ? *record->ended : Time{};
  return std::chrono::duration<double>(length).count();
}

// "partition, kill on local": what tells two runs of one workload apart.
std::string circumstances(const RunRecord& record) {
  std::vector<std::string> faults = record.plan.faults;
  if (is_scripted(record.plan)) faults = {"scripted faults"};
  return fmt::format("{} on {}",
                     faults.empty() ? "no faults" : fmt::format("{}", fmt::join(faults, ", ")),
                     record.plan.backend);
}

std::string result_of(const Report& report, const Verdict& verdict) {
  if (verdict.validity == Validity::valid) return "";
  Report one = report;
  one.verdicts = std::span<const Verdict>(&verdict, 1);
  one.validity = verdict.validity;
  const std::string tag = verdict.validity == Validity::invalid ? "failure" : "error";
  const std::string reason = verdict.reasons.empty() ? "no reason given" : verdict.reasons.front();
  return fmt::format("      <{} message=\"{}\">{}</{}>\n", tag, escape_markup(reason),
                     escape_markup(story(one)), tag);
}

}  // namespace

std::string junit_suite(const Report& report) {
  const auto count = [&](Validity validity) {
    return std::count_if(report.verdicts.begin(), report.verdicts.end(),
                         [&](const Verdict& verdict) { return verdict.validity == validity; });
  };
  const RunRecord* record = report.record;
  std::string suite = report.source.empty() ? "history" : report.source, name_end, started;
  if (record != nullptr) {
    suite = fmt::format("{} {}", record->plan.target, record->plan.workload);
    name_end = fmt::format(" ({})", circumstances(*record));
    started = fmt::format(" timestamp=\"{}\"", escape_markup(record->started_at));
  }
  const double length = run_seconds(record);
  std::string text = fmt::format(
      "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" time=\"{:.3f}\"{}>\n",
      escape_markup(suite + name_end), report.verdicts.size(), count(Validity::invalid),
      count(Validity::unknown), length, started);
  for (const Verdict& verdict : report.verdicts) {
    text += fmt::format("    <testcase classname=\"faultrig.{}\" name=\"{}\" time=\"{:.3f}\">\n",
                        escape_markup(suite), escape_markup(verdict.checker),
                        length / static_cast<double>(report.verdicts.size()));
    text += result_of(report, verdict);
    text += "    </testcase>\n";
  }
  return text + "  </testsuite>\n";
}

std::string junit_suite(const std::string& file, const std::string& error) {
  return fmt::format(
      "  <testsuite name=\"{0}\" tests=\"1\" failures=\"0\" errors=\"1\" time=\"0.000\">\n"
      "    <testcase classname=\"faultrig.{0}\" name=\"history\" time=\"0.000\">\n"
      "      <error message=\"{1}\"/>\n    </testcase>\n  </testsuite>\n",
      escape_markup(file), escape_markup(error));
}

std::string junit_document(const std::vector<std::string>& suites) {
  return fmt::format("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n{}</testsuites>\n",
                     fmt::join(suites, ""));
}

std::string junit_xml(const Report& report) { return junit_document({junit_suite(report)}); }

}  // namespace faultrig

#include "runner/stored_reports.hpp"

#include <algorithm>
#include <utility>

#include "checkers/history/json.hpp"
#include "experiment/checked_run.hpp"
#include "experiment/exit_code.hpp"
#include "experiment/run_folder.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "reports/html.hpp"
#include "reports/story/story.hpp"
#include "runner/run_messages.hpp"
#include "runner/run_reports.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view hints_name = "hints", told_name = "told_later";

// The sentences come before the run's own hints, and stand alone as well, to be found again.
void store_sentences(const fs::path& file, const std::vector<std::string>& sentences) {
  const Value stored = parse_json(read_file(file));
  const Value* const before = stored.find(told_name);
  Value::List told(sentences.begin(), sentences.end());
  Value::List hints = told;
  Value::Map fields;
  for (const auto& [name, value] : stored.as_map()) {
    if (name == told_name) continue;
    if (name != hints_name || !value.is_list()) {
      fields.emplace_back(name, value);
      continue;
    }
    for (const Value& hint : value.as_list()) {
      const bool is_ours =
          before != nullptr && before->is_list() && std::ranges::count(before->as_list(), hint) > 0;
      if (!is_ours) hints.push_back(hint);
    }
  }
  fields.emplace_back(hints_name, Value(std::move(hints)));
  fields.emplace_back(told_name, Value(std::move(told)));
  write_file(file, Value(std::move(fields)).to_string() + "\n");
}

}  // namespace

bool was_report_rewritten(const fs::path& run, const std::string& name) {
  const bool may_be = name == "run.json" || name == "story.txt" || name == "report.html";
  return may_be && read_optional_json(run / "run.json").find(told_name) != nullptr;
}

void add_to_reports(const fs::path& run, const std::vector<std::string>& sentences) {
  store_sentences(run / "run.json", sentences);
  const JudgedRun judged = check_run_folder(run);
  Report report = report_of(judged, exit_code_of(judged.judgement.validity, judged.record));
  const PageExtras extras(report, run);
  extras.lend_to(report);
  write_file(run / "story.txt", story(report));
  write_file(run / "report.html", html_report(report));
}

}  // namespace faultrig

#include "cli/newer_run.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/jsonl.hpp"
#include "checkers/history/shown_text.hpp"
#include "cli/commands.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "reports/html.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_version_size = 40;

void refuse_newer_lines(std::string_view text, std::int64_t known, const std::string& name) {
  for_each_json_line(text, [&](const Value& line) { reject_newer_format(line, known, name); });
}

// Little more than that is read: histories are long. Empty where the file cannot be read.
std::string first_line(const fs::path& file) {
  std::uint64_t read = 0;
  std::string line;
  while (true) {
    const std::string more = read_from(file, read);
    const std::size_t end = more.find('\n');
    line.append(more, 0, end);
    if (more.empty() || end != std::string::npos) return line;
  }
}

class Reading {
 public:
  explicit Reading(const fs::path& run) {
    if (!fs::is_directory(run)) {
      if (fs::is_regular_file(run)) knows_history(run);
      return;
    }
    const auto refuse_value = [&](const char* name, std::int64_t known) {
      look(name, [&] { reject_newer_format(read_optional_json(run / name), known, name); });
    };
    refuse_value("run.json", run_format);
    refuse_value("verdict.json", verdict_format);
    if (const fs::path plan = run / "plan.toml"; fs::exists(plan)) {
      look("plan.toml", [&] { refuse_newer_plan(read_file(plan), "plan.toml"); });
    }
    if (const fs::path faults = run / "faults.jsonl"; fs::exists(faults)) {
      look("faults.jsonl",
           [&] { refuse_newer_lines(read_file(faults), faults_format, "faults.jsonl"); });
    }
    const fs::path events = run / "history.jsonl";
    const bool is_known = fs::exists(events) && knows_history(events);
    if (is_newer() && is_known) read_history(events);
    version_ = read_optional_json(run / "run.json").string_or("version", "");
  }

  bool is_newer() const { return !newer_.empty(); }

  std::string page(const std::string& source) const {
    std::vector<std::string> reasons = newer_;
    reasons.push_back(fmt::format(
        "{}; this is {}. Use the version that wrote it, or a newer one",
        version_.empty() ? "the version of faultrig that wrote it is unknown"
                         : "faultrig " + shown(version_, max_version_size) + " wrote it",
        version_text));
    reasons.emplace_back(history_.empty() ? "none of it can be shown reliably"
                                          : "its history is in a known format, so it is shown "
                                            "below, but this version has not checked it");
    const std::vector<Verdict> verdicts = {
        {"format", Validity::unknown, "", std::move(reasons), {}, {}}};
    Report report{nullptr, history_.operations(), verdicts, Validity::unknown, 0, source};
    report.not_read = "This run was written by a newer faultrig and cannot be read by this version";
    return html_report(report);
  }

 private:
  void look(const char* name, const std::function<void()>& refuse) {
    try {
      refuse();
    } catch (const UsageError& error) {
      newer_.push_back(fmt::format("file {}: {}", name, error.message));
    }
  }
  // Only the first event of a history says its format.
  bool knows_history(const fs::path& file) {
    const std::string name = file.filename().string();
    const std::size_t before = newer_.size();
    look(name.c_str(), [&] { refuse_newer_lines(first_line(file), history_format, name); });
    return newer_.size() == before;
  }
  void read_history(const fs::path& file) {
    try {
      history_ = read_history_jsonl(read_file(file), file.filename().string()).history;
    } catch (const HistoryError&) {
      // Damaged as well, or no history of ours: it is not shown.
    }
  }

  std::vector<std::string> newer_;  // "file run.json: format 9 is newer than ..."
  std::string version_;
  History history_;
};

}  // namespace

std::optional<std::string> page_of_newer_run(const fs::path& run) {
  const Reading reading(run);
  return reading.is_newer() ? std::optional(reading.page(run.string())) : std::nullopt;
}

}  // namespace faultrig

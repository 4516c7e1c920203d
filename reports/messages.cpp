#include "reports/messages.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/invariants/set_full.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

double per_operation(std::uint64_t messages, const Report& report) {
  const RunRecord& record = *report.record;
  const auto operations = std::max<std::size_t>(
      1, operations_for_messages(report.operations, record.main_ended, record.plan.clients));
  return static_cast<double>(messages) / static_cast<double>(operations);
}

std::string count_words(const MessageCounts& counts, const Report& report) {
  std::string text = fmt::format("{:.1f} per operation between servers, {} in total",
                                 per_operation(counts.servers(), report), counts.servers());
  if (counts.services > 0) text += fmt::format(", {} of them with services", counts.services);
  return text + fmt::format("; {} with clients", counts.clients);
}

}  // namespace

std::vector<std::string> message_words(const Report& report) {
  std::vector<std::string> lines;
  if (report.record != nullptr && report.record->messages) {
    lines.push_back(count_words(*report.record->messages, report));
  }
  std::string times;
  for (const Verdict& verdict : report.verdicts) {
    for (const auto& [name, figure] : verdict.statistics) {
      if (!name.ends_with(until_visible)) continue;
      times += fmt::format("{}{} {}", times.empty() ? "" : ", ",
                           name.substr(0, name.size() - until_visible.size()), figure);
    }
  }
  if (!times.empty()) lines.push_back("time until an addition is visible everywhere: " + times);
  return lines;
}

Value messages_value(const Report& report) {
  if (report.record == nullptr || !report.record->messages) return {};
  const MessageCounts& counts = *report.record->messages;
  return Value::map({{"servers", counts.servers()},
                     {"servers_per_operation", per_operation(counts.servers(), report)},
                     {"with_services", counts.services},
                     {"clients", counts.clients},
                     {"clients_per_operation", per_operation(counts.clients, report)}});
}

}  // namespace faultrig

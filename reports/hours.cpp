#include "reports/hours.hpp"

#include <fmt/format.h>

#include "reports/page/frame.hpp"
#include "reports/web/styles.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

std::string in_megabytes(std::uint64_t bytes) {
  constexpr std::uint64_t megabyte = 1'000'000;
  return fmt::format("{} MB", (bytes + megabyte - 1) / megabyte);
}

std::string row_of_hour(const HourStatistics& hour) {
  const std::string cells[] = {
      std::to_string(hour.ok),      std::to_string(hour.failed),
      std::to_string(hour.unknown), fmt::format("{} of {}", hour.available_seconds, hour.seconds),
      std::to_string(hour.faults),  in_megabytes(hour.memory_bytes),
      in_megabytes(hour.disk_bytes)};
  std::string row = fmt::format("<tr><td>{}</td>", hour.number);
  for (const std::string& cell : cells) row += fmt::format("<td>{}</td>", cell);
  return row + "</tr>\n";
}

}  // namespace

std::string hour_line(const HourStatistics& hour) {
  return fmt::format(
      "hour {}: {} ok, {} failed, {} unknown; updates in {} of {} s; {}; memory {}, disk {}",
      hour.number, hour.ok, hour.failed, hour.unknown, hour.available_seconds, hour.seconds,
      counted(hour.faults, "fault"), in_megabytes(hour.memory_bytes),
      in_megabytes(hour.disk_bytes));
}

Value to_value(const HourStatistics& hour) {
  return Value::map({{"hour", hour.number},
                     {"seconds", hour.seconds},
                     {"seconds_with_update", hour.available_seconds},
                     {"ok", hour.ok},
                     {"fail", hour.failed},
                     {"info", hour.unknown},
                     {"faults", hour.faults},
                     {"memory_bytes", hour.memory_bytes},
                     {"disk_bytes", hour.disk_bytes}});
}

std::string dropped_words(const DroppedRecord& dropped) {
  return fmt::format("{} checked and discarded; the history is complete from {} on",
                     counted(static_cast<std::uint64_t>(dropped.operations), "earlier operation"),
                     seconds(dropped.until));
}

std::string hours_page(const std::string& title, const std::string& state,
                       std::span<const HourStatistics> hours) {
  std::string body =
      "<div class='scroll'><table "
      "class='hours'><thead><tr><th>hour</th><th>ok</th><th>failed</th><th>unknown</th><th>seconds "
      "with an update</th><th>faults</th><th>peak memory</th><th>disk</th></tr></thead><tbody>\n";
  for (const HourStatistics& hour : hours) body += row_of_hour(hour);
  body +=
      "</tbody></table></div>\n"
      "<p>This page has no verdict. The verdict will be in <a href='report.html'>report.html</a> "
      "once the run has ended.</p>\n";
  const std::string style = std::string(list_style) + ".hours th,.hours td{text-align:right}";
  return page_head(title, style, "default-src 'none'; style-src 'unsafe-inline'") +
         page_banner("neutral", "HOURS", title, state) + body + "</main></body></html>\n";
}

}  // namespace faultrig

// Everything that a reader of histories returns, as text, for comparing two readers.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <string_view>

#include "checkers/history/imports/format_readers.hpp"
#include "checkers/history/imports/regular_events.hpp"

namespace faultrig {

inline std::string reader_summary(const AnyHistory& read) {
  std::string text = fmt::format(
      "warnings {} model {} checker {} options {} final reads {} doubts {} readings {} {}\n",
      read.warnings, read.model, read.checker, read.options.size(), read.final_reads,
      read.skipped.doubts(false), read.history.other_readings().size(), read.time_goes_back);
  for (const NemesisEvent& event : read.nemesis) {
    text += fmt::format("{} {} {} at {} line {}\n", event.process, event.f, event.value.to_string(),
                        event.time.count(), event.line);
  }
  for (const Operation& each : read.history.operations()) {
    const Origin& origin = *each.origin;
    text += fmt::format(
        "{} {} {} key {} {} -> {} node {} error {} events {} {} times {} {} in file {} {} {} "
        "origin {} {} {} {}\n",
        process_name(each), to_string(each.outcome), each.f, each.key ? each.key->to_string() : "",
        each.input.to_string(), each.output.to_string(), each.node, each.error.value_or("none"),
        each.invoked_at, each.completed_at, each.invoke_time.count(),
        each.complete_time.value_or(Time(-1)).count(), invocation_place(each), each.invoked_in_file,
        each.completed_in_file, origin.has_times, origin.first_line, origin.last_line,
        origin.zero.count());
  }
  return text;
}

inline std::string general_reader_summary(std::string_view text, EventSyntax syntax, Keyed keyed) {
  ReadOptions options;
  options.keyed = keyed;
  options.tries_fast_path = false;
  AnyHistory read;
  try {
    read_as(syntax == EventSyntax::edn ? HistoryFormat::edn : HistoryFormat::json, text, "history",
            options, read);
  } catch (const HistoryError& error) {
    return error.what();
  }
  return reader_summary(read);
}

}  // namespace faultrig

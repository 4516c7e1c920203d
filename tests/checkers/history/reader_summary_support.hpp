// Everything that a reader of histories returns, as text, for comparing two readers.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/compact/compact_reader.hpp"
#include "checkers/parallel.hpp"

namespace faultrig {

inline std::string reader_summary(const AnyHistory& read) {
  std::string text = fmt::format(
      "warnings {} model {} checker {} options {} final reads {} doubts {} readings {} {}\n",
      read.warnings, read.model, read.checker, read.options.size(), read.final_reads,
      read.skipped.doubts(false), read.history.other_readings().size(), read.time_goes_back);
  text += fmt::format("real time {}\n", read.has_real_time);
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

// Uses the general reader, with all repairs for pasted text. Returns the error message on failure.
inline std::string general_reader_summary(std::string_view text, HistoryFormat format,
                                          Keyed keyed) {
  ReadOptions options{format, keyed};
  options.tries_fast_path = false;
  try {
    return reader_summary(read_any_history(text, "history", options));
  } catch (const HistoryError& error) {
    return error.what();
  }
}

// Returns nothing if the fast path leaves the text to the general reader.
inline std::optional<std::string> compact_reader_summary(std::string_view text,
                                                         HistoryFormat format, Keyed keyed,
                                                         std::size_t piece_bytes,
                                                         unsigned threads = 1) {
  if (!compact_format_of(text.substr(0, bytes_for_format), {format, keyed})) return std::nullopt;
  TextSource source = source_of_text(text);
  source.piece_bytes = piece_bytes;
  if (threads > 1) {
    source.in_parallel = [threads](std::size_t count,
                                   const std::function<void(std::size_t)>& task) {
      parallel_for(count, threads, task);
    };
  }
  std::optional<CompactHistory> compact = read_compact(source, format, "history", keyed);
  if (!compact || compact->may_have_other_keys) return std::nullopt;
  compact->file.history = expanded_history(*compact);
  return reader_summary(compact->file);
}

}  // namespace faultrig

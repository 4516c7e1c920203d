#include "checkers/history/compact/compact_reader.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "checkers/history/compact/plume_lines.hpp"
#include "checkers/history/compact/regular_events.hpp"

namespace faultrig {

std::optional<HistoryFormat> compact_format_of(std::string_view start, const ReadOptions& options) {
  const std::size_t first = start.find_first_not_of(" \t\r\n");
  if (first == start.npos) return std::nullopt;
  const bool may_be_plume = start[first] == 'r' || start[first] == 'w';
  const bool may_be_log = start.starts_with("INFO");
  const bool may_be_maps = std::string_view("{[(#").find(start[first]) != start.npos;
  // UTF-16 has NUL bytes, and the source of a web page has entities.
  if ((!may_be_plume && !may_be_log && !may_be_maps) || start.find('\0') != start.npos ||
      start.find("&quot;") != start.npos) {
    return std::nullopt;
  }
  const auto format = options.format ? options.format : recognise_format(start);
  const bool fits = may_be_plume ? format == HistoryFormat::sessions
                    : may_be_log ? format == HistoryFormat::etcd_log
                                 : format == HistoryFormat::edn || format == HistoryFormat::json;
  return fits ? format : std::nullopt;
}

std::optional<CompactHistory> read_compact(const TextSource& source, HistoryFormat format,
                                           const std::string& name, Keyed keyed) {
  try {
    std::optional<CompactHistory> history;
    if (format == HistoryFormat::sessions) {
      history = read_plume_lines(source);
    } else if (format == HistoryFormat::etcd_log) {
      history = read_regular_events(source, EventSyntax::log, name, Keyed::no);
      const auto reads_a_key = [](const CompactOperation& operation) {
        return operation.f == cells::read && !operation.input.is_nil();
      };
      if (history && std::ranges::any_of(history->operations, reads_a_key)) return std::nullopt;
      if (history) history->file.model = "cas-register";
    } else {
      const bool is_edn = format == HistoryFormat::edn;
      history =
          read_regular_events(source, is_edn ? EventSyntax::edn : EventSyntax::json, name, keyed);
    }
    if (history) history->file.format = format;
    return history;
  } catch (const std::length_error&) {
    return std::nullopt;
  }
}

std::optional<AnyHistory> read_by_fast_path(std::string_view text, HistoryFormat format,
                                            const std::string& name, Keyed keyed) {
  std::optional<CompactHistory> compact = read_compact(source_of_text(text), format, name, keyed);
  if (!compact || compact->may_have_other_keys) return std::nullopt;
  compact->file.history = expanded_history(*compact);
  return std::move(compact->file);
}

}  // namespace faultrig

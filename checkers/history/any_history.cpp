#include "checkers/history/any_history.hpp"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "checkers/history/compact/compact_reader.hpp"
#include "checkers/history/imports/format_readers.hpp"
#include "checkers/history/imports/jepsen_log.hpp"
#include "checkers/history/pasted/cleanup.hpp"
#include "checkers/history/pasted/history_boundaries.hpp"
#include "checkers/history/pasted/wrapped_history.hpp"
#include "checkers/history/text/decoded_text.hpp"

namespace faultrig {
namespace {

constexpr std::array<std::pair<std::string_view, HistoryFormat>, 10> format_names = {{
    {"jsonl", HistoryFormat::jsonl},
    {"json", HistoryFormat::json},
    {"edn", HistoryFormat::edn},
    {"jepsen-log", HistoryFormat::jepsen_log},
    {"etcd-log", HistoryFormat::etcd_log},
    {"limo", HistoryFormat::limo},
    {"drawing", HistoryFormat::drawing},
    {"sessions", HistoryFormat::sessions},
    {"csv", HistoryFormat::csv},
    {"lincheck", HistoryFormat::lincheck},
}};

// What was read as one history, unless it turns out to be several.
std::vector<AnyHistory> one_or_more(AnyHistory one, std::string_view text,
                                    const std::string& source, ReadOptions options) {
  std::vector<AnyHistory> histories;
  if (may_hold_several(text, one)) {
    options.format = one.format;
    try {
      histories = read_wrapped(text, source, options, std::nullopt);
    } catch (const HistoryError& error) {
      if (error.rule == one_or_two) throw;
    }
  }
  if (histories.size() > 1) return histories;
  histories.clear();
  histories.push_back(std::move(one));
  return histories;
}

std::optional<HistoryFormat> format_of(std::string_view text, const ReadOptions& options) {
  if (options.format) return options.format;
  // A run that was killed before its first operation leaves an empty file.
  return text.empty() ? HistoryFormat::jsonl : recognise_format(text);
}

// As it is where that can be, else without what stands around it.
std::vector<AnyHistory> histories_in(std::string_view text, const std::string& source,
                                     const ReadOptions& options) {
  std::string storage;
  std::optional<HistoryFormat> format = format_of(text, options);
  // JSON has no room for odd characters outside of its texts, and is read before anybody looks.
  const bool is_strict = format == HistoryFormat::jsonl || format == HistoryFormat::json;
  if (!is_strict) {
    const std::string_view plain = plain_characters(text, storage);
    if (plain.data() != text.data()) format = format_of(plain, options);
    text = plain;
  }
  if (!format) return read_wrapped(text, source, options, std::nullopt);
  AnyHistory one;
  one.format = *format;
  try {
    read_as(*format, text, source, options, one);
  } catch (const HistoryUnclear& unclear) {
    // Two histories may stand there; else it is as unclear as it was.
    try {
      return read_wrapped(text, source, options, unclear);
    } catch (const HistoryError& error) {
      if (error.line != unclear.line || error.rule != unclear.rule) throw;
    }
    throw HistoryUnclear(unclear);
  } catch (const HistoryError& error) {
    if (is_strict) text = plain_characters(text, storage);
    return read_wrapped(text, source, options, error);
  }
  return one_or_more(std::move(one), text, source, options);
}

// Where lines were left out, what is there can be read, and judged only as far as that goes.
std::vector<AnyHistory> histories_around_gaps(std::string_view text, const std::string& source,
                                              const ReadOptions& options) {
  const std::vector<std::int64_t> gaps = lines_left_out(text);
  if (gaps.empty()) return histories_in(text, source, options);
  try {
    std::vector<AnyHistory> histories = histories_in(without_lines(text, gaps), source, options);
    for (AnyHistory& one : histories) doubt_what_was_left_out(gaps, one.history);
    return histories;
  } catch (const HistoryError& error) {
    if (error.line <= gaps.front()) throw;
    throw HistoryUnclear(
        source, error.line,
        fmt::format("{}; part of the history is omitted on line {}", error.rule, gaps.front()));
  }
}

// The repairs for pasted text run only if the fast path does not take the text as it is.
std::vector<AnyHistory> plain_or_repaired(std::string_view text, const std::string& source,
                                          ReadOptions options) {
  const auto format = compact_format_of(text.substr(0, bytes_for_format), options);
  if (format && std::exchange(options.tries_fast_path, false)) {
    if (auto plain = read_by_fast_path(text, *format, source, options.keyed)) {
      std::vector<AnyHistory> histories;
      histories.push_back(std::move(*plain));
      return histories;
    }
  }
  const std::optional<std::string> log = plain_jepsen_log(text, source);
  return histories_around_gaps(log ? *log : text, source, options);
}

}  // namespace

std::optional<HistoryFormat> history_format_from(std::string_view word) {
  for (const auto& [name, format] : format_names) {
    if (name == word) return format;
  }
  return std::nullopt;
}

std::string history_format_names() {
  std::string text;
  for (const auto& [name, format] : format_names)
    text += fmt::format("{}{}", text.empty() ? "" : ", ", name);
  return text;
}

std::vector<AnyHistory> read_any_histories(std::string_view content, const std::string& source,
                                           const ReadOptions& options) {
  std::vector<std::string> warnings;
  std::string storage;
  const std::string_view text =
      decoded_text(content, storage, source, options.most_bytes, warnings);
  std::vector<AnyHistory> histories = plain_or_repaired(text, source, options);
  std::vector<std::string>& first = histories.front().warnings;
  first.insert(first.begin(), warnings.begin(), warnings.end());
  return histories;
}

AnyHistory read_any_history(std::string_view content, const std::string& source,
                            const ReadOptions& options) {
  std::vector<AnyHistory> histories = read_any_histories(content, source, options);
  if (histories.size() == 1) return std::move(histories.front());
  throw HistoryError(
      source, 1,
      fmt::format("this text contains {} histories, but only one was expected: {}; {} ...",
                  histories.size(), histories[0].part, histories[1].part));
}

AnyHistory read_any_history(std::string_view text, const std::string& source,
                            std::optional<HistoryFormat> format, Keyed keyed) {
  return read_any_history(text, source, ReadOptions{format, keyed, {}});
}

}  // namespace faultrig

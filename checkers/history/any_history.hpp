// Histories of any tool: the format is found by looking at the content, never at the file's name.
#pragma once

#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/foreign_events.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/imports/skipped_input.hpp"

namespace faultrig {

enum class HistoryFormat {
  jsonl,  // ours (jsonl.hpp)
  json,   // maps with Jepsen's words, or one an operation (checkers/history/imports/map_events.hpp)
  edn,    // the same in EDN: Jepsen's history.edn, Knossos, Porcupine's kv histories
  jepsen_log,  // checkers/history/imports/jepsen_log.hpp
  etcd_log,    // log_readers.hpp
  limo,        // log_readers.hpp
  drawing,     // timeline.hpp
  sessions,    // checkers/history/imports/session_histories.hpp
  csv,         // checkers/history/pasted/found_table.hpp
  lincheck,    // imports/lincheck_table.hpp
};

// "jsonl" ... as `--format` takes them. Nothing for an unknown word.
std::optional<HistoryFormat> history_format_from(std::string_view word);
// All of them: "jsonl, json, edn, jepsen-log, etcd-log, limo, drawing, sessions, csv, lincheck".
std::string history_format_names();

struct AnyHistory {
  HistoryFormat format = HistoryFormat::jsonl;
  History history;
  std::vector<std::string> warnings;
  std::string model;                           // where the text names it
  std::string checker;                         // where the text names or implies one
  std::map<std::string, std::string> options;  // of a drawing: model, initial ...
  std::vector<NemesisEvent> nemesis = {};      // of another tool's history
  bool has_real_time = true;  // false: only the order of each process means anything
  // Which of several histories in one text: "second run, from line 12". Empty where it is alone.
  std::string part = {};
  bool time_goes_back = false;  // in the lines of JSON, EDN or a table; a warning says where
  bool is_excerpt = false;      // Elle's explanation, which shows only some transactions
  SkippedInput skipped = {};
  std::vector<std::int64_t> final_reads = {};  // invocations marked `:final? true`, ascending
  // An order that real time cannot express: for each operation, the indices of earlier ones. Empty
  // for all formats but Lincheck's.
  std::vector<std::vector<std::size_t>> predecessors = {};
};

struct ReadOptions {
  std::optional<HistoryFormat> format = {};  // nothing: by content
  Keyed keyed = Keyed::find_out;
  std::string model =
      {};  // asked for, where the text names none: some words mean another thing then
  std::size_t most_bytes = std::numeric_limits<std::size_t>::max();  // of the text
  // Reads etcd's requests as gets, puts and deletes of single keys. Naming a model implies it.
  bool splits_etcd_requests = false;
  bool tries_fast_path = true;  // checkers/history/compact/compact_reader.hpp
  // False if the check uses only the order within each process. Completions alone then suffice.
  bool needs_real_time = true;
};

// What the text looks like; nothing when like none of them.
std::optional<HistoryFormat> recognise_format(std::string_view text);

// All histories in `content`, which may be in any encoding that
// checkers/history/text/decoded_text.hpp knows, and stand among other text
// (checkers/history/pasted/wrapped_history.hpp). Throws HistoryError, also where nobody can tell
// one from two; HistoryTooLarge.
std::vector<AnyHistory> read_any_histories(std::string_view content, const std::string& source,
                                           const ReadOptions& options);

// The only one. Throws HistoryError where there are several, too.
AnyHistory read_any_history(std::string_view content, const std::string& source,
                            const ReadOptions& options);
AnyHistory read_any_history(std::string_view text, const std::string& source,
                            std::optional<HistoryFormat> format = std::nullopt,
                            Keyed keyed = Keyed::find_out);

}  // namespace faultrig

// Reads a history written by faultrig or by another tool. The format is detected from the content,
// never from the file's name.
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
  jsonl,       // faultrig's own (jsonl.hpp)
  json,        // one map for each event or operation (imports/map_events.hpp)
  edn,         // the same in EDN: Jepsen's history.edn, Knossos, Porcupine's kv histories
  jepsen_log,  // checkers/history/imports/jepsen_log.hpp
  etcd_log,    // log_readers.hpp
  limo,        // log_readers.hpp
  drawing,     // timeline.hpp
  sessions,    // checkers/history/imports/session_histories.hpp
  csv,         // checkers/history/pasted/found_table.hpp
  lincheck,    // imports/lincheck_table.hpp
};

// Parses a value of `--format`, such as "jsonl". Returns nullopt for an unknown name.
std::optional<HistoryFormat> history_format_from(std::string_view word);
// Returns the names of all formats, separated by commas: "jsonl, json, edn, jepsen-log, ...".
std::string history_format_names();

// A parsed history, with everything else that the reader learned from its file.
struct AnyHistory {
  HistoryFormat format = HistoryFormat::jsonl;
  History history;
  std::vector<std::string> warnings;
  std::string model;                           // the model that the file names, or empty
  std::string checker;                         // the checker that it names or implies, or empty
  std::map<std::string, std::string> options;  // checker options in the file, such as `initial`
  std::vector<NemesisEvent> nemesis = {};      // the fault events of another tool's history
  bool has_real_time = true;  // false if only the order within each process is known
  // Identifies this history if the text holds several: "second run, from line 12". Otherwise empty.
  std::string part = {};
  bool time_goes_back = false;  // the file's timestamps decrease; a warning says where
  bool is_excerpt = false;      // the text is an Elle explanation, with only some transactions
  SkippedInput skipped = {};
  std::vector<std::int64_t> final_reads = {};  // invocations marked `:final? true`, ascending
  // An order that real time cannot express: for each operation, the indices of earlier ones. Empty
  // for all formats but Lincheck's.
  std::vector<std::vector<std::size_t>> predecessors = {};
};

struct ReadOptions {
  std::optional<HistoryFormat> format = {};  // nullopt: detect it from the content
  Keyed keyed = Keyed::find_out;
  // The model that the user chose, for a text that names none. It affects how some operation names
  // are interpreted.
  std::string model = {};
  // The limit on the decoded text.
  std::size_t most_bytes = std::numeric_limits<std::size_t>::max();
  // Reads etcd's requests as gets, puts and deletes of single keys. Naming a model implies it.
  bool splits_etcd_requests = false;
  bool tries_fast_path = true;  // checkers/history/compact/compact_reader.hpp
  // False if the check uses only the order within each process. Completions alone then suffice.
  bool needs_real_time = true;
};

// Detects the format of a text. Returns nullopt if it resembles none.
std::optional<HistoryFormat> recognise_format(std::string_view text);

// Parses all histories in `content`, which may be in any encoding that text/decoded_text.hpp
// supports, and may be surrounded by other text (pasted/wrapped_history.hpp). `source` names the
// file in messages. Throws HistoryTooLarge, or HistoryError if the text is malformed or it is
// unclear where one history ends and the next begins.
std::vector<AnyHistory> read_any_histories(std::string_view content, const std::string& source,
                                           const ReadOptions& options);

// Parses a text that holds exactly one history. Also throws HistoryError if it holds several.
AnyHistory read_any_history(std::string_view content, const std::string& source,
                            const ReadOptions& options);
AnyHistory read_any_history(std::string_view text, const std::string& source,
                            std::optional<HistoryFormat> format = std::nullopt,
                            Keyed keyed = Keyed::find_out);

}  // namespace faultrig

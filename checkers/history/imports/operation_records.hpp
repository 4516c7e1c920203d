// Reads histories that have one record for each operation, with its call and return times:
//
//   {"ClientId": 3, "Input": {"Op": "put", "Key": "k", "Value": "a"}, "Call": 100,
//    "Output": {"Value": ""}, "Return": 200}       (on one line)
//
// Programs that use Porcupine write these, and so do etcd's robustness tests
// (imports/etcd_report.hpp). Many field names are recognized (foreign/fields.hpp), and the record
// may be flat: {"client":1,"op":"read","key":"k","value":"a","start":100,"end":200}. The value of a
// read is its result. Any outcome other than success counts as unknown. If it claims that nothing
// happened ("aborted"), fail and info must give the same verdict. An end time of 0 or -1 that
// precedes the start means that the operation never ended.
//
// The times give the order, and operations that touch at one instant overlap. A client with
// concurrent operations becomes several processes with the same name. If a record has one time and
// a duration, that time may be its start or its end. If only one choice keeps every client
// sequential, it is used; otherwise both must give the same verdict. Cost: O(n log n).
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/history/foreign/fields.hpp"
#include "checkers/history/foreign/order.hpp"
#include "checkers/history/foreign/times.hpp"
#include "checkers/history/foreign_events.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// The part of an etcd request that concerns one key.
struct EtcdOperation {
  std::string f;  // get, put, delete
  Value key;
  Value input;
  Value output;            // the result of a get
  bool is_leased = false;  // the key has a lease, so it may expire
};

struct EtcdRequest {
  std::vector<EtcdOperation> operations;
  bool is_answered = false;  // false if the outcome is unknown
};

bool is_etcd_request(const Value& input);
// Splits a request of etcd's robustness tests into operations on single keys. This is for a user
// who names a model; by default requests are read whole (imports/etcd_report.hpp).
//
// etcd guarantees that requests are atomic and ordered, so each key on its own must be linearizable
// too. What cannot be expressed for single keys is dropped, which may hide an anomaly but never
// creates one: conditions of transactions, reads of old revisions, keys absent from a range, and
// leases. Source: etcd-io/etcd, tests/robustness/model. Cost: linear.
EtcdRequest etcd_request_from(const Value& input, const Value& output);

struct RecordOptions {
  std::string model = {};             // the model that the user named, or empty
  bool splits_etcd_requests = false;  // into operations on single keys
};

// Collects records of whole operations, and turns them into invocations and completions.
class OperationRecords {
 public:
  explicit OperationRecords(std::string source, RecordOptions options = {})
      : source_(std::move(source)), options_(std::move(options)) {}

  // Adds a record. `told` is the parsed `map`, and must have the shape of a record. Throws
  // HistoryError with the line.
  void add(const Value& map, const ToldFields& told, std::int64_t line);
  // Adds a record whose times are only sequence numbers of events.
  void add_untimed(const Value& map, const ToldFields& told, std::int64_t line,
                   std::int64_t return_line);
  // Adds an etcd watch as an operation of the client "watcher", or counts it as skipped if requests
  // are split by key. Requires `is_etcd_watch(map)`.
  void add_etcd_watch(const Value& map, std::int64_t line);
  bool is_empty() const { return records_.empty(); }
  // Adds all records to `events` in time order, as invocations and completions.
  void feed(ForeignEvents& events);

  // Returns the name of the model that the records imply; empty if they imply none.
  const std::string& model() const { return model_; }
  // Returns the name of the checker that the records imply; empty if they imply none.
  const std::string& checker() const { return checker_; }
  // Returns the initial value of keys as JSON; empty for the default. In Go programs, a key that
  // was never written reads as "" and not as nil.
  const std::string& initial() const { return initial_; }

  // A field that was not used.
  struct UnusedField {
    std::string name;
    Value value;
    bool is_known;
  };
  struct Record {
    Event invocation;
    Event completion;
    Value client;
    // The times as parsed. `call` and `end` are derived once the file's time unit is known.
    std::optional<ToldTime> parsed_start;
    std::optional<ToldTime> parsed_end;
    std::optional<ToldTime> parsed_duration;
    bool has_end = true;                    // false: the outcome is unknown
    bool has_unrecognized_outcome = false;  // its outcome was not recognized
    bool has_answer = true;                 // false for a completed read without a result field
    bool has_argument = true;               // false if it has no argument field
    std::string refusal = {};  // an outcome that claims no effect, like "aborted"; or empty
    std::int64_t line = 0;
    Time call{};
    std::optional<Time> end;
    std::optional<Time> duration;  // set while its only time may be the start or the end
    std::vector<UnusedField> unused_fields = {};
    std::int64_t return_line = 0;  // 0: the same line
    Value map = {};                // as it was read; kept only if it may have versions
  };

 private:
  // Throws HistoryError if the record's end time is a text that cannot be parsed.
  void validate_end_time(const ToldFields& told, std::int64_t line) const;
  // Sets the record's `call` and `end` from its parsed times and duration. Throws HistoryError if
  // it ends before it starts, or HistoryUnclear if the units are ambiguous.
  void resolve_times(Record& record) const;
  // Adds one single-key operation of a split request, with the client and times of `record`.
  void add_etcd(const EtcdOperation& one, Record record);
  // Adds an etcd request as one operation or, if the options say so, as operations on single keys.
  // What such a split loses is counted as skipped input.
  void add_etcd_request(const Value& input, const Value& output, Record record);
  // Adds a whole etcd request or watch, and selects `etcd_checker`.
  void add_translated(Operation operation, Record record);
  // Switches to the model versioned-register if all records are gets and puts, with versions.
  void detect_versioned_register();
  // Stores the record, and notes what it implies about the model and the initial value.
  void keep(Record record);
  // Returns the records' intervals. With `are_ends`, an ambiguous timestamp is taken as the end.
  std::vector<TimedOperation> timed_operations(bool are_ends) const;
  // Decides whether the times that come with a duration are starts or ends. Returns true if that
  // remains ambiguous.
  bool choose_ends();
  // Drops the records of etcd keys that have a lease, and adds a warning to `events`.
  void leave_out_leased(ForeignEvents& events);

  std::string source_;
  RecordOptions options_;
  SkippedInput skipped_;
  std::string checker_;
  bool has_times_ = true;
  bool has_versions_ = false;
  std::vector<Record> records_;
  TimeScale scale_;
  std::set<Value> leased_;  // the keys that have a lease
  bool has_key_parts_ = false;
  bool reads_nil_ = false;
  bool reads_empty_text_ = false;
  std::string model_;
  std::string initial_;
};

}  // namespace faultrig

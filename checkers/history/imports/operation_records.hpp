// Histories with one record an operation, which has the times of its call and of its return:
//
//   {"ClientId": 3, "Input": {"Op": "put", "Key": "k", "Value": "a"}, "Call": 100,
//    "Output": {"Value": ""}, "Return": 200}       (on one line)
//
// as programs write them that check with Porcupine, and etcd's robustness tests
// (imports/etcd_report.hpp). What fields are called is read in many ways
// (checkers/history/foreign/fields.hpp), and input and output may stand beside the times:
// {"client":1,"op":"read","key":"k","value":"a","start":100, "end":200}. The value of a read is
// what it returned. What was not answered with "done" claims nothing: a write may or may not have
// happened. Where a word says that it did not ("aborted"), both must lead to one verdict. An end of
// 0 or -1 before the start is no end.
//
// The times are the order; of two at the same instant nobody knows which came first, so the
// operations overlap. A client that has several operations under way is several processes of one
// name. One time and a duration leave open which end the time is of: where one of the two would let
// clients do things at once it is the other, else both must lead to one verdict. Cost: n log n.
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

// Requests of etcd's robustness tests as operations on single keys, for a user who names a model.
// By default they are read whole (imports/etcd_report.hpp).
//
// A request reads and writes several keys at one instant, and etcd promises that such instants have
// an order. So each key by itself must have one too, and a request becomes an operation for each
// key it touches, all between its call and its return. What cannot be said of single keys is left
// out, which may hide an anomaly and never makes one: conditions of transactions, reads of old
// revisions, which keys a range does not have, leases.
// Source: the model of etcd-io/etcd, tests/robustness/model. Cost: linear.

struct EtcdOperation {
  std::string f;  // get, put, delete
  Value key;
  Value input;
  Value output;            // of a get
  bool is_leased = false;  // the key may vanish by itself
};

struct EtcdRequest {
  std::vector<EtcdOperation> operations;
  bool is_answered = false;  // else nobody knows whether it took effect
};

bool is_etcd_request(const Value& input);
EtcdRequest etcd_request_from(const Value& input, const Value& output);

struct RecordOptions {
  std::string model = {};             // that the user named
  bool splits_etcd_requests = false;  // into operations on single keys
};

class OperationRecords {
 public:
  explicit OperationRecords(std::string source, RecordOptions options = {})
      : source_(std::move(source)), options_(std::move(options)) {}

  // Throws HistoryError with the line. Requires that `told` has the shape of a record.
  void add(const Value& map, const ToldFields& told, std::int64_t line);
  // The same for a record whose times only count events.
  void add_untimed(const Value& map, const ToldFields& told, std::int64_t line,
                   std::int64_t return_line);
  // Requires is_etcd_watch(map).
  void add_etcd_watch(const Value& map, std::int64_t line);
  bool is_empty() const { return records_.empty(); }
  // Gives them to `events` in order, as invocations and completions.
  void feed(ForeignEvents& events);

  const std::string& model() const { return model_; }
  const std::string& checker() const { return checker_; }
  // JSON. Programs in Go have no nil: what was never written reads as "" there.
  const std::string& initial() const { return initial_; }

  // A field that was not used.
  struct Left {
    std::string name;
    Value value;
    bool is_known;
  };
  struct Record {
    Event invocation;
    Event completion;
    Value client;
    // As told; `call` and `end` follow when the unit of all plain numbers is known.
    std::optional<ToldTime> told_start;
    std::optional<ToldTime> told_end;
    std::optional<ToldTime> told_duration;
    bool has_end = true;       // false: the outcome is unknown
    bool is_odd = false;       // nobody knows the word for its outcome
    bool has_answer = true;    // false: a completed read that does not say what came back
    bool has_argument = true;  // false: nothing says what was asked for
    std::string refusal = {};  // "aborted"; empty: no word says that nothing was done
    std::int64_t line = 0;
    Time call{};
    std::optional<Time> end;
    std::optional<Time> duration;  // of one time, and nobody says which end it is of
    std::vector<Left> left = {};
    std::int64_t return_line = 0;  // 0: the same line
    Value map = {};                // as it was read; kept only if it may have versions
  };

 private:
  void refuse_odd_end(const ToldFields& told, std::int64_t line) const;
  void settle_times(Record& record) const;
  void add_etcd(const EtcdOperation& one, Record record);
  void add_etcd_request(const Value& input, const Value& output, Record record);
  void add_translated(Operation operation, Record record);
  void settle_versions();
  void keep(Record record);
  std::vector<TimedOperation> timed_operations(bool are_ends) const;
  bool choose_ends();
  void leave_out_leased(ForeignEvents& events);

  std::string source_;
  RecordOptions options_;
  SkippedInput skipped_;
  std::string checker_;
  bool has_times_ = true;
  bool has_versions_ = false;
  std::vector<Record> records_;
  TimeScale scale_;
  std::set<Value> leased_;  // keys
  bool has_key_parts_ = false;
  bool reads_nil_ = false;
  bool reads_empty_text_ = false;
  std::string model_;
  std::string initial_;
};

}  // namespace faultrig

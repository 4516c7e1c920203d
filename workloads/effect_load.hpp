// What the clients of `exactly_once` and `delivery` send.
//
// A run begins with a read, so that rows which were there before are not mistaken for requests.
// Requests that do not succeed are retried with a backoff, and a few accepted ones are sent again.
// After healing the clients retry what is still unresolved, send more copies, and finally send new
// requests from several clients at once. These come last because an application that fails them
// often mishandles retries too, which is the more useful finding. The final reads then wait for
// background work, by the rules of checkers/invariants/applications.hpp.
//
// Cost: a set entry for each request, and sorting each read.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "checkers/invariants/applications.hpp"
#include "harness/generators/generator.hpp"
#include "workloads/parts.hpp"

namespace faultrig {

// What the clients of one run have sent and seen. The codec writes it, and the generators read it.
class RequestLedger {
 public:
  // Records the element of an add as sent. For a read, records how many adds were acknowledged
  // before it.
  void note_request(const Invocation& invocation);
  // Records that the add of this element was acknowledged. Repeats are ignored.
  void note_accepted(const Value& element);
  // Records a read's result: which sent elements have arrived, which were there before, and whether
  // any is duplicated, or acknowledged but missing.
  void note_read(ProcessId process, const Value::List& elements);

  // The next number above `last` that no request and no row has.
  std::int64_t unused_after(std::int64_t last) const;
  // Returns the number that clients never send, so that a read which contains it must be listing
  // row IDs. Returns nothing once a sent element has been read, or if no read preceded the first
  // add.
  std::optional<std::int64_t> skipped() const { return arrived_.empty() ? skipped_ : std::nullopt; }
  // Returns unacknowledged requests: all that a read has shown, and the newest `max_others` of the
  // rest.
  std::vector<Value> unresolved(std::size_t max_others) const;
  // Returns the elements of all adds that were sent, acknowledged or not.
  std::set<Value> sent() const;
  bool was_sent(const Value& element) const { return sent_.contains(element); }
  const std::set<Value>& existing() const { return existing_; }  // read before any client sent them
  const std::vector<Value>& accepted() const { return accepted_; }  // in order of acceptance

  std::size_t arrived() const { return arrived_.size(); }  // requests that some read has shown
  std::size_t vanished() const { return vanished_; }  // those of them that the last read lacked
  bool is_complete() const { return is_complete_; }   // the last read showed all accepted requests
  // Whether an accepted request has never been seen, although the newest one has.
  bool has_overtaken_request() const;
  // Returns whether some read has listed a sent element more than once.
  bool has_duplicate() const { return has_duplicate_; }
  // Whether some read lacked a request that had been accepted before it began.
  bool has_lag() const { return has_lag_; }

 private:
  std::map<Value, bool> sent_;  // true if acknowledged
  std::vector<Value> accepted_;
  std::set<Value> arrived_;
  std::size_t vanished_ = 0;
  std::set<Value> existing_;  // elements that were read before any client sent them
  std::optional<std::int64_t> skipped_, second_skipped_;
  std::map<ProcessId, std::size_t> accepted_before_read_;
  bool is_complete_ = false, has_duplicate_ = false, has_lag_ = false;
};

// The settings for the generators of `exactly_once` and `delivery`.
struct EffectLoad {
  std::vector<KindWeight> kinds;
  std::int64_t max_retries = 0;
  ExactlyOnceOptions rules;
  Duration first_read_timeout{};  // requests begin after that, even if no read has succeeded
  Duration settle{};              // how long the system may take to serve a request after healing
  bool is_scripted = false;       // the final phase then only reads
  bool reads_every_replica = false;
};

// Returns the generator for the main phase: adds, their retries, and reads.
GeneratorPtr effect_requests(const EffectLoad& load, std::shared_ptr<const RequestLedger> ledger);
// Returns the generator that runs after healing: the last retries and duplicates, and the final
// reads.
GeneratorPtr effect_final_phase(const EffectLoad& load,
                                std::shared_ptr<const RequestLedger> ledger);
// The longest time that the final phase takes once the system serves.
Duration max_final_wait(const EffectLoad& load);

}  // namespace faultrig

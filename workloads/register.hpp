// Workload `register`: many independent registers, read, written and compared-and-set.
//
// Bodies are those of Maelstrom's lin-kv workload, so any program that speaks it can be tested.
// A missing key reads as nil. By default, every value written to a key is unique, so that the
// search is fast and an explanation can say which write a read saw. `distinct = false` draws from a
// few values instead. Each key is checked for linearizability as a cas-register.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "harness/client.hpp"
#include "harness/generators/generator.hpp"
#include "workloads/settings.hpp"
#include "workloads/sieves.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class RegisterCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }
};

inline constexpr const char* register_summary =
    "independent registers: read, write, compare-and-set (Maelstrom lin-kv)";

// Parses the plan's options for the workload `register`, and returns its factory. Throws UsageError
// for an option that is unknown or out of range.
WorkloadMaker read_register_workload(const RunPlan& plan);

struct RegisterLoadOptions {
  int keys = 0;  // how many are in use at a time
  int operations_per_key = 0;
  bool distinct = true;     // every write and cas to a key carries a new value
  std::int64_t values = 0;  // when not distinct: drawn from 1 ... values
  std::uint64_t read_weight = 0, write_weight = 0, cas_weight = 0;  // for all but the `readers`
  int readers = 0;  // workers 0 ... readers - 1 only read
  // In a long run, a retired key is read once more after this long, before it may be dropped.
  Duration reread_after{};
  bool sends_stale_cas = false;  // for each key, one cas expects an old value and one a higher
  // Whether the first write goes to a key of its own, which is retired at once. Otherwise new
  // writes could hide that a store lost everything, until some key has had all its operations.
  bool writes_cold_key = false;
};

// The keys that the main phase has used so far. Its generator passes them to the final one through
// this object, because both are created before the run. It is updated only by events, never by
// offers, so a replay sees the same keys.
struct UsedKeys {
  std::vector<std::int64_t> live;      // the keys currently in use
  std::int64_t begun = 0;              // keys 0 ... begun - 1 were live at some time
  std::optional<KeptKeys> kept = {};   // in a long run, other retired keys may have been dropped
  std::set<std::int64_t> unread = {};  // in a long run, retired keys that were not reread yet
  // In `delete`, the values of the keys whose last update was acknowledged; nil after a deletion.
  std::map<Value, Value> expected = {};
  std::optional<std::int64_t> cold = {};  // is left alone after its first write
};

// Returns an endless, unpaced generator of reads, writes and cas on a few keys at a time. A key is
// retired after `operations_per_key`, so that its history stays short. Implemented in
// register_load.cpp.
GeneratorPtr register_load(const RegisterLoadOptions& options, std::shared_ptr<UsedKeys> used);

// Returns a generator in which every client reads all live keys and its share of the retired ones.
// Each read is retried, after a pause, until it succeeds. It ends when all are done, or `timeout`
// after it was first polled. `mark` is the input value of the reads.
GeneratorPtr register_final_reads(std::shared_ptr<const UsedKeys> used, Duration timeout,
                                  const Value& mark = Value());

// Returns the final reads of keys 0 ... keys - 1, or of those that the script names. A first round,
// which may be stale, shows that clients are served even without a minority. If the target
// guarantees convergence, a second round follows after that deadline, and is marked as final.
GeneratorPtr reads_after_agreement(
    int keys, const WorkloadSettings& settings,
    const std::shared_ptr<UsedKeys>& used = std::make_shared<UsedKeys>());

}  // namespace faultrig

// Workload `register`: many independent registers, read, written and compared-and-set.
//
// Bodies are those of Maelstrom's lin-kv workload, so any program that speaks it can be tested.
// A missing key reads as nil. Every value written to a key is new by default, so that a story can
// say which write a read saw, and the search is fast; `distinct = false` draws from few values.
// Checked by linearizability of a cas-register for each key.
#pragma once

#include <cstdint>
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

// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_register_workload(const RunPlan& plan);

// The operations of workload `register`: a main phase over a few live keys at a time, each retired
// after a number of operations, so that no key's history gets long; and final reads of the keys
// that are live at the end.
// Implemented in register_load.cpp.

struct RegisterLoadOptions {
  int keys = 0;  // live at a time
  int operations_per_key = 0;
  bool distinct = true;     // every write and cas to a key carries a new value
  std::int64_t values = 0;  // when not distinct: drawn from 1 ... values
  std::uint64_t read_weight = 0, write_weight = 0, cas_weight = 0;  // of who does not only read
  int readers = 0;  // workers 0 ... readers - 1 only read
  // In a long run, a retired key is read once more after this long, before it may be dropped.
  Duration reread_after{};
  bool sends_stale_cas = false;  // one for each key, with a value that was replaced
};

// The keys there were when the last operation of the main phase was invoked. The one thing that
// flows from the main generator to the final one, which is made before the run: written only for
// events that happened, so a repeated run sees the same.
struct UsedKeys {
  std::vector<std::int64_t> live;
  std::int64_t begun = 0;              // keys 0 ... begun - 1 were live at some time
  std::optional<KeptKeys> kept = {};   // of a long run: other retired keys may have been dropped
  std::set<std::int64_t> unread = {};  // of a long run: retired, and not read again yet
};

// Endless; by any client worker, as fast as asked.
GeneratorPtr register_load(const RegisterLoadOptions& options, std::shared_ptr<UsedKeys> used);

// Every client worker reads every live key, and its share of the retired ones, until that read is
// ok, with a pause after one that is not; ends when all are done, or `timeout` after it was first
// asked. `mark` is the input of the reads.
GeneratorPtr register_final_reads(std::shared_ptr<const UsedKeys> used, Duration timeout,
                                  const Value& mark = Value());

// Final reads of keys 0 ... keys - 1, or of those that the script names, where the target
// promises that its nodes come to agree. The first round shows that clients are served, also
// without a minority; what it sees may be old. Then there is time for what the target promises, and
// the reads of the second round are marked as final. Without such a promise there is only the
// first.
GeneratorPtr reads_after_agreement(
    int keys, const WorkloadSettings& settings,
    const std::shared_ptr<UsedKeys>& used = std::make_shared<UsedKeys>());

}  // namespace faultrig

// Lets a workload run against data that was there before, as an application's often is.
//
// The clients read before their first update, and the workload then avoids what they found:
//   set        Existing rows are left out of every read, and new elements lie above their numbers.
//   counter    The initial count is read until it is steady, and subtracted from every read.
//   registers  Once a key has had a value before its first write, clients write much higher values
//              to new keys, and any other value of those counts as that of an unwritten key.
//   queue      Old items are dequeued first.
//   bank       Old balances cannot be avoided, so wrong ones before any transfer are a mistake in
//              the setup.
// Cost: a lookup for each element of a read.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "workloads/workload.hpp"

namespace faultrig {

struct ExistingData;

// If the first read never succeeds, clients use numbers above this one, which old data hardly has.
inline constexpr std::int64_t unlikely_number = 1'000'000;
// A key's value as the history has it, if the clients have added an offset to it.
Value without_run_offset(const Value& value);

struct ClientFacts {
  // Otherwise the system speaks our own protocol, and its responses are taken as they are.
  bool has_templates = true;
  Duration first_read_timeout{};  // updates other than a counter's begin after it in any case
  bool reads_other_path = false;  // see has_other_path in application_replies.hpp
  bool has_fault_script = false;  // its faults do not wait for the first reads
  std::int64_t start_second =
      0;  // of the run; unlike the seed, it differs from that of earlier runs
};

// Requires an unscripted workload. Returns null, and changes nothing, for one that is not listed
// above.
std::shared_ptr<const ExistingData> avoid_existing_data(const std::string& name, Workload& workload,
                                                        const ClientFacts& facts);

// How the history differs from the requests and responses; empty if it does not.
std::string describe_avoidance(const ExistingData& data);

// Whether a first read that ended so is worth repeating. A list may not exist before its first
// element, so only a system that is unavailable or has an error of its own is asked again.
bool should_repeat_first_read(const Event& completion);
// For how long. It is brief after status 500, which may also be all that an empty system returns.
Duration first_read_timeout_after(const Event& completion, Duration timeout);

}  // namespace faultrig

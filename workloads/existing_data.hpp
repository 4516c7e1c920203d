// Lets a workload run against data that was there before, as an application's often is.
//
// The clients read before their first update, and the workload then avoids what they found:
//   set        Existing rows are left out of every read, and new elements lie above their numbers.
//   counter    The initial count is read until it is steady, and subtracted from every read.
//   registers  Once a key has had a value before its first write, clients write much higher values
//              to new keys, and any other value of those counts as that of an unwritten key.
//   queue      Old items are dequeued first. If too many remain, new ones lie far above them.
//   bank       Old balances cannot be avoided, so wrong ones before any transfer are a mistake in
//              the setup.
// Cost: a lookup for each element of a read.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "workloads/workload.hpp"

namespace faultrig {

struct ExistingData;

// If the first read never succeeds, clients use numbers above this one, which old data hardly has.
inline constexpr std::int64_t unlikely_number = 1'000'000;

// Works out the offset that clients may have added to the values of registers.
class RunOffset {
 public:
  // Returns a value as the history records it. Takes the values in the order of their reads.
  Value remove_from(const Value& value);

 private:
  std::optional<std::int64_t> small_;  // the offset, if it suits 16 bits
};

// What `avoid_existing_data` needs to know about the clients and the run.
struct ClientFacts {
  // True if requests come from the user's templates. Otherwise the system speaks faultrig's own
  // protocol, and its responses are taken as they are.
  bool has_templates = true;
  Duration first_read_timeout{};  // updates other than a counter's begin after it in any case
  bool reads_other_path = false;  // see has_other_path in application_replies.hpp
  bool has_fault_script = false;  // its faults do not wait for the first reads
  // When the run started. Unlike the seed, this differs from earlier runs.
  std::int64_t start_second = 0;
  // The clients of databases create a bank's accounts, so wrong balances are no mistake in the
  // setup. Their first read only gives the check of transfers its starting point.
  bool creates_accounts = false;
  bool has_client_program = false;  // like templates, it may front a store with old values
};

// Adapts an unscripted workload to tolerate old data, and returns the record of what it finds.
// Returns null, and changes nothing, for a workload that is not listed above.
std::shared_ptr<const ExistingData> avoid_existing_data(const std::string& name, Workload& workload,
                                                        const ClientFacts& facts);

// Describes how the history differs from the real requests and responses; "" if it does not.
std::string describe_avoidance(const ExistingData& data);

// Returns whether an initial read with this completion should be retried. A list may not exist
// before its first element, so only unavailability and server errors are retried.
bool should_repeat_first_read(const Event& completion);
// Returns how long to retry the initial read. That is brief after status 500, which may be all that
// an empty system returns.
Duration first_read_timeout_after(const Event& completion, Duration timeout);

}  // namespace faultrig

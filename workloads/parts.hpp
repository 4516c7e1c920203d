// Building blocks for workloads: common options, the main phase, the kinds of operation that must
// succeed, and the handling of error replies and malformed ones.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/invariants/catalog.hpp"
#include "harness/client.hpp"
#include "harness/generators/generator.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/options.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/settings.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// How often a kind of operation is drawn.
struct KindWeight {
  std::string f;
  std::uint64_t weight = 1;
};

// The options of the named workload. Throws UsageError for one that it does not have.
DeclaredOptions options_of_workload(std::string_view name, const Options& given);

// Reads the option `KIND_weight`.
std::uint64_t read_weight(const DeclaredOptions& options, const std::string& kind);
// Reads the weight of each kind. Throws UsageError if all are 0.
std::vector<KindWeight> read_weights(const DeclaredOptions& options,
                                     std::initializer_list<const char*> kinds);
// Picks a random kind of operation in proportion to the weights, which must not all be 0.
const std::string& draw_kind(const std::vector<KindWeight>& kinds, Random& random);

// Reads the option `consistency`, or else its old name `promise`: "eventual" or "linearizable".
Promise read_promise(const Options& options, Promise fallback);
// Reads the option `quiet_ms`: the wait between healing and the final reads.
Duration read_quiet(const DeclaredOptions& options);
// Reads the option `final_reads`: whether the workload ends with final reads.
bool read_final_reads(const Options& options);

// Adds the checker that compares the nodes' final reads, if the target guarantees convergence and
// there are several nodes and clients. It does nothing unless `workload.final` is already set.
void judge_agreement(const WorkloadSettings& settings, Workload& workload);

// Sets the final phase of a counter or a bank, with a second round if the nodes are compared.
void set_final_value_reads(const WorkloadSettings& settings, FinalPhase phase, Workload& workload);

// Returns the clients' generator: the plan's script if it has one, or else `load` in bursts or at
// the plan's rate.
GeneratorPtr main_phase(const WorkloadSettings& settings, GeneratorPtr load);
// Returns the kinds of operation that must succeed for the run to count: those in its script, or
// else those with a positive weight.
std::vector<std::string> required_kinds(const WorkloadSettings& settings,
                                        const std::vector<KindWeight>& kinds);

// Returns an `info` completion for a malformed reply, showing what was expected and what arrived.
Completion wrong_shape(std::string_view expected, const Value& body);
// Like `wrong_shape`, for a `read_ok` whose field is missing or has the wrong type. If the field is
// present, only it is quoted, because a built-in client may have made up the message around it.
Completion wrong_read_value(std::string_view expected, std::string_view field, const Value& body);
// Returns nullopt if the reply has the `expected` type, for the caller to decode. Otherwise returns
// the completion for an error or a malformed reply.
std::optional<Completion> completion_unless(std::string_view expected, const ClientCodec& codec,
                                            const Invocation& invocation, const Value& body);

}  // namespace faultrig

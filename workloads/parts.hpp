// What workloads are put together from: options that several have, the main phase as load or
// script, the kinds of operation that must succeed, and the first half of reading a reply.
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

// Option `KIND_weight`.
std::uint64_t read_weight(const DeclaredOptions& options, const std::string& kind);
// That of each kind. Throws UsageError when all are 0.
std::vector<KindWeight> read_weights(const DeclaredOptions& options,
                                     std::initializer_list<const char*> kinds);
// Requires that not all weights are 0.
const std::string& draw_kind(const std::vector<KindWeight>& kinds, Random& random);

// Option `promise`: "eventual" or "linearizable".
Promise read_promise(const Options& options, Promise fallback);
// Option `quiet_ms`: how long replicas are left alone between healing and the final reads.
Duration read_quiet(const DeclaredOptions& options);
// Option `final_reads`: whether there are any.
bool read_final_reads(const Options& options);

// Where the target promises that its nodes come to agree, the final reads are compared.
void judge_agreement(const WorkloadSettings& settings, Workload& workload);

// The script if there is one, else the load at its rate; clients only.
GeneratorPtr main_phase(const WorkloadSettings& settings, GeneratorPtr load);
// The kinds without which the run did not do what the plan asked for: those of its script, else
// those of weight above 0.
std::vector<std::string> required_kinds(const WorkloadSettings& settings,
                                        const std::vector<KindWeight>& kinds);

// Unknown, with what was expected and what came.
Completion wrong_shape(std::string_view expected, const Value& body);
// The same for a `read_ok` whose field is missing or of another kind than `expected`. A field that
// is there is quoted alone, since a built-in client may have made up the message around it.
Completion wrong_read_value(std::string_view expected, std::string_view field, const Value& body);
// For an error, or a reply of another type; nothing when the type is `expected`.
std::optional<Completion> completion_unless(std::string_view expected, const ClientCodec& codec,
                                            const Invocation& invocation, const Value& body);

}  // namespace faultrig

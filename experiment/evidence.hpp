// Checks that a run really exercised the system. A history may be free of anomalies only because no
// request succeeded after the first fault, or because the faults affected no node.
#pragma once

#include <optional>
#include <span>

#include "experiment/judge.hpp"
#include "harness/client.hpp"
#include "harness/run/run_record.hpp"
#include "harness/run/service.hpp"
#include "nemesis/subject.hpp"

namespace faultrig {

// Returns the verdict "activity". It is unknown, with Inactivity as its evidence, if:
// - some kind of operation never succeeded after the first fault;
// - nothing succeeded during faults that left a majority of the nodes intact; or
// - a node never responded to its requests, although no fault prevented that and its clients were
//   not served elsewhere.
Verdict check_service(const ServiceRecord& service, const RunRecord& record,
                      std::span<const Operation> operations = {});

// Returns a reason if updates succeeded in too few (`served`) of these `seconds` for the run to
// prove anything, and otherwise "".
std::string why_too_few_updates(std::uint64_t served, std::uint64_t seconds);

// Adds the result of `check_service` to `judgement`, and makes the verdicts unknown if nothing
// succeeded. `codec` is that of the run's clients. Returns how well clients were served, or nothing
// if the main phase did not end.
std::optional<ServiceRecord> check_evidence(const History& history, const ClientCodec& codec,
                                            const RunRecord& record, Judgement& judgement);

// Returns the nodes and links that a recorded fault made unavailable to a quorum.
Damage damage_of(const FaultRecord& fault, const Names& nodes);

}  // namespace faultrig

// Checks that a run really exercised the system. A history without a fault may be clean because
// nobody did anything after the first fault, or because the faults hit nobody.
#pragma once

#include <optional>
#include <span>

#include "experiment/judge.hpp"
#include "harness/client.hpp"
#include "harness/run/run_record.hpp"
#include "harness/run/service.hpp"
#include "nemesis/subject.hpp"

namespace faultrig {

// Checker "activity", by what clients got of the system: unknown, with Inactivity, when a kind of
// operation never succeeded after the first fault, when nothing at all did while a fault was in
// force that left a majority of the nodes, or when a node that was asked never answered, though no
// fault kept it from that and its clients were not served elsewhere.
Verdict check_service(const ServiceRecord& service, const RunRecord& record,
                      std::span<const Operation> operations = {});

// That changes succeeded in too few of these seconds to show anything, in a clause; else empty.
std::string why_too_seldom(std::uint64_t served, std::uint64_t seconds);

// Adds that to what was checked, and doubts verdicts of a run in which nothing succeeded. `codec`
// is that of the run's clients. Returns what clients got, where the main phase came to its end.
std::optional<ServiceRecord> check_evidence(const History& history, const ClientCodec& codec,
                                            const RunRecord& record, Judgement& judgement);

// The nodes and links that a recorded fault took away from a quorum.
Damage damage_of(const FaultRecord& fault, const Names& nodes);

}  // namespace faultrig

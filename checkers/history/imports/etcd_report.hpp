// Translates the requests and watches in a report of etcd's robustness tests into the operations
// of the checker `revisioned-kv` (docs/models.md).
//
// Source: the types in etcd-io/etcd, tests/robustness/model, from 2023 on. Fields were added over
// time, so a missing one claims nothing, and an unknown one that is set counts as skipped.
// Cost: linear.
#pragma once

#include <cstdint>
#include <string>

#include "checkers/history/imports/skipped_input.hpp"
#include "checkers/history/operation.hpp"

namespace faultrig {

inline constexpr const char* etcd_checker = "revisioned-kv";

// Converts a request and its response. Only f, input, output, outcome and error are filled in.
Operation translate_etcd_request(const Value& input, const Value& output, std::int64_t line,
                                 SkippedInput& skipped);
// Converts a watch, filling in the same fields. A watch takes place at the time of its last
// response.
Operation translate_etcd_watch(const Value& record, std::int64_t line, SkippedInput& skipped);

// Returns whether the map is a line of watch.json.
bool is_etcd_watch(const Value& record);

}  // namespace faultrig

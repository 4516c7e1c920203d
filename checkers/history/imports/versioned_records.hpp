// Records of a key-value store whose puts are conditional on a version, as in MIT 6.5840 since
// 2025:
//
//   {"Input": {"Op": 1, "Key": "k", "Value": "a", "Version": 0}, "Output": {"Err": "ErrVersion"},
//   ...}
//
// They become operations of the model `versioned-register`. Cost: linear.
#pragma once

#include <string_view>

#include "checkers/history/operation_records.hpp"

namespace faultrig {

bool is_versioned_model(std::string_view model);

// Whether the record shows that puts name the version they expect. A field called "version" could
// mean anything, so alone it is enough only if the user named the model.
bool shows_versions(const Value& record, bool is_model_named);

// Requires a get or a put. Go leaves out a version of 0, so its map may be nil.
void make_versioned(OperationRecords::Record& record);

}  // namespace faultrig

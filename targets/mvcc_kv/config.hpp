// The options of an mvcc_kv node: the numbers from its manifest, and those that are words.
#pragma once

#include "targets/mvcc_kv/options.hpp"

namespace faultrig::mvcc_kv {

struct MvccConfig : Config {
  bool is_serializable = true;  // else snapshot isolation: the option `isolation`
};

}  // namespace faultrig::mvcc_kv

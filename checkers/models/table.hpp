// The table of built-in models. A row has the model's type, from which checkers are instantiated,
// and the names and summary that users see.
#pragma once

#include <string_view>
#include <tuple>

#include "checkers/models/bank.hpp"
#include "checkers/models/collection.hpp"
#include "checkers/models/counter.hpp"
#include "checkers/models/kv_map.hpp"
#include "checkers/models/list.hpp"
#include "checkers/models/locks.hpp"
#include "checkers/models/multi_register.hpp"
#include "checkers/models/register.hpp"
#include "checkers/models/set.hpp"
#include "checkers/models/versioned_register.hpp"

namespace faultrig {

template <typename Model>
struct ModelRow {
  std::string_view name;
  std::string_view summary;
  std::string_view operations;        // separated by spaces
  std::string_view other_names = {};  // aliases, separated by spaces
};

inline constexpr std::tuple model_rows{
    ModelRow<RegisterModel>{"register", "one value", "read write"},
    ModelRow<CasRegisterModel>{"cas-register", "one value", "read write cas"},
    ModelRow<KvMapModel>{"kv-map", "a value for each key", "get put append cas delete", "kv"},
    ModelRow<MultiRegisterModel>{"multi-register", "registers read and written together", "txn"},
    ModelRow<ListModel>{"list", "a list that grows", "append read", "append-list"},
    ModelRow<SetModel>{"set", "a set", "add remove contains read"},
    ModelRow<FifoQueueModel>{"fifo-queue", "first in, first out", "enqueue dequeue",
                             "queue atomic-queue"},
    ModelRow<UnorderedQueueModel>{"unordered-queue", "elements are dequeued in any order",
                                  "enqueue dequeue", "bag"},
    ModelRow<StackModel>{"stack", "last in, first out", "push pop", "atomic-stack"},
    ModelRow<CounterModel>{"counter", "a sum", "add increment decrement read"},
    ModelRow<BankModel>{"bank", "accounts", "transfer read"},
    ModelRow<MutexModel>{"mutex", "a lock that any client may release", "acquire release", "lock"},
    ModelRow<ReentrantLockModel>{"reentrant-lock", "its owner may take it again", "acquire release",
                                 "owner-mutex reentrant-mutex"},
    ModelRow<FencedLockModel>{"fenced-lock", "issues increasing tokens", "acquire release",
                              "fenced-mutex"},
    ModelRow<IdempotentFencedLockModel>{
        "idempotent-fenced-lock", "also accepts a repeated acquire or release", "acquire release"},
    ModelRow<SemaphoreModel>{"semaphore", "a number of permits", "acquire release"},
    ModelRow<VersionedRegisterModel>{"versioned-register", "a value and the number of its updates",
                                     "read write cas put"},
};

}  // namespace faultrig

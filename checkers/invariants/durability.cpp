#include "checkers/invariants/durability.hpp"

#include <fmt/format.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

// The writes of one key.
class WriteOrder {
 public:
  explicit WriteOrder(const ObjectOperations& object) {
    std::map<std::pair<ProcessId, std::string>, const Operation*> latest;  // by client and node
    for (const Operation* operation : object.operations) {
      if (operation->outcome == Outcome::fail) {
        if (operation->f == "write") failed_.emplace(operation->input, operation);
        continue;
      }
      may_be_deleted_ = may_be_deleted_ || operation->f == "delete";
      if (operation->f != "write") continue;
      const auto [entry, is_new] = by_value_.try_emplace(operation->input, Write{operation});
      if (!is_new) entry->second.is_unique = false;
      if (operation->outcome != Outcome::ok) continue;
      if (first_acknowledged_ == nullptr) first_acknowledged_ = operation;
      const Operation* const earlier =
          std::exchange(latest[{operation->process, operation->node}], operation);
      if (earlier != nullptr) by_value_.at(earlier->input).next = operation;
    }
  }

  bool has_acknowledged_write() const { return first_acknowledged_ != nullptr; }

  // Returns whether the read breaks the guarantee.
  bool check(const Operation& read, PropertyFindings& findings) const {
    const auto precedes_read = [&](const Operation* write) {
      return write != nullptr && write->completed_at < read.invoked_at;
    };
    if (read.output.is_nil()) {
      if (may_be_deleted_ || !precedes_read(first_acknowledged_)) return false;
      findings.add("lost", read.key, [&] {
        return Told(fmt::format("write {} was acknowledged, but in the end {} found nothing",
                                first_acknowledged_->input.to_string(), who_answered(read)),
                    std::vector{*first_acknowledged_, read});
      });
      return true;
    }
    const auto found = by_value_.find(read.output);
    if (found == by_value_.end()) {
      findings.add("unexpected", read.key, [&] { return explain_unexpected(read); });
      return true;
    }
    const Write& write = found->second;
    if (!write.is_unique || !precedes_read(write.next)) return false;
    findings.add("lost write", read.key, [&] {
      std::string words = fmt::format(
          "write {0} was acknowledged after the same client's write {1}, but in the end {2} "
          "returned {1}",
          write.next->input.to_string(), read.output.to_string(), who_answered(read));
      return Told(std::move(words), std::vector{*write.operation, *write.next, read});
    });
    return true;
  }

 private:
  Told explain_unexpected(const Operation& read) const {
    const std::string words =
        fmt::format("in the end {} returned {}", who_answered(read), read.output.to_string());
    const auto failed = failed_.find(read.output);
    if (failed == failed_.end())
      return Told(words + ", which no client wrote to this key", std::vector{read});
    return Told(words + ", although that write had failed", std::vector{*failed->second, read});
  }

  struct Write {
    const Operation* operation;
    const Operation* next = nullptr;  // acknowledged; set only if this one was too
    bool is_unique = true;
  };
  std::map<Value, Write> by_value_;
  std::map<Value, const Operation*> failed_;
  const Operation* first_acknowledged_ = nullptr;
  bool may_be_deleted_ = false;
};

class DurabilityChecker final : public Checker {
 public:
  std::string name() const override { return durability_check; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    std::size_t keys = 0;
    for (const ObjectOperations& object : objects_of(history)) {
      const WriteOrder writes(object);
      bool is_read = false;
      for (const Operation* read : object.operations) {
        if (!is_final_read(*read) || read->outcome != Outcome::ok) continue;
        is_read = true;
        if (writes.check(*read, findings)) break;
      }
      keys += is_read && writes.has_acknowledged_write() ? 1 : 0;
    }
    if (keys == 0) findings.leave_open("no key with an acknowledged write was read at the end");
    return std::move(findings).verdict(name(), "key by key", {{"keys", std::to_string(keys)}});
  }
};

}  // namespace

std::unique_ptr<Checker> make_durability_checker() { return std::make_unique<DurabilityChecker>(); }

}  // namespace faultrig

#include "nemesis/stalls.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "nemesis/parameters.hpp"

namespace faultrig {

FaultOrder ThreadStalls::aim(const FaultDescription&, const FaultOrder& order,
                             FaultRecord& record) {
  const std::vector<std::string> words = aim_.words_of(order);
  const ResolvedTargets targets = aim_.resolve(words);
  Amounts amounts = amounts_of(order.kind, order.parameters);
  record.targets = targets.nodes;
  Active& fault = active_[record.id] = {};
  fault.rule = {static_cast<int>(amounts["percent"]), std::chrono::milliseconds(amounts["max_ms"])};
  for (const std::string& node : targets.nodes) fault.counts_before[node] = 0;
  record.detail =
      fmt::format("{}: threads stall for up to {} ms after {} % of their system calls",
                  aim_.detail_of(words, targets), amounts["max_ms"], amounts["percent"]);
  return {"", order.kind, record.targets, std::move(amounts), {}, {}};
}

void ThreadStalls::strike(FaultRecord& record, Time) {
  for (auto& [node, before] : active_.at(record.id).counts_before) {
    before = cluster_.stalls().stall_count(node);
    apply(node);
  }
}

void ThreadStalls::prove(FaultRecord& record, Time) {
  for (const auto& [node, before] : active_.at(record.id).counts_before) {
    add_evidence(node, before, record);
  }
  if (record.evidence.empty()) record.evidence.push_back({"", "affected no node"});
}

void ThreadStalls::release(const FaultRecord& record, Time now, Refusals& refused) {
  const auto fault = active_.extract(record.id);
  if (fault.empty()) return;
  for (const auto& [node, before] : fault.mapped().counts_before) settle(node, now, refused);
}

void ThreadStalls::spare(const std::vector<std::string>& core, Time,
                         std::vector<FaultRecord>& records, Refusals& refused) {
  for (auto& [id, fault] : active_) {
    FaultRecord& record = records.at(static_cast<std::size_t>(id) - 1);
    for (const std::string& node : core) {
      const auto spared = fault.counts_before.extract(node);
      if (!spared.empty()) attempt(refused, [&] { add_evidence(node, spared.mapped(), record); });
    }
  }
}

void ThreadStalls::settle(const std::string& node, Time, Refusals& refused) {
  if (stalled_.contains(node)) attempt(refused, [&] { apply(node); });
}

void ThreadStalls::clear(Time now, Refusals& refused) {
  for (const std::string& node : std::set<std::string>(stalled_)) settle(node, now, refused);
}

void ThreadStalls::apply(const std::string& node) {
  StallRule wanted;
  for (const auto& [id, fault] : active_) {
    if (!fault.counts_before.contains(node)) continue;
    wanted.percent = std::max(wanted.percent, fault.rule.percent);
    wanted.max_length = std::max(wanted.max_length, fault.rule.max_length);
  }
  stalled_.insert(node);
  cluster_.stalls().set_stalls(node, wanted);
  if (wanted.percent == 0) stalled_.erase(node);
}

void ThreadStalls::add_evidence(const std::string& node, std::uint64_t before,
                                FaultRecord& record) {
  const std::uint64_t count = cluster_.stalls().stall_count(node) - before;
  if (count > 0) record.took_effect = true;
  record.evidence.push_back({node, count_words(count, "stall")});
}

}  // namespace faultrig

#include "targets/crdt_store/invariants.hpp"

#include <fmt/format.h>

namespace faultrig::crdt_store {
namespace {

const CrdtNode* crdt(const Node* node) { return static_cast<const CrdtNode*>(node); }

// "n5 has element 500 of set 8, and n1 does not"; empty where `one` has all that `other` has.
std::string missing_element(const CrdtNode& one, const CrdtNode& other) {
  for (const auto& [key, bag] : other.objects().or_sets) {
    const auto own = one.objects().or_sets.find(key);
    for (const auto& [tag, element] : bag.present) {
      if (own != one.objects().or_sets.end() && own->second.present.contains(tag)) continue;
      return fmt::format("n{} has element {} of set {}, and n{} does not", other.place() + 1,
                         element.to_string(), key.to_string(), one.place() + 1);
    }
  }
  return "";
}

}  // namespace

void Invariants::compare_slots(const CrdtNode& owner, const CrdtNode& other) {
  const auto look = [&](const ReplicaCounts& its, const ReplicaCounts& others) {
    const std::int64_t own = slot(its, owner.place());
    const std::int64_t told = slot(others, owner.place());
    if (told <= own) return;
    findings_.report("owner-counts",
                     fmt::format("n{} has counted {} for itself, and n{} has {} from it",
                                 owner.place() + 1, own, other.place() + 1, told));
  };
  look(owner.objects().counter.up, other.objects().counter.up);
  look(owner.objects().counter.down, other.objects().counter.down);
}

void Invariants::after_step(std::size_t stepped, std::span<const Node* const> nodes) {
  const CrdtNode* one = crdt(nodes[stepped]);
  if (one == nullptr) return;
  for (const Node* node : nodes) {
    if (node == nullptr || node == one) continue;
    compare_slots(*one, *crdt(node));
    compare_slots(*crdt(node), *one);
  }
  const std::size_t now = one->objects().elements.size() + one->objects().deleted.size();
  std::size_t& before = shown_[stepped];
  if (now < before) {
    findings_.report("nothing-lost",
                     fmt::format("n{} showed {} elements and deletions and now shows {}",
                                 stepped + 1, before, now));
  }
  before = now;
}

std::string Invariants::disagreement(std::span<const Node* const> nodes) const {
  const CrdtNode* first = nullptr;
  for (const Node* node : nodes) {
    if (node == nullptr) continue;
    if (first == nullptr) first = crdt(node);
    if (field_digest(crdt(node)->objects()) == field_digest(first->objects())) continue;
    std::string missing = missing_element(*first, *crdt(node));
    if (missing.empty()) missing = missing_element(*crdt(node), *first);
    if (!missing.empty()) return missing;
    return fmt::format("n{} has {}, and n{} has {}", first->place() + 1, first->describe(),
                       crdt(node)->place() + 1, node->describe());
  }
  return "";
}

}  // namespace faultrig::crdt_store

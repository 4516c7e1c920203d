// A node as a place where things are kept: what others ask it for, and what they have it keep.
//
// Persist before promise: what has changed goes to the disk, one write of the disk at a time; what
// changes meanwhile shares the next one and its sync. What somebody waits for is sent once it is
// safe.
#include <algorithm>

#include "targets/dynamo/dynamo_node.hpp"

namespace faultrig::dynamo {
namespace {

// A file is written anew when it has so many records for each thing that counts, and some more.
constexpr std::size_t records_a_thing = 4;
constexpr std::size_t fewest_records = 2000;

}  // namespace

// All that is safe here, whoever it is kept for: a hint may be the only copy that the asker
// reaches.
void DynamoNode::handle(NodeIndex from, const Fetch& message) {
  Versions versions;
  for (const Slot& slot : kept_.slots_of(message.key)) {
    if (slot.owner && bugs_.has(Bug::dynamo_sloppy_stale_read)) continue;
    versions = merged(versions, kept_.at(slot).safe);
  }
  send(from, Fetched{message.id, std::move(versions), kept_.clock});
}

void DynamoNode::handle(NodeIndex from, const Store& message) {
  if (message.owner >= nodes_.size()) return;
  const bool is_hint = message.owner && *message.owner != self_;
  const PersistId batch = is_hint ? merge_into({message.owner, message.key}, message.versions)
                                  : take_in(message.key, message.versions, from);
  send_when_safe(batch, from, Stored{message.id});
}

PersistId DynamoNode::take_in(const Value& key, const Versions& versions, NodeIndex from) {
  kept_.clock = std::max(kept_.clock, versions.latest_stamp());
  const Versions news = without_remains(key, versions, from);
  if (is_owner(self_, key)) return merge_into({std::nullopt, key}, news);
  // The sender knows another ring. What is accepted is kept until its owners have it.
  hand_over(key, news);
  return all_safe_with();
}

PersistId DynamoNode::merge_into(const Slot& slot, const Versions& versions) {
  kept_.clock = std::max(kept_.clock, versions.latest_stamp());
  const Copy& before = kept_.at(slot);
  Versions after = merged(before.now, versions);
  const bool loses_tombstones = !slot.owner && bugs_.has(Bug::dynamo_delete_without_tombstone);
  if (loses_tombstones && after.is_deleted()) after = Versions();
  if (after == before.now) return before.batch;
  if (slot.owner && before.now.empty()) {
    effects_->trace("dynamo.hint", {{"for", nodes_[*slot.owner]}, {"key", slot.key}});
  }
  return set(slot, std::move(after));
}

Versions DynamoNode::merged(const Versions& one, const Versions& other) const {
  if (one.empty()) return other;
  Versions result = one;
  result.add(other, config_.conflict);
  const bool drops = bugs_.has(Bug::dynamo_sibling_drop) && !result.empty();
  return drops ? Versions(*std::prev(result.end())) : result;
}

// A tombstone that everybody may forget is not taken in again from somebody who has not forgotten
// it yet; he is told.
Versions DynamoNode::without_remains(const Value& key, const Versions& versions, NodeIndex from) {
  const auto remains = remains_.find(key);
  if (remains == remains_.end()) return versions;
  const Versions& tombstone = remains->second.first;
  Versions rest;
  for (const SharedVersion& version : versions) {
    const bool is_forgotten = version->is_tombstone && tombstone.covers(*version, config_.conflict);
    if (!is_forgotten) rest.add(version, config_.conflict);
  }
  if (rest.size() < versions.size() && from != self_) send(from, Collected{key, tombstone});
  return rest;
}

PersistId DynamoNode::set(const Slot& slot, Versions versions) {
  Copy& copy = kept_.copies[slot];
  if (!slot.owner) {
    update_trees(slot.key, copy.now, versions);
    watch_grave(slot.key, versions);
  }
  copy.now = std::move(versions);
  if (slot.owner && bugs_.has(Bug::dynamo_hint_volatile)) {
    deeds_.changed.push_back(slot.key);
    copy.safe = copy.now;
    if (copy.now.empty()) kept_.copies.erase(slot);
    return 0;
  }
  dirty_.insert(slot);
  return copy.batch = written_ + 1;
}

void DynamoNode::send_when_safe(PersistId batch, NodeIndex to, PeerMessage message) {
  if (batch <= safe_) return send(to, std::move(message));
  waiters_.push_back({batch, to, std::move(message)});
}

void DynamoNode::write_out() {
  // A life must be known to the disk before it makes a version.
  const bool is_first = written_ == 0;
  if ((dirty_.empty() && !is_first && !are_members_dirty_) || safe_ < written_) return;
  for (const Slot& slot : dirty_) in_flight_[slot] = kept_.copies[slot].now;
  dirty_.clear();
  const std::size_t things = kept_.copies.size();
  const bool rewrites = must_rewrite_ || kept_.records > fewest_records + records_a_thing * things;
  std::string bytes = records(rewrites);
  kept_.records = 2 + (rewrites ? things : kept_.records + in_flight_.size());
  must_rewrite_ = are_members_dirty_ = false;
  const auto kind = rewrites ? DiskWrite::Kind::replace : DiskWrite::Kind::append;
  effects_->persist({++written_, kind, file_name, std::move(bytes), true});
}

// The records of all that is kept, or of what has changed.
std::string DynamoNode::records(bool all) const {
  std::map<Slot, Versions> whole;
  for (auto at = kept_.copies.begin(); all && at != kept_.copies.end(); ++at) {
    const bool is_in_memory = at->first.owner && bugs_.has(Bug::dynamo_hint_volatile);
    if (!at->second.now.empty() && !is_in_memory) whole[at->first] = at->second.now;
  }
  const std::map<Slot, Versions>& copies = all ? whole : in_flight_;
  std::string bytes;
  // What is forgotten takes its stamp along, and new ones must be above it.
  const bool forgets = std::ranges::any_of(
      copies, [](const auto& copy) { return !copy.first.owner && copy.second.empty(); });
  if (all || written_ == 0 || forgets) append_identity(bytes, kept_);
  if (all || are_members_dirty_) append_members(bytes, kept_.members);
  // The tail may be torn: what is moved must be in its new place before it goes from the old one.
  for (const bool are_empty : {false, true}) {
    for (const auto& [slot, versions] : copies) {
      if (versions.empty() == are_empty) append_copy(bytes, slot, versions);
    }
  }
  return bytes;
}

void DynamoNode::on_persisted(PersistId id) {
  if (id != written_ || safe_ == written_) return;
  safe_ = id;
  for (auto& [slot, versions] : std::exchange(in_flight_, {})) {
    deeds_.changed.push_back(slot.key);
    Copy& copy = kept_.copies[slot];
    copy.safe = std::move(versions);
    if (copy.safe.empty() && copy.now.empty()) kept_.copies.erase(slot);
  }
  for (; !waiters_.empty() && waiters_.front().batch <= safe_; waiters_.pop_front()) {
    send(waiters_.front().to, std::move(waiters_.front().message));
  }
}

}  // namespace faultrig::dynamo

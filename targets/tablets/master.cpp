// The node that says who has which tablet, and keeps the log.
#include <algorithm>

#include "targets/tablets/tablet_node.hpp"

namespace faultrig::tablets {

void TabletNode::begin_as_master() {
  // Leases from before a restart may last.
  for (Place server = 1; server < cluster_size(); ++server) granted_[server] = now();
  changed_ = now();
  if (!table_.tablets.empty()) return;
  is_writing_ = true;
  add(Table{0, 1, {{0, 1, nobody}}});
}

void TabletNode::on_safe(const Record& record, Place asked_by) {
  if (const auto* table = std::get_if<Table>(&record)) {
    table_ = *table;
    is_writing_ = false;
    return;
  }
  const auto& append = std::get<Append>(record);
  carry_out(log_, append.body);
  writes_[append.number] = true;
  tell(asked_by, Appended{append.epoch, append.number});
}

void TabletNode::handle(Place from, const Beat& beat) {
  if (place() != master || table_.tablets.empty() || is_writing_) return;
  granted_[from] = now();
  beats_[from] = beat;
  send(from, Table{beat.asked, table_.version, table_.tablets});
}

bool TabletNode::has_left(Place server) const {
  const auto beat = beats_.find(server);
  if (beat != beats_.end() && beat->second.version >= table_.version) return true;
  const auto granted = granted_.find(server);
  const NodeTime lease = std::chrono::milliseconds(config_.lease_ms);
  return granted == granted_.end() || now() - granted->second > lease;
}

void TabletNode::give(Tablet& tablet) {
  std::vector<Place> alive;
  for (const auto& [server, beat] : beats_) {
    const NodeTime silent = now() - granted_[server];
    if (silent < std::chrono::milliseconds(config_.lease_ms) / 2) alive.push_back(server);
  }
  if (alive.empty()) return;
  tablet.owner = chance_.pick(alive);
  tablet.life = beats_[tablet.owner].life;
}

void TabletNode::look_after_tablets() {
  if (is_writing_ || table_.tablets.empty()) return;
  std::vector<Tablet> tablets = table_.tablets;
  std::int64_t last = 0;
  for (const Tablet& tablet : tablets) last = std::max(last, tablet.epoch);
  const std::int64_t before = last;
  for (Tablet& tablet : tablets) {
    if (tablet.owner != nobody) {
      const auto beat = beats_.find(tablet.owner);
      const bool has_restarted = beat != beats_.end() && beat->second.life != tablet.life;
      const NodeTime silent = now() - granted_[tablet.owner];
      if (!has_restarted && silent <= std::chrono::milliseconds(config_.lease_ms)) continue;
      tablet.owner = nobody;
    } else {
      const auto old = leaving_.find(tablet.first);
      if (old != leaving_.end() && !has_left(old->second)) continue;
      give(tablet);
      if (tablet.owner == nobody) continue;
      leaving_.erase(tablet.first);
    }
    tablet.epoch = ++last;
  }
  const NodeTime pause = std::chrono::milliseconds(config_.change_ms);
  if (last == before && now() - changed_ < pause) return;
  if (last == before) change_something(tablets, last);
  is_writing_ = true;
  add(Table{0, table_.version + 1, std::move(tablets)});
}

// Some tablet is taken from its owner, and split where there are few.
void TabletNode::change_something(std::vector<Tablet>& tablets, std::int64_t last_epoch) {
  changed_ = now();
  const std::size_t chosen = chance_.below(tablets.size());
  Tablet& tablet = tablets[chosen];
  const bool is_last = chosen + 1 == tablets.size();
  const std::int64_t middle =
      (tablet.first + (is_last ? positions : tablets[chosen + 1].first)) / 2;
  const bool splits = std::ssize(tablets) < config_.most_tablets && middle > tablet.first;
  for (const std::int64_t first : {tablet.first, middle}) {
    if (tablet.owner != nobody && (first == tablet.first || splits)) leaving_[first] = tablet.owner;
  }
  tablet.owner = nobody;
  tablet.epoch = last_epoch + 1;
  if (bugs_.has(Bug::tablet_double_assign)) give(tablet);
  if (!splits) return;
  split_off_.insert(middle);
  const Tablet upper{middle, last_epoch + 2, tablet.owner, tablet.life};
  tablets.insert(tablets.begin() + static_cast<std::ptrdiff_t>(chosen) + 1, upper);
}

// --- the log ---

void TabletNode::handle(Place from, const Load& load) {
  const Tablet* const tablet = tablet_with(load.epoch);
  if (place() != master || is_writing_ || tablet == nullptr || tablet->owner != from) return;
  Content content{load.epoch, {}};
  for (const auto& [key, value] : log_) {
    if (tablet_of(key) == tablet) content.registers[key] = value;
  }
  const bool is_new = split_off_.erase(tablet->first) > 0;
  if (is_new && bugs_.has(Bug::tablet_split_loses_half)) content.registers.clear();
  send(from, content);
}

// The former owner may not know yet that it owns the tablet no more.
void TabletNode::handle(Place from, const Append& append) {
  if (place() != master || is_writing_) return;
  const auto known = writes_.find(append.number);
  if (known != writes_.end()) {
    if (known->second) send(from, Appended{append.epoch, append.number});
    return;
  }
  const Tablet* const tablet = tablet_with(append.epoch);
  const bool is_owner = tablet != nullptr && tablet->owner == from;
  if (!is_owner && !bugs_.has(Bug::tablet_no_fence)) return;
  writes_[append.number] = false;
  add(append, from);
}

}  // namespace faultrig::tablets

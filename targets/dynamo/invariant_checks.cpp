// The checks behind invariants.hpp.
//
// Clients: an acknowledged write is on W disks, a client that stays with one node reads its own
// writes, and a new version's context covers what its writer had seen.
//
// Disks: a version disappears only if it was superseded there or handed off, and a superseded
// version never comes back.
#include <algorithm>
#include <ranges>

#include "targets/dynamo/invariants.hpp"

namespace faultrig::dynamo {
namespace {

std::tuple<std::string, NodeName, std::int64_t> id_of(const Message& request) {
  return {request.src, request.dest, request.body.integer_or("msg_id", -1)};
}

}  // namespace

// --- clients ---

void Invariants::check_made(const DynamoNode& node, const Operation& made) {
  const Version& version = *made.outgoing.front();
  if (version.is_tombstone) tombstones_[made.key].push_back(made.outgoing);
  if (!version.past.covers(made.seen)) {
    report(findings_, "causal-clock", {}, "{} makes {} of key {} after seeing {}, and it says {}",
           node, version, made.key, made.seen.to_value(), version.past.to_value());
  }
  const Stamp replaced = made.result.latest_stamp();
  if (config_.conflict == Conflict::lww && version.stamp <= replaced) {
    report(findings_, "conflict-order", {},
           "{} makes {} of key {} with stamp {}, and replaces one of stamp {}", node, version,
           made.key, version.stamp, replaced);
  }
  if (made.kind != Kind::add) return;
  const Value::List& elements = version.value.as_list();
  const Value expected = union_of(made.result.values());
  for (const Value& element : expected.as_list()) {
    if (std::ranges::find(elements, element) != elements.end()) continue;
    report(findings_, "lost-element", {}, "{} makes {} of key {} without the element {}", node,
           version, made.key, element);
  }
}

// What its client has been told by now, the read has to show.
void Invariants::on_request(const Message& request) {
  const Value* key = request.body.find("key");
  if (key == nullptr || request.type() != "read") return;
  const auto written = written_.find({request.src, *key});
  if (written == written_.end()) return;
  std::vector<Expected>& expected = reads_[id_of(request)];
  expected.clear();
  for (const SharedVersion& version : written->second) expected.push_back({version});
}

void Invariants::on_begun(const DynamoNode& node, const Message& request) {
  const auto read = reads_.find(id_of(request));
  if (read == reads_.end()) return;
  for (Expected& expected : read->second) {
    expected.is_own_copy = has(node.index(), *request.body.find("key"), *expected.version);
  }
}

void Invariants::on_write(const DynamoNode& node, const Operation& operation) {
  const SharedVersion& version = operation.outgoing.front();
  std::int64_t copies = 0;
  for (NodeIndex each = 0; each < disks_.size(); ++each) {
    if (has(each, operation.key, *version)) ++copies;
  }
  if (copies < config_.w) {
    findings_.report(
        {.property = "acknowledged-durable",
         .what = tell("{} tells {} that {} of key {} is done, and {} of {} disks have it", node,
                      operation.request.src, *version, operation.key, copies, config_.w),
         .circumstances = {operation.looks > 0 ? "owners were silent" : "owners had answered"},
         .is_about_answer = true});
  }
  written_[{operation.request.src, operation.key}].add(version, config_.conflict);
  acknowledged_[operation.key].add(version, config_.conflict);
}

// It has to show what its client wrote where R owners answered, R + W is above N and no node joined
// or left; and always where the node had the write itself when it began to read: while the request
// was under way, it may have handed its copy to the owners.
void Invariants::on_read(const DynamoNode& node, const Operation& operation) {
  const auto is_owner = [&](const auto& answer) { return operation.is_owner(answer.first); };
  const bool is_strong = is_static_ && config_.r + config_.w > config_.n &&
                         std::ranges::count_if(operation.answers, is_owner) >= config_.r;
  const auto read = reads_.extract(id_of(operation.request));
  for (const Expected& expected : read ? read.mapped() : std::vector<Expected>()) {
    if ((!is_strong && !expected.is_own_copy) || is_deleted(operation.key, *expected.version) ||
        operation.result.covers(*expected.version, config_.conflict)) {
      continue;
    }
    findings_.report(
        {.property = "read-your-writes",
         .what = tell("{} tells {} {} of key {}, and it had written {}", node,
                      operation.request.src, operation.result, operation.key, *expected.version),
         .circumstances = {expected.is_own_copy ? "its node had it" : "its node did not have it"},
         .is_about_answer = true});
  }
  for (const auto& [who, versions] : operation.answers) {
    if (!operation.is_owner(who) || operation.repaired.contains(who) ||
        versions.covers(operation.result, config_.conflict)) {
      continue;
    }
    report(findings_, "read-repair", {},
           "{} reads {} of key {}, sees that {} has only {}, and leaves it so", node,
           operation.result, operation.key, node.nodes()[who], versions);
  }
}

// --- disks ---

bool Invariants::Held::covers(const Version& version, Conflict conflict) const {
  return std::ranges::any_of(
      copies, [&](const auto& copy) { return copy.second.covers(version, conflict); });
}

bool Invariants::is_deleted(const Value& key, const Version& version) const {
  const auto at = tombstones_.find(key);
  const auto covers = [&](const Versions& each) { return each.covers(version, config_.conflict); };
  return at != tombstones_.end() && std::ranges::any_of(at->second, covers);
}

void Invariants::follow_disk(const DynamoNode& node) {
  const Deeds& deeds = node.deeds();
  std::map<Value, Held>& disk = disks_[node.index()];
  std::vector<Value> keys;
  if (deeds.has_started) std::ranges::copy(std::views::keys(disk), std::back_inserter(keys));
  keys.insert(keys.end(), deeds.changed.begin(), deeds.changed.end());
  for (const Value& key : keys) {
    Held now;
    for (const Slot& slot : node.kept().slots_of(key)) {
      const Versions& safe = node.kept().at(slot).safe;
      if (!safe.empty()) now.copies[slot.owner] = safe;
    }
    Held& before = disk[key];
    check_lost(node, key, before, now);
    if (!deeds.has_started) {
      check_new(node, key, before, now);
      now.had = before.had;
    }
    now.had.add(now.own().context());
    before = std::move(now);
  }
}

void Invariants::check_lost(const DynamoNode& node, const Value& key, const Held& before,
                            Held& now) {
  for (const auto& [owner, versions] : before.copies) {
    // A hint stays one for the same owner, until that has it; only new members move it elsewhere.
    const bool may_move = !owner || !is_static_;
    for (const SharedVersion& version : versions) {
      const bool is_kept = may_move ? now.covers(*version, config_.conflict)
                                    : now.copies[owner].covers(*version, config_.conflict);
      const bool is_delivered = owner && has(*owner, key, *version);
      if (is_kept || is_delivered || may_forget(node, key, *version)) continue;
      report_lost(node, key, owner, *version, before, now);
    }
  }
}

void Invariants::report_lost(const DynamoNode& node, const Value& key,
                             std::optional<NodeIndex> owner, const Version& version,
                             const Held& before, const Held& now) {
  const bool has_started = node.deeds().has_started;
  if (has_started && owner) {
    report(findings_, "durable-promise", {"a hint was missing"},
           "{} restarts without the hint of key {} for {}: {}", node, key, node.nodes()[*owner],
           version);
  } else if (has_started) {
    report(findings_, "durable-promise", {"an entry was missing"},
           "{} restarts with {} of key {}, and had {} safe", node, now.own(), key, before.own());
  } else if (owner) {
    report(findings_, "hint-delivered", {},
           "{} drops the hint {} of key {}, and {} does not have it", node, version, key,
           node.nodes()[*owner]);
  } else {
    report(findings_, "lost-value",
           {now.own().empty() ? "nothing was left" : "something else was left"},
           "{} drops {} of key {}, and has {} now", node, version, key, now.own());
  }
}

// A tombstone that nobody needs any more may go, and so may nothing else.
bool Invariants::may_forget(const DynamoNode& node, const Value& key, const Version& version) {
  const auto is_older = [&](const SharedVersion& other) {
    return !other->is_tombstone && supersedes(version, *other, config_.conflict);
  };
  for (NodeIndex keeper = 0; version.is_tombstone && keeper < disks_.size(); ++keeper) {
    for (const auto& [owner, versions] : disks_[keeper][key].copies) {
      if (std::ranges::none_of(versions, is_older)) continue;
      report(findings_, "deleted-stays-deleted", {"a tombstone was dropped too early"},
             "{} forgets that key {} was deleted, and {} still has what was deleted", node, key,
             node.nodes()[keeper]);
    }
  }
  return version.is_tombstone;
}

void Invariants::check_new(const DynamoNode& node, const Value& key, const Held& before,
                           const Held& now) {
  if (!is_static_) return;  // who has handed a key on may be given it again as an owner
  for (const SharedVersion& version : now.own()) {
    const bool was_there = std::ranges::any_of(
        before.own(), [&](const SharedVersion& each) { return each->dot == version->dot; });
    // A tombstone says again what is true.
    if (was_there || !before.had.covers(version->dot) || version->is_tombstone) continue;
    const bool was_deleted = is_deleted(key, *version);
    report(findings_, was_deleted ? "deleted-stays-deleted" : "no-return",
           {"it came back to a node"}, "{} has {} of key {} again, which was {}", node, *version,
           key, was_deleted ? "deleted" : "overwritten");
  }
}

}  // namespace faultrig::dynamo

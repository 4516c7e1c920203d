// Op-based replication runs over causal broadcast, so a removal never arrives before what it
// removes, and needs no tombstone. Lost operations are fetched later.
//
// State-based replication sends each peer the merged deltas that it has not acknowledged, or the
// full state if nothing is known about the peer.
//
// Any replica serves clients: reads at once, and updates when they are durable.
#include "targets/crdt_store/crdt_node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "targets/kit/read_subject.hpp"

namespace faultrig::crdt_store {
namespace {

constexpr TimerId sync_timer = 1;

constexpr std::size_t max_sent = 500;  // in one answer

constexpr std::int64_t max_at_once = 1'000'000'000'000;

Update make_update(Action action, Value key, Value value) {
  return {static_cast<std::int64_t>(action), std::move(key), std::move(value), {}};
}

}  // namespace

CrdtNode::CrdtNode(Config config, BugSet bugs)
    : ClusterNode(!bugs.has(Bug::crdt_ack_before_store)), config_(std::move(config)), bugs_(bugs) {}

std::string CrdtNode::describe() const {
  return fmt::format("counter={} elements={} registers={} deleted={} sets={}",
                     objects_.counter.value(), objects_.elements.size(), objects_.registers.size(),
                     objects_.deleted.size(), objects_.or_sets.size());
}

void CrdtNode::on_start(const Start& start) {
  sync_peer_ = place();
  acked_.resize(start.nodes.size());
  Random numbers = recover(start, [&](const LogRecord& record) {
    if (const auto* operation = std::get_if<Operation>(&record)) {
      delivered_[operation->tag.first] = operation->tag.second;
    }
    apply_record(record);
  });
  // An answer to an earlier life must not be taken for one to this.
  first_ = last_ = numbers.between(1, std::int64_t{1} << 52);
  for (const auto& [key, bag] : objects_.or_sets) {
    for (const auto& [tag, element] : bag.present) {
      if (tag.first == place()) updates_ = std::max(updates_, tag.second);
    }
    for (const Tag& tag : bag.removed) {
      if (tag.first == place()) updates_ = std::max(updates_, tag.second);
    }
  }
  if (bugs_.has(Bug::orset_tag_reuse)) updates_ = 0;
  deltas_.clear();  // nothing is known of any peer, so each is sent everything
  trace("crdt.recover", {{"state", describe()}});
  set_timer(sync_timer, config_.sync_ms);
}

void CrdtNode::on_timer(TimerId) {
  set_timer(sync_timer, config_.sync_ms);
  if (cluster_size() == 1) return;
  do {
    sync_peer_ = (sync_peer_ + 1) % cluster_size();
  } while (sync_peer_ == place());
  if (config_.by_operation != 0) return send(sync_peer_, Digest{delivered_});
  send_state(sync_peer_);
}

MergeRules CrdtNode::rules() const {
  return {config_.multi_value != 0, bugs_.has(Bug::gcounter_merge_sum),
          bugs_.has(Bug::orset_remove_unobserved)};
}

void CrdtNode::on_safe(const LogRecord& record, const PendingAck& waiting) {
  apply_record(record);
  if (waiting.request) accept(*waiting.request);
  if (waiting.number != 0) send(waiting.peer, Ack{waiting.number});
  const auto* operation = std::get_if<Operation>(&record);
  if (operation != nullptr && operation->tag.first == place())
    send_to_all(OperationBroadcast{*operation});
}

void CrdtNode::apply_record(const LogRecord& record) {
  if (const auto* delta = std::get_if<Objects>(&record)) {
    merge_delta(*delta);
  } else {
    const auto& operation = std::get<Operation>(record);
    apply(operation);
    operations_[operation.tag.first].push_back(operation);
  }
}

// --- op-based replication ---

void CrdtNode::begin_operation(Update update, const Message& request) {
  const std::int64_t number = ++delivered_[place()];
  ReplicaCounts after = delivered_;
  after[place()] = number - 1;
  add(Operation{{place(), number}, ++stamp_, std::move(after), std::move(update)}, {request});
}

void CrdtNode::handle(Place, const OperationBroadcast& message) { receive(message.operation); }

void CrdtNode::handle(Place from, const Digest& message) {
  Missing missing;
  for (const auto& [place, operations] : operations_) {
    const auto had = static_cast<std::size_t>(slot(message.clock, place));
    for (std::size_t i = had; i < operations.size() && missing.operations.size() < max_sent; ++i) {
      missing.operations.push_back(operations[i]);
    }
  }
  if (!missing.operations.empty()) send(from, std::move(missing));
}

void CrdtNode::handle(Place, const Missing& message) {
  for (const Operation& operation : message.operations) receive(operation);
}

void CrdtNode::receive(const Operation& operation) {
  const bool is_known = operation.tag.second <= slot(delivered_, operation.tag.first);
  if (is_known && bugs_.has(Bug::opcrdt_no_dedup)) apply(operation);
  if (is_known) return;
  buffered_.emplace(operation.tag, operation);
  for (auto at = buffered_.begin(); at != buffered_.end();) {
    if (!is_deliverable(at->second)) {
      ++at;
      continue;
    }
    delivered_[at->first.first] = at->first.second;
    add(std::move(at->second));
    buffered_.erase(at);
    at = buffered_.begin();
  }
}

bool CrdtNode::is_deliverable(const Operation& operation) const {
  const auto [origin, number] = operation.tag;
  if (number != slot(delivered_, origin) + 1) return false;
  if (bugs_.has(Bug::opcrdt_no_causal)) return true;
  return std::all_of(operation.after.begin(), operation.after.end(), [&](const auto& count) {
    return count.second <= slot(delivered_, count.first);
  });
}

void CrdtNode::apply(const Operation& operation) {
  const Update& update = operation.update;
  stamp_ = std::max(stamp_, operation.stamp);
  if (update.is(Action::count) && update.value.is_integer()) {
    const std::int64_t amount = update.value.as_integer();
    ReplicaCounts& slots = amount > 0 ? objects_.counter.up : objects_.counter.down;
    slots[operation.tag.first] += std::abs(amount);
  } else if (update.is(Action::insert)) {
    objects_.elements.insert(update.value);
  } else if (update.is(Action::put)) {
    objects_.or_sets[update.key].present.emplace(operation.tag, update.value);
  } else if (update.is(Action::write)) {
    Objects change;
    const Tag written(operation.tag.first, operation.stamp);
    change.registers[update.key].push_back({update.value, written, {}});
    if (const auto old = objects_.registers.find(update.key); old != objects_.registers.end()) {
      std::erase_if(old->second,
                    [&](const Version& v) { return update.removed.contains(v.written); });
    }
    merge(objects_, change, rules());
  } else if (update.is(Action::erase) && update.removed.empty()) {
    // A write beside the deletion may come later, and must not bring the key back.
    objects_.registers.erase(update.key);
    if (!bugs_.has(Bug::crdt_delete_forgets)) objects_.deleted.insert(update.key);
  } else if (update.is(Action::erase)) {
    const auto bag = objects_.or_sets.find(update.key);
    if (bag == objects_.or_sets.end()) return;
    for (const Tag& tag : update.removed) bag->second.present.erase(tag);
  }
}

// --- state-based replication ---

Objects CrdtNode::delta_of(const Update& update) {
  Objects delta;
  if (update.is(Action::count)) {
    const Place own = bugs_.has(Bug::gcounter_shared_slot) ? 0 : place();
    const std::int64_t amount = update.value.as_integer();
    const bool is_up = amount > 0 || bugs_.has(Bug::pncounter_single_vector);
    std::int64_t& counted = is_up ? up_ : down_;
    ReplicaCounts& slots = is_up ? delta.counter.up : delta.counter.down;
    const ReplicaCounts& safe = is_up ? objects_.counter.up : objects_.counter.down;
    if (!bugs_.has(Bug::gcounter_slot_restarts)) counted = std::max(counted, slot(safe, own));
    counted = std::max<std::int64_t>(0, counted + (is_up ? amount : -amount));
    slots.emplace(own, counted);
  } else if (update.is(Action::insert)) {
    delta.elements.insert(update.value);
  } else if (update.is(Action::put)) {
    delta.or_sets[update.key].present.emplace(Tag(place(), ++updates_), update.value);
  } else if (update.is(Action::write)) {
    Version version{update.value, {place(), ++stamp_}, {}};
    if (const auto old = objects_.registers.find(update.key); old != objects_.registers.end()) {
      const auto observe = [&](Place replica, std::int64_t stamp) {
        version.seen[replica] = std::max(slot(version.seen, replica), stamp);
      };
      for (const Version& each : old->second) {
        for (const auto& [replica, stamp] : each.seen) observe(replica, stamp);
        observe(each.written.first, each.written.second);
      }
    }
    delta.registers[update.key].push_back(std::move(version));
  } else if (!update.removed.empty() || objects_.or_sets.contains(update.key)) {
    delta.or_sets[update.key].removed = update.removed;
  } else if (!bugs_.has(Bug::crdt_delete_forgets)) {
    delta.deleted.insert(update.key);
  }
  return delta;
}

void CrdtNode::merge_delta(const Objects& delta) {
  merge(objects_, delta, rules());
  for (const auto& [key, versions] : delta.registers) {
    for (const Version& version : versions) stamp_ = std::max(stamp_, version.written.second);
  }
  deltas_.emplace(++last_, delta);
  // What all others have need not be told again.
  std::int64_t minimum = last_;
  for (Place peer = 0; peer < static_cast<Place>(acked_.size()); ++peer) {
    if (peer != place()) minimum = std::min(minimum, acked_[static_cast<std::size_t>(peer)]);
  }
  deltas_.erase(deltas_.begin(), deltas_.upper_bound(minimum));
}

void CrdtNode::send_state(Place peer) {
  std::int64_t& acked = acked_[static_cast<std::size_t>(peer)];
  if (acked == last_) return;
  if (acked == 0) {
    send(peer, State{last_, objects_});
  } else {
    Objects changes;
    for (auto at = deltas_.upper_bound(acked); at != deltas_.end(); ++at) {
      merge(changes, at->second, {config_.multi_value != 0});
    }
    send(peer, State{last_, std::move(changes)});
  }
  if (bugs_.has(Bug::gset_lossy_delta)) acked = last_;
}

void CrdtNode::handle(Place from, const State& message) {
  Objects news = missing_delta(message.objects, objects_, rules());
  if (news.is_empty()) return send(from, Ack{message.number});
  add(std::move(news), {std::nullopt, from, message.number});
}

void CrdtNode::handle(Place from, const Ack& message) {
  std::int64_t& acked = acked_[static_cast<std::size_t>(from)];
  if (message.number >= first_ && message.number <= last_) acked = std::max(acked, message.number);
}

// --- client requests ---

void CrdtNode::on_request(const Message& message) {
  const Value body = with_subject(message.body, keyless_subject(config_.workload));
  if (body.string_or("type", "") == "read") return read(message, body);
  std::optional<Update> update = parse_update(body);
  if (!update) {
    return refuse(message, ErrorCode::not_supported,
                  "only read, write (key, value), delete (key) and add (element, or delta)");
  }
  if (config_.by_operation != 0) return begin_operation(*std::move(update), message);
  if (bugs_.has(Bug::crdt_delete_forgets) && update->is(Action::erase)) {
    objects_.registers.erase(update->key);
  }
  add(delta_of(*update), {message});
}

void CrdtNode::read(const Message& request, const Value& body) {
  const auto tell = [&](Value value) {
    answer(request, {{"type", "read_ok"}, {"value", std::move(value)}});
  };
  const std::optional<ReadSubject> subject = subject_of(body);
  if (!subject) return refuse(request, ErrorCode::malformed_request, "read needs `key`, or `of`");
  if (subject == ReadSubject::counter) return tell(objects_.counter.value());
  if (subject == ReadSubject::set) return tell(field_value(objects_.elements));
  const Value& key = *body.find("key");
  if (const auto bag = objects_.or_sets.find(key); bag != objects_.or_sets.end()) {
    std::set<Value> elements;
    for (const auto& [tag, element] : bag->second.present) elements.insert(element);
    return tell(field_value(elements));
  }
  const auto found = objects_.registers.find(key);
  if (found == objects_.registers.end() || found->second.empty()) {
    return refuse(request, ErrorCode::key_does_not_exist, "no key " + key.to_string());
  }
  const Register& versions = found->second;
  Value::Map reply{{"type", "read_ok"}, {"value", versions.back().value}};
  if (versions.size() > 1) {
    Value::List values;
    for (const Version& version : versions) values.push_back(version.value);
    reply.emplace_back("values", Value(std::move(values)));
  }
  answer(request, std::move(reply));
}

std::optional<Update> CrdtNode::parse_update(const Value& body) const {
  const std::string type = body.string_or("type", "");
  const Value* key = body.find("key");
  const Value* value = body.find("value");
  const Value* element = body.find("element");
  const Value* delta = body.find("delta");
  if (type == "write" && key != nullptr && value != nullptr) {
    Update update = make_update(Action::write, *key, *value);
    if (const auto old = objects_.registers.find(*key); old != objects_.registers.end()) {
      for (const Version& version : old->second) update.removed.insert(version.written);
    }
    return update;
  }
  if (type == "add" && element != nullptr) {
    return key == nullptr ? make_update(Action::insert, Value(), *element)
                          : make_update(Action::put, *key, *element);
  }
  if (type == "add" && delta != nullptr && delta->is_integer() &&
      delta->as_integer() >= -max_at_once && delta->as_integer() <= max_at_once) {
    return make_update(Action::count, Value(), *delta);
  }
  if (type != "delete" || key == nullptr) return std::nullopt;
  Update update = make_update(Action::erase, *key, Value());
  if (const auto bag = objects_.or_sets.find(*key); bag != objects_.or_sets.end()) {
    for (const auto& [tag, held] : bag->second.present) update.removed.insert(tag);
  }
  return update;
}

}  // namespace faultrig::crdt_store

#include "targets/tablets/tablet_node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/node/node.hpp"

namespace faultrig::tablets {
namespace {

constexpr TimerId tick = 1;
constexpr NodeTime client_patience = std::chrono::milliseconds(900);

}  // namespace

std::string TabletNode::describe() const {
  return fmt::format("table {} of {} tablets, serves {}", table_.version, table_.tablets.size(),
                     served_.size());
}

void TabletNode::on_start(const Start& start) {
  chance_ = recover(start, [this](const Record& record) {
    if (const auto* table = std::get_if<Table>(&record)) {
      table_ = *table;
      return;
    }
    const auto& append = std::get<Append>(record);
    carry_out(log_, append.body);
    writes_[append.number] = true;
  });
  clients_.begin(chance_);
  life_ = chance_.between(1, std::int64_t{1} << 52);
  trace("tablets.recover", {{"version", table_.version}, {"writes", std::ssize(writes_)}});
  set_timer(tick, config_.beat_ms);
  if (place() == master) begin_as_master();
}

void TabletNode::on_timer(TimerId) {
  set_timer(tick, config_.beat_ms);
  for (const Message& late : clients_.take_late(now() - client_patience)) {
    refuse(late, ErrorCode::timeout, "the owner of the tablet does not answer");
  }
  if (place() == master) return look_after_tablets();
  send(master, Beat{now().count(), life_, table_.version});
  std::vector<std::int64_t> epochs;
  for (const auto& [epoch, tablet] : served_) epochs.push_back(epoch);
  for (const std::int64_t epoch : epochs) go_on(epoch);
}

const Tablet* TabletNode::tablet_of(const Value& key) const {
  const auto position = static_cast<std::int64_t>(stable_hash(key) % positions);
  const Tablet* found = nullptr;
  for (const Tablet& tablet : table_.tablets) {
    if (tablet.first <= position) found = &tablet;
  }
  return found;
}

const Tablet* TabletNode::tablet_with(std::int64_t epoch) const {
  const auto tablet = std::ranges::find(table_.tablets, epoch, &Tablet::epoch);
  return tablet == table_.tablets.end() ? nullptr : &*tablet;
}

// --- clients ---

void TabletNode::on_request(const Message& request) {
  if (const RegisterProblem problem = problem_of_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  const Tablet* const tablet = tablet_of(*request.body.find("key"));
  if (tablet == nullptr || tablet->owner == nobody) {
    return refuse(request, ErrorCode::temporarily_unavailable, "the tablet is on its way");
  }
  tell(tablet->owner, Ask{clients_.add(request, now()), tablet->epoch, request.body});
}

void TabletNode::handle(Place, const HandedBack& back) {
  const std::optional<Message> client = clients_.take(back.number);
  if (client && back.body.is_map()) answer(*client, back.body.as_map());
}

// --- servers ---

void TabletNode::handle(Place from, const Table& table) {
  if (place() == master || from != master || table.version < table_.version) return;
  const NodeTime lease = std::chrono::milliseconds(config_.lease_ms / config_.clock_ratio);
  lease_until_ = std::max(lease_until_, NodeTime(table.asked) + lease);
  if (table.version == table_.version) return;
  table_ = table;
  std::erase_if(served_, [&](const auto& entry) {
    const Tablet* const tablet = tablet_with(entry.first);
    return tablet == nullptr || tablet->owner != place();
  });
  for (const Tablet& tablet : table_.tablets) {
    const bool is_own = tablet.owner == place() && tablet.life == life_;
    if (is_own && served_.try_emplace(tablet.epoch).second) go_on(tablet.epoch);
  }
}

void TabletNode::handle(Place from, const Ask& ask) {
  const auto tablet = served_.find(ask.epoch);
  if (tablet != served_.end()) {
    if (!tablet->second.numbers.insert(ask.number).second) return;  // the network repeats itself
    tablet->second.requests.push_back({from, ask});
    return go_on(ask.epoch);
  }
  // An earlier copy of the request may have been carried out while the tablet was here.
  tell(from,
       HandedBack{ask.number, Value(error_body(ErrorCode::timeout, "the tablet is not here"))});
}

void TabletNode::handle(Place, const Content& content) {
  const auto tablet = served_.find(content.epoch);
  if (tablet == served_.end() || std::exchange(tablet->second.is_loaded, true)) return;
  if (!bugs_.has(Bug::tablet_log_not_replayed)) tablet->second.registers = content.registers;
  go_on(content.epoch);
}

// One request after the other. What is sent may be lost, and is sent again with the next tick.
void TabletNode::go_on(std::int64_t epoch) {
  const auto at = served_.find(epoch);
  if (at == served_.end()) return;
  Served& tablet = at->second;
  if (!tablet.is_loaded) return send(master, Load{epoch});
  while (!tablet.requests.empty()) {
    const auto [from, ask] = tablet.requests.front();
    RegisterMap after = tablet.registers;
    const Value result(carry_out(after, ask.body));
    const bool is_read = ask.body.string_or("type", "") == "read";
    if (!is_read && result.string_or("type", "") != "error") {
      send(master, Append{epoch, ask.number, ask.body});
      if (!bugs_.has(Bug::tablet_answers_before_log)) return;
      tablet.registers = after;
    } else if (now() >= lease_until_ && !bugs_.has(Bug::tablet_lease_ignored)) {
      return;  // somebody else may have written
    }
    tablet.requests.pop_front();
    tell(from, HandedBack{ask.number, result});
  }
}

void TabletNode::handle(Place, const Appended& appended) {
  const auto at = served_.find(appended.epoch);
  if (at == served_.end() || at->second.requests.empty()) return;
  Served& tablet = at->second;
  const auto [from, ask] = tablet.requests.front();
  if (ask.number != appended.number) return;
  tablet.requests.pop_front();
  tell(from, HandedBack{ask.number, Value(carry_out(tablet.registers, ask.body))});
  go_on(appended.epoch);
}

}  // namespace faultrig::tablets

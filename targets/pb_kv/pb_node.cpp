#include "targets/pb_kv/pb_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultrig::pb_kv {
namespace {

constexpr std::size_t record_head = 8;  // length and checksum (targets/kit/record_file.hpp)

// The file of the view service in the first release, which knew servers by their names.
ServiceState first_form_of_views(const Start& start) {
  ServiceState state;
  const auto file = start.disk.find("view");
  if (file == start.disk.end()) return state;
  const Value old = ByteReader(file->second).value();
  const auto place_of = [&](const std::string& name) {
    const auto at = std::ranges::find(start.nodes, name);
    return at == start.nodes.end() ? nobody : at - start.nodes.begin();
  };
  state.view = {old.integer_or("number", 0), place_of(old.string_or("primary", "")),
                place_of(old.string_or("backup", ""))};
  state.is_complete = old.find("complete") != nullptr && *old.find("complete") == Value(true);
  const Value* lives = old.find("lives");
  if (lives == nullptr || !lives->is_map()) return state;
  for (const auto& [name, life] : lives->as_map()) {
    const Place server = place_of(name);
    if (server != nobody && life.is_integer()) state.lives[server] = life.as_integer();
  }
  return state;
}

// A server that is fed as backup forgets all it had, and so again in each view that it takes part
// in: most of an old log is void. What comes before the last time need not be understood, which is
// most of the cost of a start.
Start without_void_records(const Start& start) {
  const auto log = start.disk.find(operations_file);
  if (log == start.disk.end()) return start;
  std::size_t end = 0;    // of the record that is read
  std::size_t begin = 0;  // of the last one that says so
  read_records(log->second, [&](std::string_view payload) {
    const std::size_t at = std::exchange(end, end + record_head + payload.size());
    if (payload.find(StoreReset::type) == payload.npos) return std::string();
    ByteReader in(payload);  // a value of a client may have the word in it
    const std::optional<Record> record = RecordForm<Record>::read(in);
    if (record && std::holds_alternative<StoreReset>(*record)) begin = at;
    return std::string();
  });
  Start trimmed = start;
  trimmed.disk[operations_file].erase(0, begin);
  return trimmed;
}

}  // namespace

std::string PbNode::describe() const {
  const char* role = place() == service ? "view service"
                     : is_primary()     ? "primary"
                     : is_backup()      ? "backup"
                                        : "reserve";
  return fmt::format("{} view={} operations={}", role, view_.number, store_.size());
}

void PbNode::on_start(const Start& start) {
  written_ = first_form_of_views(start);
  Random lives = recover(without_void_records(start), [this](const Record& record) {
    if (const auto* operation = std::get_if<Operation>(&record)) store_.apply(*operation);
    if (std::holds_alternative<StoreReset>(record)) store_ = Store();
    if (const auto* state = std::get_if<ServiceState>(&record)) written_ = *state;
  });
  incarnation_ = lives.between(1, std::int64_t{1} << 52);
  safe_ = store_.size();
  if (bugs_.has(Bug::vs_view_forgotten)) written_ = {};
  service_ =
      ViewService(std::chrono::milliseconds(config_.dead_ms),
                  {bugs_.has(Bug::vs_promote_uninitialised), bugs_.has(Bug::vs_restart_undetected)},
                  written_, now());
  trace("pb.recover", {{"operations", store_.size()}});
  on_timer(tick_timer);
}

void PbNode::on_timer(TimerId) {
  if (place() == service) {
    service_.tick(now());
    persist_view();
  } else {
    const bool is_complete = is_primary() && (view_.backup == nobody || has_complete_backup_);
    tell(service, Ping{incarnation_, is_complete ? view_.number : 0});
    if (is_primary() && at_backup_ < store_.size()) send_to_backup(at_backup_);
  }
  retry_requests(now() - std::chrono::milliseconds(config_.retry_ms));
  set_timer(tick_timer, config_.ping_ms);
}

void PbNode::persist_view() {
  if (service_.state() == written_) return;
  written_ = service_.state();
  ++unwritten_;
  add(written_);
}

void PbNode::handle(Place from, const Ping& message) {
  if (place() != service) return;
  service_.ping(from, message.life, message.complete, now());
  persist_view();
  // Nobody hears of a view that a restart could take back.
  if (unwritten_ > 0) return;
  view_ = service_.view();
  tell(from, PingReply{view_, message.life});
}

void PbNode::handle(Place, const PingReply& message) {
  // An answer to an earlier life may be from before the service noticed the restart.
  if (message.life != incarnation_ || message.view.number <= view_.number) return;
  view_ = message.view;
  trace(is_primary()  ? "pb.primary"
        : is_backup() ? "pb.backup"
                      : "pb.reserve",
        {{"view", view_.number}});
  waiters_.clear();  // whoever waits asks again
  has_complete_backup_ = false;
  at_backup_ = 0;
  size_at_view_start_ = store_.size();
  if (is_primary()) send_to_backup(0);
  retry_requests(now());
}

void PbNode::on_safe(const Record& record, const WriteContext& written) {
  if (std::holds_alternative<ServiceState>(record)) --unwritten_;
  const bool is_here =
      std::holds_alternative<Operation>(record) && written.transfer_view == transfer_view_;
  if (!is_here) return;
  safe_ = written.operations;
  if (!written.is_last) return;
  if (is_backup()) tell(view_.primary, AppendAck{transfer_view_, safe_});
  answer_waiters();
}

ViewService::ViewService(std::chrono::milliseconds dead_after, Defects defects, ServiceState state,
                         NodeTime now)
    : dead_after_(dead_after), defects_(defects), state_(std::move(state)) {
  for (const auto& [server, life] : state_.lives) heard_[server] = now;
}

void ViewService::ping(Place server, std::int64_t life, std::int64_t complete, NodeTime now) {
  const View& view = state_.view;
  std::int64_t& known = state_.lives[server];
  const bool has_restarted = known != 0 && known != life && !defects_.overlooks_restarts;
  known = life;
  heard_[server] = now;
  if (view.number == 0) return begin_view(server, nobody);
  if (server == view.primary && complete == view.number) state_.is_complete = true;
  // It does not know any more what it had agreed on with the other one. Its disk has all that was
  // answered, so the primary stays what it is.
  const bool has_part = server == view.primary || server == view.backup;
  if (has_restarted && has_part) begin_view(view.primary, view.backup);
}

void ViewService::tick(NodeTime now) {
  const View& view = state_.view;
  if (view.number == 0) return;
  const bool has_backup = view.backup != nobody && is_alive(view.backup, now);
  if (!is_alive(view.primary, now)) {
    const bool may_take_over = state_.is_complete || defects_.promotes_anybody;
    if (has_backup && may_take_over) begin_view(view.backup, idle_server(now));
    return;
  }
  if (has_backup) return;
  const Place other = idle_server(now);
  if (other != view.backup) begin_view(view.primary, other);
}

bool ViewService::is_alive(Place server, NodeTime now) const {
  const auto heard = heard_.find(server);
  return heard != heard_.end() && now - heard->second < dead_after_;
}

Place ViewService::idle_server(NodeTime now) const {
  for (const auto& [server, heard] : heard_) {
    const bool has_part = server == state_.view.primary || server == state_.view.backup;
    if (!has_part && is_alive(server, now)) return server;
  }
  return nobody;
}

void ViewService::begin_view(Place primary, Place backup) {
  state_.view = {state_.view.number + 1, primary, backup};
  state_.is_complete = false;
}

// Gives a client's request an id and forwards it to the primary, retrying until there is a reply.
// On a timeout, the error is definite (11) if it was never forwarded, and indefinite (0) otherwise.
void PbNode::on_request(const Message& message) {
  const RegisterProblem problem = validate_register_request(message.body);
  if (!problem.text.empty()) return refuse(message, problem.code, problem.text);
  if (message.type() == "read" && is_backup() && bugs_.has(Bug::pb_backup_serves_clients)) {
    Store copy = store_;
    return answer(message, copy.apply({0, "", message.body}).as_map());
  }
  const std::string id = fmt::format("{}.{:x}.{}", name(), incarnation_, ++requests_taken_);
  requests_[id] = {message, now(), now(), false};
  forward_to_primary(id);
}

void PbNode::forward_to_primary(const std::string& id) {
  Request& request = requests_.at(id);
  request.asked = now();
  if (view_.primary == nobody) return;
  request.was_asked = true;
  tell(view_.primary, PrimaryRequest{id, request.message.body});
}

void PbNode::handle(Place, const PrimaryReply& message) {
  const auto at = requests_.find(message.id);
  if (at == requests_.end() || !message.body.is_map()) return;
  answer(at->second.message, message.body.as_map());
  requests_.erase(at);
}

// A primary may answer its own requests at once, so these are looked for first.
void PbNode::retry_requests(NodeTime asked_before) {
  std::erase_if(requests_, [&](const auto& entry) {
    const Request& request = entry.second;
    if (now() - request.since < std::chrono::milliseconds(config_.request_ms)) return false;
    request.was_asked ? refuse(request.message, ErrorCode::timeout, "no answer")
                      : refuse(request.message, ErrorCode::temporarily_unavailable,
                               "nobody knows who the primary is");
    return true;
  });
  std::vector<std::string> late;
  for (const auto& [id, request] : requests_) {
    if (request.asked <= asked_before) late.push_back(id);
  }
  for (const std::string& id : late) {
    if (requests_.contains(id)) forward_to_primary(id);
  }
}

// --- primary and backup ---

Value PbNode::log_and_execute(const Operation& operation, bool is_last) {
  add(operation, {transfer_view_, store_.size() + 1, is_last});
  return store_.apply(operation);
}

void PbNode::handle(Place from, const PrimaryRequest& message) {
  if (!is_primary()) return;  // and is asked again when it has heard of the view
  if (const Value* answer = store_.answer_to(message.id)) {
    waiters_.push_back({answer->integer_or("place", 0), from, message.id, *answer});
  } else {
    Value fresh = log_and_execute({view_.number, message.id, message.body}, true);
    waiters_.push_back({store_.size(), from, message.id, std::move(fresh)});
    send_to_backup(store_.size() - 1);
  }
  answer_waiters();
}

bool PbNode::is_safe(const Waiter& waiter) const {
  if (bugs_.has(Bug::pb_stale_primary_reads) && waiter.answer.string_or("type", "") == "read_ok")
    return true;
  const bool needs_backup = has_complete_backup_ && !bugs_.has(Bug::pb_ack_before_backup);
  return safe_ >= waiter.place && (!needs_backup || at_backup_ >= waiter.place);
}

void PbNode::answer_waiters() {
  std::erase_if(waiters_, [&](const Waiter& waiter) {
    if (!is_safe(waiter)) return false;
    tell(waiter.node, PrimaryReply{waiter.id, waiter.answer});
    return true;
  });
}

void PbNode::send_to_backup(std::int64_t place) {
  if (view_.backup == nobody) return;
  const auto first = store_.operations().begin();
  const std::int64_t end = std::min(store_.size(), place + config_.batch_operations);
  tell(view_.backup, Append{view_.number, place, {first + place, first + end}});
}

void PbNode::handle(Place from, const Append& message) {
  const bool is_of_this_view = message.view == view_.number && is_backup();
  if (!is_of_this_view && !bugs_.has(Bug::pb_accepts_old_view_forward)) return;
  // A backup begins with nothing: what it had may be of a primary that was left alone.
  if (is_of_this_view && !has_begun_transfer()) {
    if (message.place != 0) return;
    transfer_view_ = view_.number;
    store_ = Store();
    safe_ = 0;
    add(StoreReset{transfer_view_});
  }
  const bool has_gap = message.place > store_.size() && !bugs_.has(Bug::pb_forward_reorder);
  const std::int64_t end = message.place + std::ssize(message.operations);
  const std::int64_t size = store_.size();
  for (std::int64_t place = std::max(message.place, size); !has_gap && place < end; ++place) {
    const Operation& operation =
        message.operations[static_cast<std::size_t>(place - message.place)];
    log_and_execute(operation, place + 1 == end);
    const bool is_of_the_past = operation.view != message.view;
    if (is_of_the_past && bugs_.has(Bug::pb_transfer_without_dedup))
      store_.forget_answer_to(operation.id);
  }
  // What is new is confirmed when the disk has it.
  if (end <= safe_) tell(from, AppendAck{message.view, safe_});
}

void PbNode::handle(Place, const AppendAck& message) {
  if (!is_primary() || message.view != view_.number) return;
  // Only news is answered with more: a network that copies packets would else make two of each, and
  // of these four. What is lost is sent again by the timer.
  const bool is_news = message.operations > at_backup_;
  at_backup_ = std::max(at_backup_, message.operations);
  const std::int64_t all =
      bugs_.has(Bug::pb_op_during_transfer) ? size_at_view_start_ : store_.size();
  if (is_news && !has_complete_backup_ && at_backup_ < all) send_to_backup(at_backup_);
  if (at_backup_ >= all) has_complete_backup_ = true;
  answer_waiters();
}

}  // namespace faultrig::pb_kv

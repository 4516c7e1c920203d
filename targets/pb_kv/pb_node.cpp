#include "targets/pb_kv/pb_node.hpp"

#include <fmt/format.h>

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
    if (payload.find(Emptied::type) == payload.npos) return std::string();
    ByteReader in(payload);  // a value of a client may have the word in it
    const std::optional<Record> record = RecordForm<Record>::read(in);
    if (record && std::holds_alternative<Emptied>(*record)) begin = at;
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
    if (std::holds_alternative<Emptied>(record)) store_ = Store();
    if (const auto* state = std::get_if<ServiceState>(&record)) written_ = *state;
  });
  life_ = lives.between(1, std::int64_t{1} << 52);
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
    service_.look(now());
    remember_views();
  } else {
    const bool is_complete = is_primary() && (view_.backup == nobody || has_complete_backup_);
    tell(service, Ping{life_, is_complete ? view_.number : 0});
    if (is_primary() && at_backup_ < store_.size()) feed_backup(at_backup_);
  }
  ask_again(now() - std::chrono::milliseconds(config_.retry_ms));
  set_timer(tick_timer, config_.ping_ms);
}

void PbNode::remember_views() {
  if (service_.state() == written_) return;
  written_ = service_.state();
  ++unwritten_;
  add(written_);
}

void PbNode::handle(Place from, const Ping& message) {
  if (place() != service) return;
  service_.ping(from, message.life, message.complete, now());
  remember_views();
  // Nobody hears of a view that a restart could take back.
  if (unwritten_ > 0) return;
  view_ = service_.view();
  tell(from, Viewed{view_, message.life});
}

void PbNode::handle(Place, const Viewed& message) {
  // An answer to an earlier life may be from before the service noticed the restart.
  if (message.life != life_ || message.view.number <= view_.number) return;
  view_ = message.view;
  trace(is_primary()  ? "pb.primary"
        : is_backup() ? "pb.backup"
                      : "pb.reserve",
        {{"view", view_.number}});
  waiters_.clear();  // whoever waits asks again
  has_complete_backup_ = false;
  at_backup_ = 0;
  when_begun_ = store_.size();
  if (is_primary()) feed_backup(0);
  ask_again(now());
}

void PbNode::on_safe(const Record& record, const Written& written) {
  if (std::holds_alternative<ServiceState>(record)) --unwritten_;
  const bool is_here = std::holds_alternative<Operation>(record) && written.fed_in == fed_in_;
  if (!is_here) return;
  safe_ = written.operations;
  if (!written.is_last) return;
  if (is_backup()) tell(view_.primary, Have{fed_in_, safe_});
  answer_waiters();
}

}  // namespace faultrig::pb_kv

// A file server and caches that are kept consistent by leases. While a node holds a lease, it
// serves reads from its cache. Before a write, the server recalls the file's leases, and waits
// until each holder has invalidated its copy or the lease has expired. So no read is stale.
//
// A holder uses only half of the lease term, counted from its request, because one clock may run
// twice as fast as another. A restarted server has forgotten the holders, so it delays writes for
// one full term.
//
// Requests are forwarded to the server (targets/kit/handed_on.hpp). The other messages are:
// - grant: a file's contents, with a lease
// - recall -> forgotten: invalidates a cached copy
//
// Source: Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File
// Cache Consistency" (1989); Howard et al., "Scale and Performance in a Distributed File System"
// (1988), which has the callbacks.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include "harness/node/simulated_target.hpp"
#include "targets/file_cache/bugs.hpp"
#include "targets/file_cache/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/registers.hpp"

namespace faultrig::file_cache {

struct Grant {
  static constexpr std::string_view type = "grant";
  std::int64_t number = 0;  // of the request
  Value file;
  std::int64_t version = 0;
  Value answer;  // to a read
  static constexpr auto fields =
      std::tuple(field("answer", &Grant::answer), field("file", &Grant::file),
                 field("number", &Grant::number), field("version", &Grant::version));
};
struct Recall {
  static constexpr std::string_view type = "recall";
  Value file;
  std::int64_t version = 0;  // this one and all before
  static constexpr auto fields =
      std::tuple(field("file", &Recall::file), field("version", &Recall::version));
};
struct Forgotten {
  static constexpr std::string_view type = "forgotten";
  Value file;
  std::int64_t version = 0;
  static constexpr auto fields =
      std::tuple(field("file", &Forgotten::file), field("version", &Forgotten::version));
};
using PeerMessage = std::variant<ForwardedRequest, ForwardedReply, Grant, Recall, Forgotten>;

// A write that was executed.
using Written = ForwardedRequest;

class CacheNode final : public ClusterNode<CacheNode, PeerMessage, Written, Place> {
 public:
  explicit CacheNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place server = 0;
  struct Copy {
    Value answer;
    NodeTime until{};
  };
  struct Job {
    Place asked_by = 0;
    ForwardedRequest request;
  };
  struct File {
    std::int64_t version = 1;
    std::map<Place, NodeTime> leases;  // who has a copy, and until when
    std::deque<Job> jobs;              // in order; the first is under way
    bool is_writing = false;           // it is on its way to the disk
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Written& written, Place asked_by);
  void handle(Place from, const ForwardedReply& back);
  void handle(Place from, const Grant& grant);
  void handle(Place from, const Recall& recall);
  NodeTime lease_clock() const;

  // Server
  void handle(Place from, const ForwardedRequest& request);
  void handle(Place from, const Forgotten& forgotten);
  void go_on(const Value& name, File& file);
  bool may_write(const Value& name, File& file);

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;
  std::map<std::int64_t, NodeTime> asked_;  // when a read went out
  std::map<Value, Copy> copies_;
  std::map<Value, std::int64_t> recalled_;  // versions that come too late

  RegisterMap contents_;
  std::map<Value, File> files_;
  std::set<std::int64_t> requests_;  // that have come already
  NodeTime begun_{};
};

namespace {

constexpr TimerId tick = 1;

}  // namespace

std::string CacheNode::describe() const {
  return fmt::format("{} copies, {} files", copies_.size(), contents_.size());
}

void CacheNode::on_start(const Start& start) {
  Random rng = recover(start, [this](const Written& written) {
    requests_.insert(written.number);
    execute_register_request(contents_, written.body);
  });
  clients_.begin(rng);
  begun_ = now();
  trace("file_cache.recover", {{"files", std::ssize(contents_)}});
  set_timer(tick, config_.tick_ms);
}

void CacheNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  const NodeTime late = now() - std::chrono::milliseconds(config_.request_ms);
  for (const Message& client : clients_.take_expired(late)) {
    refuse(client, ErrorCode::timeout, "the server does not answer");
  }
  std::erase_if(asked_, [&](const auto& read) { return read.second < late; });
  for (auto& [name, file] : files_) go_on(name, file);
}

NodeTime CacheNode::lease_clock() const {
  return bugs_.has(Bug::fc_wall_clock_lease) ? wall() : now();
}

void CacheNode::on_request(const Message& request) {
  if (const RegisterProblem problem = validate_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  const bool is_read = request.body.string_or("type", "") == "read";
  const auto copy = copies_.find(*request.body.find("key"));
  if (is_read && copy != copies_.end()) {
    const bool is_over = copy->second.until <= lease_clock();
    if (!is_over || bugs_.has(Bug::fc_lease_ignored)) {
      return answer(request, copy->second.answer.as_map());
    }
    copies_.erase(copy);
  }
  const std::int64_t number = clients_.add(request, now());
  if (is_read) asked_[number] = lease_clock();
  tell(server, ForwardedRequest{number, request.body});
}

void CacheNode::handle(Place, const ForwardedReply& back) {
  const std::optional<Message> client = clients_.take(back.number);
  if (client && back.body.is_map()) answer(*client, back.body.as_map());
}

void CacheNode::handle(Place, const Grant& grant) {
  const auto asked = asked_.find(grant.number);
  const std::optional<Message> client = clients_.take(grant.number);
  if (!client || asked == asked_.end() || !grant.answer.is_map()) return;
  answer(*client, grant.answer.as_map());
  const NodeTime since = bugs_.has(Bug::fc_lease_from_arrival) ? lease_clock() : asked->second;
  asked_.erase(asked);
  // The recall may have come first. The answer was right when the client asked, but not for others.
  const auto recalled = recalled_.find(grant.file);
  const bool is_late = recalled != recalled_.end() && recalled->second >= grant.version;
  if (is_late && !bugs_.has(Bug::fc_late_grant_kept)) return;
  const NodeTime lease = std::chrono::milliseconds(config_.lease_ms / config_.clock_ratio);
  copies_[grant.file] = {grant.answer, since + lease};
}

void CacheNode::handle(Place from, const Recall& recall) {
  std::int64_t& version = recalled_[recall.file];
  version = std::max(version, recall.version);
  copies_.erase(recall.file);
  send(from, Forgotten{recall.file, recall.version});
}

// --- the server ---

void CacheNode::handle(Place from, const ForwardedRequest& request) {
  const Value* const name = request.body.find("key");
  if (place() != server || name == nullptr || !requests_.insert(request.number).second) return;
  File& file = files_[*name];
  file.jobs.push_back({from, request});
  go_on(*name, file);
}

void CacheNode::handle(Place from, const Forgotten& forgotten) {
  const auto file = files_.find(forgotten.file);
  if (file == files_.end() || forgotten.version != file->second.version) return;
  file->second.leases.erase(from);
  go_on(file->first, file->second);
}

// Whether nobody reads an old copy any more. Asks for those that are still there.
bool CacheNode::may_write(const Value& name, File& file) {
  const NodeTime lease = std::chrono::milliseconds(config_.lease_ms);
  if (now() - begun_ < lease && !bugs_.has(Bug::fc_restart_forgets_leases)) return false;
  std::erase_if(file.leases, [&](const auto& entry) { return entry.second <= now(); });
  for (const auto& [node, until] : file.leases) send(node, Recall{name, file.version});
  return file.leases.empty() || bugs_.has(Bug::fc_write_does_not_wait);
}

void CacheNode::go_on(const Value& name, File& file) {
  while (!file.jobs.empty() && !file.is_writing) {
    const Job job = file.jobs.front();
    const ForwardedRequest& request = job.request;
    if (request.body.string_or("type", "") != "read") {
      if (!may_write(name, file)) return;
      file.is_writing = true;
      return add(request, job.asked_by);
    }
    file.jobs.pop_front();
    const Value content(execute_register_request(contents_, request.body));
    if (job.asked_by == place()) {  // it needs no copy
      handle(place(), ForwardedReply{request.number, content});
      continue;
    }
    file.leases[job.asked_by] = now() + std::chrono::milliseconds(config_.lease_ms);
    send(job.asked_by, Grant{request.number, name, file.version, content});
  }
}

void CacheNode::on_safe(const Written& written, Place asked_by) {
  const Value name = *written.body.find("key");
  File& file = files_[name];
  const ForwardedReply back{written.number,
                            Value(execute_register_request(contents_, written.body))};
  ++file.version;
  file.is_writing = false;
  file.jobs.pop_front();
  tell(asked_by, back);
  go_on(name, file);
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<CacheNode>("file_cache", config_options(), bugs_named);
}

}  // namespace faultrig::file_cache

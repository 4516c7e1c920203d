// Whole-file caching with write-back on close. A session works on a private copy, so its writes are
// invisible until it closes. The only guarantee is close-to-open consistency: an open sees every
// earlier close. If two sessions overlap, the last to close wins.
//
// The first node is the server. An open validates the cached version with it, and fetches the
// contents only if they are stale. Lost messages are not resent; the client gets an error.
//
// Source: Howard et al., "Scale and Performance in a Distributed File System" (1988); the check at
// each open: RFC 7530 (NFS version 4), section 10.3.
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/write_ahead_node.hpp"
#include "targets/session_files/bugs.hpp"
#include "targets/session_files/options.hpp"

namespace faultrig::session_files {

struct Copy {
  std::int64_t version = 0;  // 0: the empty file that nobody has written
  std::string content;
  static constexpr auto fields =
      std::tuple(field("content", &Copy::content), field("version", &Copy::version));
};

struct Check {
  static constexpr std::string_view type = "check";
  std::int64_t number = 0;
  std::string file;
  std::int64_t version = 0;  // that is cached
  static constexpr auto fields =
      std::tuple(field("file", &Check::file), field("number", &Check::number),
                 field("version", &Check::version));
};
struct Checked {
  static constexpr std::string_view type = "checked";
  std::int64_t number = 0;
  std::optional<Copy> newer;
  static constexpr auto fields =
      std::tuple(field("newer", &Checked::newer), field("number", &Checked::number));
};
struct Flush {  // also its record, with the version that the server has given it
  static constexpr std::string_view type = "flush";
  std::int64_t number = 0;
  std::string file;
  Copy copy;
  static constexpr auto fields = std::tuple(
      field("copy", &Flush::copy), field("file", &Flush::file), field("number", &Flush::number));
};
struct Flushed {
  static constexpr std::string_view type = "flushed";
  std::int64_t number = 0;
  std::int64_t version = 0;
  static constexpr auto fields =
      std::tuple(field("number", &Flushed::number), field("version", &Flushed::version));
};
using PeerMessage = std::variant<Check, Checked, Flush, Flushed>;
using Record = std::variant<Flush>;

class FileNode final : public WriteAheadNode<FileNode, PeerMessage, Record> {
 public:
  explicit FileNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(sessions_.size()) + " open files"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  struct Session {
    std::string file;
    Copy copy;
    bool is_dirty = false;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void open(const Message& request, const std::string& file);
  void close(const Message& request, const Session& session);
  void handle(Place from, const Checked& checked);
  void handle(Place from, const Flushed& flushed);
  void remember(const Session& session);

  // As the server.
  void handle(Place from, const Check& check);
  void handle(Place from, const Flush& flush);
  void apply(const Flush& flush);

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;
  std::map<std::int64_t, Session> waiting_;   // for the server, by the number of the client
  std::map<std::int64_t, Session> sessions_;  // by handle
  std::map<std::string, Copy> cache_;
  std::map<std::string, Copy> files_;
  std::set<std::int64_t> flushes_;  // that were done
};

namespace {

constexpr TimerId tick = 1;
constexpr Place server = 0;
constexpr std::int64_t tick_ms = 20;
constexpr std::size_t max_sessions = 1'000;  // beyond it the oldest is given up

}  // namespace

void FileNode::on_start(const Start& start) {
  Random rng = replay(start);
  clients_.begin(rng);
  set_timer(tick, tick_ms);
}

void FileNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  const NodeTime late = now() - std::chrono::milliseconds(config_.request_ms);
  for (const Message& client : clients_.take_expired(late)) {
    reply_error(client, ErrorCode::timeout, "the server does not answer");
  }
  std::erase_if(waiting_, [this](const auto& entry) { return !clients_.has(entry.first); });
}

void FileNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  const Value *file = request.body.find("file"), *content = request.body.find("content");
  if (type == "open" && file != nullptr && file->is_string())
    return open(request, file->as_string());
  const bool writes = type == "write" && content != nullptr && content->is_string();
  if (!writes && type != "read" && type != "close") {
    return refuse(request, ErrorCode::not_supported,
                  "only open (file), read (handle), write (handle, content) and close (handle)");
  }
  const auto found = sessions_.find(request.body.integer_or("handle", 0));
  if (found == sessions_.end()) {
    return refuse(request, ErrorCode::key_does_not_exist, "no file is open with that handle");
  }
  Session& session = found->second;
  if (type == "close") return close(request, sessions_.extract(found).mapped());
  if (writes) {
    session.copy.content = content->as_string();
    session.is_dirty = true;
    if (bugs_.has(Bug::cto_dirty_shared)) cache_[session.file] = session.copy;
  }
  reply(request, {{"type", type + "_ok"}, {"content", session.copy.content}});
}

void FileNode::open(const Message& request, const std::string& file) {
  const std::int64_t number = clients_.add(request, now());
  const Session& session = waiting_[number] = {file, cache_[file]};
  if (session.copy.version > 0 && bugs_.has(Bug::cto_stale_attributes)) {
    return handle(server, Checked{number, std::nullopt});
  }
  post(server, Check{number, file, session.copy.version});
}

void FileNode::handle(Place, const Checked& checked) {
  const std::optional<Message> client = clients_.take(checked.number);
  if (!client) return;
  Session& session = sessions_[checked.number] = waiting_.at(checked.number);
  if (checked.newer) session.copy = *checked.newer;
  remember(session);
  reply(*client, {{"type", "open_ok"},
                  {"cached", !checked.newer},
                  {"content", session.copy.content},
                  {"handle", checked.number},
                  {"version", session.copy.version}});
  if (sessions_.size() > max_sessions) sessions_.erase(sessions_.begin());
}

void FileNode::remember(const Session& session) {
  Copy& cached = cache_[session.file];
  if (session.copy.version > cached.version) cached = session.copy;
}

void FileNode::close(const Message& request, const Session& session) {
  if (!session.is_dirty) return reply(request, {{"type", "close_ok"}});
  const std::int64_t number = clients_.add(request, now());
  waiting_[number] = session;
  post(server, Flush{number, session.file, session.copy});
  if (bugs_.has(Bug::cto_close_does_not_wait)) {
    reply(*clients_.take(number), {{"type", "close_ok"}});
  }
}

void FileNode::handle(Place, const Flushed& flushed) {
  const std::optional<Message> client = clients_.take(flushed.number);
  if (!client) return;
  Session& session = waiting_.at(flushed.number);
  session.copy.version = flushed.version;
  remember(session);
  reply(*client, {{"type", "close_ok"}, {"version", flushed.version}});
}

// --- the server ---

void FileNode::handle(Place from, const Check& check) {
  const Copy& latest = files_[check.file];
  post(from, Checked{check.number,
                     latest.version == check.version ? std::nullopt : std::optional(latest)});
}

void FileNode::handle(Place from, const Flush& flush) {
  if (flushes_.contains(flush.number) && !bugs_.has(Bug::cto_flush_repeated)) return;
  const Copy& old = files_[flush.file];
  Copy next{old.version + 1, flush.copy.content};
  if (bugs_.has(Bug::cto_mtime_as_version)) {
    next.version = 1 + std::abs(std::chrono::duration_cast<std::chrono::seconds>(wall()).count());
  }
  if (bugs_.has(Bug::cto_lost_truncate) && old.content.size() > next.content.size()) {
    next.content += old.content.substr(next.content.size());
  }
  log_and_apply(Flush{flush.number, flush.file, next}, !bugs_.has(Bug::cto_server_volatile));
  post(from, Flushed{flush.number, next.version});
}

void FileNode::apply(const Flush& flush) {
  flushes_.insert(flush.number);
  files_[flush.file] = flush.copy;
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<FileNode>("session_files", config_options(), bugs_named);
}

}  // namespace faultrig::session_files

// A key-value store with a global secondary index. Rows are partitioned by key and index entries by
// value, so a search contacts one node and a write changes up to three.
//
// A row's node logs the row together with its index updates. It resends them until they are
// acknowledged, even after a restart, and only then answers the client. Versions order late and
// duplicate updates, and a deleted entry stays as a tombstone.
//
// Source: Kleppmann, "Designing Data-Intensive Applications" (2017), chapter 6.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/indexed_kv/bugs.hpp"
#include "targets/indexed_kv/options.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::indexed_kv {

struct Row {
  static constexpr std::string_view type = "row";
  Value key, value;
  std::int64_t version = 0;  // which the client chooses
  static constexpr auto fields = std::tuple(field("key", &Row::key), field("value", &Row::value),
                                            field("version", &Row::version, 1));
  friend auto operator<=>(const Row&, const Row&) = default;
};
struct Entry {  // from that version on the key has that value, or no longer
  static constexpr std::string_view type = "entry";
  Row row;
  bool is_there = false;
  static constexpr auto fields =
      std::tuple(field("is_there", &Entry::is_there), field("row", &Entry::row));
  friend auto operator<=>(const Entry&, const Entry&) = default;
};
struct Entered {
  static constexpr std::string_view type = "entered";
  Entry entry;
  static constexpr auto fields = std::tuple(field("entry", &Entered::entry));
};
using PeerMessage = std::variant<ForwardedRequest, ForwardedReply, Entry, Entered>;
using Record = std::variant<Row, Entry, Entered>;

class IndexNode final : public WriteAheadNode<IndexNode, PeerMessage, Record> {
 public:
  explicit IndexNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(rows_.size()) + " rows"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  struct Kept {
    Row row;
    std::set<Entry> owed;                  // to the index
    std::map<std::int64_t, Place> askers;  // of the latest version, by the number of the request
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void handle(Place from, const ForwardedRequest& request);
  void handle(Place from, const ForwardedReply& back);
  void handle(Place from, const Entry& entry);
  void handle(Place from, const Entered& entered);
  void apply(const Row& row);
  void apply(const Entry& entry);
  void apply(const Entered& entered);

  void answer_if_indexed(Kept& kept);
  Place home_of(const Value& thing) const {
    return static_cast<Place>(stable_hash(thing) % static_cast<std::uint64_t>(cluster_size()));
  }

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;
  std::map<Value, Kept> rows_;                     // by key
  std::map<Value, std::map<Value, Entry>> index_;  // by value and key
};

namespace {

constexpr TimerId tick = 1;

bool is_search(const Value& body) {
  return body.string_or("type", "") == "find" && body.find("value") != nullptr;
}

}  // namespace

void IndexNode::on_start(const Start& start) {
  Random rng = replay(start);
  clients_.begin(rng);
  if (bugs_.has(Bug::index_global_not_updated)) {
    for (auto& [key, kept] : rows_) kept.owed.clear();
  }
  trace("index.recover", {{"rows", std::ssize(rows_)}});
  set_timer(tick, config_.resend_ms);
}

void IndexNode::on_timer(TimerId) {
  set_timer(tick, config_.resend_ms);
  for (const auto& [key, kept] : rows_) {
    for (const Entry& entry : kept.owed) post(home_of(entry.row.value), entry);
  }
  for (const Message& late :
       clients_.take_expired(now() - std::chrono::milliseconds(config_.request_ms))) {
    reply_error(late, ErrorCode::timeout, "a node did not answer");
  }
}

// --- for clients ---

void IndexNode::on_request(const Message& request) {
  const Value& body = request.body;
  const bool is_put = body.string_or("type", "") == "put" && field_from<Row>(body);
  if (!is_put && !is_search(body)) {
    return refuse(request, ErrorCode::not_supported,
                  "only put (key, value, version from 1) and find (value)");
  }
  post(home_of(*body.find(is_put ? "key" : "value")),
       ForwardedRequest{clients_.add(request, now()), body});
}

void IndexNode::handle(Place, const ForwardedReply& back) {
  const std::optional<Message> client = clients_.take(back.number);
  if (client && back.body.is_map()) reply(*client, back.body.as_map());
}

void IndexNode::handle(Place from, const ForwardedRequest& request) {
  if (is_search(request.body)) {
    Value::List keys;
    if (const auto entries = index_.find(*request.body.find("value")); entries != index_.end()) {
      for (const auto& [key, entry] : entries->second) {
        if (entry.is_there) keys.push_back(key);
      }
    }
    const Value found = Value::map({{"type", "find_ok"}, {"keys", std::move(keys)}});
    return post(from, ForwardedReply{request.number, found});
  }
  const std::optional<Row> row = field_from<Row>(request.body);
  if (!row) return;
  Kept& kept = rows_[row->key];
  if (row->version > kept.row.version) log_and_apply(*row);
  if (kept.row != *row) return;  // a later one has come first; this may be a copy of what was done
  kept.askers[request.number] = from;
  answer_if_indexed(kept);
}

// --- as the node of a row ---

void IndexNode::apply(const Row& row) {
  Kept& kept = rows_[row.key];
  std::vector<Entry> news = {{row, true}};
  const bool has_moved = kept.row.version > 0 && kept.row.value != row.value;
  if (has_moved && !bugs_.has(Bug::index_old_entry_kept)) {
    news.push_back({{row.key, kept.row.value, row.version}, false});
  }
  if (bugs_.has(Bug::index_only_latest_owed)) kept.owed.clear();
  for (const Entry& entry : news) {
    kept.owed.insert(entry);
    post(home_of(entry.row.value), entry);
  }
  kept.row = row;
  kept.askers.clear();
}

void IndexNode::handle(Place, const Entered& entered) {
  const auto kept = rows_.find(entered.entry.row.key);
  if (kept == rows_.end() || !kept->second.owed.contains(entered.entry)) return;
  log_and_apply(entered);
  answer_if_indexed(kept->second);
}

void IndexNode::apply(const Entered& entered) {
  rows_[entered.entry.row.key].owed.erase(entered.entry);
}

void IndexNode::answer_if_indexed(Kept& kept) {
  if (!kept.owed.empty() && !bugs_.has(Bug::index_ack_before_update)) return;
  for (const auto& [number, node] : std::exchange(kept.askers, {})) {
    post(node, ForwardedReply{number, Value::map({{"type", "put_ok"}})});
  }
}

// --- as the node of a part of the index ---

void IndexNode::handle(Place from, const Entry& entry) {
  const bool is_new = entry.row.version > index_[entry.row.value][entry.row.key].row.version;
  if (is_new || bugs_.has(Bug::index_any_order))
    log_and_apply(entry, !bugs_.has(Bug::index_volatile));
  post(from, Entered{entry});
}

void IndexNode::apply(const Entry& entry) { index_[entry.row.value][entry.row.key] = entry; }

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<IndexNode>("indexed_kv", config_options(), bugs_named);
}

}  // namespace faultrig::indexed_kv

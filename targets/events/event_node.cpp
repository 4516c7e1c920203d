// An event store with projections (event sourcing and CQRS). A command names the stream version
// that it expects, and is rejected if there is a newer one. The first node stores the events. Every
// node builds its own projection and saves it together with its position. A projection may lag, but
// always matches some version of the stream. A client that has seen a version can wait for one that
// is at least as new.
//
// Commands are forwarded to the store (targets/kit/handed_on.hpp). A node sends `fetch` and gets
// the events after its position as `feed`.
//
// Source: Young, "CQRS Documents" (2010); Helland, "Immutability Changes Everything" (2015).
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/node.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/events/bugs.hpp"
#include "targets/events/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/handed_on.hpp"

namespace faultrig::events {

struct Event {
  static constexpr std::string_view type = "event";
  std::int64_t position = 0;  // among all; a command that was refused leaves a gap
  std::string stream;
  std::int64_t version = 0;  // in its stream, without gaps
  std::int64_t amount = 0;
  std::int64_t number = 0;  // of the command
  static constexpr auto fields =
      std::tuple(field("amount", &Event::amount, -largest_field), field("number", &Event::number),
                 field("position", &Event::position), field("stream", &Event::stream),
                 field("version", &Event::version));
};
struct Fetch {
  static constexpr std::string_view type = "fetch";
  std::int64_t behind = 0;
  static constexpr auto fields = std::tuple(field("behind", &Fetch::behind));
};
struct Feed {
  static constexpr std::string_view type = "feed";
  std::int64_t behind = 0;
  std::vector<Event> events;  // all that follow, or the first of them
  static constexpr auto fields =
      std::tuple(field("behind", &Feed::behind), field("events", &Feed::events));
};
using PeerMessage = std::variant<ForwardedRequest, ForwardedReply, Fetch, Feed>;

// What a view shows of one stream.
struct Row {
  std::int64_t version = 0, sum = 0, last = 0;
  static constexpr auto fields =
      std::tuple(field("last", &Row::last, -largest_field), field("sum", &Row::sum, -largest_field),
                 field("version", &Row::version));
};
struct Saved {
  static constexpr std::string_view type = "saved";
  std::int64_t position = 0;  // up to which the rows know all events
  std::map<std::string, Row> rows;
  static constexpr auto fields =
      std::tuple(field("position", &Saved::position), field("rows", &Saved::rows));
};
using Record = std::variant<Event, Saved>;

class EventNode final : public ClusterNode<EventNode, PeerMessage, Record, Place> {
 public:
  explicit EventNode(Config config = {}, BugSet bugs = {})
      : ClusterNode(!bugs.has(Bug::es_ack_before_store)), config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place store = 0;
  struct Reader {  // who waits for a version that the view does not have yet
    Message message;
    std::string stream;
    std::int64_t version = 0;
    NodeTime since{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, Place asked_by);
  void handle(Place from, const ForwardedRequest& command);
  void handle(Place from, const ForwardedReply& back);
  void handle(Place from, const Fetch& fetch);

  // Projection
  void handle(Place from, const Feed& feed);
  void project();
  void save(std::int64_t position);
  void answer_readers();

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;

  // The store.
  std::vector<Event> events_;                     // that are on the disk
  std::map<std::string, std::int64_t> versions_;  // of streams, with what is on its way there
  std::set<std::int64_t> commands_;               // that came already
  std::int64_t last_position_ = 0;

  // The view.
  std::map<std::string, Row> rows_;
  std::int64_t applied_ = 0;  // position
  std::int64_t fetched_ = 0;
  std::int64_t count_ = 0;  // of events in the rows
  std::deque<Event> queue_;
  std::vector<Reader> readers_;
};

namespace {

constexpr TimerId tick = 1;
constexpr std::size_t max_fed = 100;  // events in one message

}  // namespace

std::string EventNode::describe() const {
  return fmt::format("{} events, view up to {}", events_.size(), applied_);
}

void EventNode::on_start(const Start& start) {
  Random rng = recover(start, [this](const Record& record) {
    if (const auto* saved = std::get_if<Saved>(&record)) {
      rows_ = saved->rows;
      applied_ = fetched_ = count_ = saved->position;
      return;
    }
    const auto& event = std::get<Event>(record);
    events_.push_back(event);
    versions_[event.stream] = event.version;
    commands_.insert(event.number);
    last_position_ = event.position;
  });
  clients_.begin(rng);
  trace("events.recover", {{"events", std::ssize(events_)}, {"position", applied_}});
  set_timer(tick, config_.tick_ms);
}

void EventNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  for (const Message& late :
       clients_.take_expired(now() - std::chrono::milliseconds(config_.request_ms))) {
    refuse(late, ErrorCode::timeout, "the store does not answer");
  }
  project();
  answer_readers();
  tell(store, Fetch{fetched_});
}

// --- clients ---

void EventNode::on_request(const Message& request) {
  const Value& body = request.body;
  const std::string type = body.string_or("type", ""), stream = body.string_or("stream", "");
  const bool is_known = type == "view" || type == "history" || type == "append";
  if (!is_known || stream.empty()) {
    return refuse(request, ErrorCode::not_supported, "only append, view and history, of a stream");
  }
  if (type != "view") return tell(store, ForwardedRequest{clients_.add(request, now()), body});
  readers_.push_back({request, stream, body.integer_or("at_least", 0), now()});
  answer_readers();
}

void EventNode::handle(Place, const ForwardedReply& back) {
  const std::optional<Message> client = clients_.take(back.number);
  if (client && back.body.is_map()) answer(*client, back.body.as_map());
}

// --- the store ---

void EventNode::handle(Place from, const ForwardedRequest& command) {
  if (place() != store || !commands_.insert(command.number).second) return;
  const Value& body = command.body;
  const std::string stream = body.string_or("stream", "");
  if (body.string_or("type", "") == "history") {
    Value::List amounts;
    for (const Event& event : events_) {
      if (event.stream == stream) amounts.emplace_back(event.amount);
    }
    return tell(from, ForwardedReply{command.number, Value::map({{"type", "history_ok"},
                                                                 {"events", Value(amounts)}})});
  }
  std::int64_t& version = versions_[stream];
  const std::int64_t position = ++last_position_;
  if (body.integer_or("expected", 0) != version && !bugs_.has(Bug::es_no_expected_version)) {
    return tell(
        from, ForwardedReply{command.number,
                             Value(error_body(ErrorCode::precondition_failed,
                                              fmt::format("the stream has version {}", version)))});
  }
  add(Event{position, stream, ++version, body.integer_or("amount", 0), command.number}, from);
}

void EventNode::on_safe(const Record& record, Place asked_by) {
  const auto* event = std::get_if<Event>(&record);
  if (event == nullptr) return;
  events_.push_back(*event);
  tell(asked_by, ForwardedReply{event->number,
                                Value::map({{"type", "append_ok"}, {"version", event->version}})});
}

void EventNode::handle(Place from, const Fetch& fetch) {
  if (place() != store) return;
  auto next = std::ranges::upper_bound(events_, fetch.behind, {}, &Event::position);
  Feed feed{fetch.behind, {}};
  for (; next != events_.end() && feed.events.size() < max_fed; ++next)
    feed.events.push_back(*next);
  if (!feed.events.empty()) tell(from, feed);
}

// --- the projection ---

// The network may repeat a feed, and one that an earlier life has asked for may begin too late.
void EventNode::handle(Place, const Feed& feed) {
  if (feed.behind > fetched_) return;
  for (const Event& event : feed.events) {
    if (event.position <= fetched_ && !bugs_.has(Bug::es_not_idempotent)) continue;
    queue_.push_back(event);
    fetched_ = std::max(fetched_, event.position);
  }
  if (bugs_.has(Bug::es_checkpoint_before_apply)) save(fetched_);
}

void EventNode::project() {
  if (queue_.empty()) return;
  if (bugs_.has(Bug::es_out_of_order)) std::ranges::reverse(queue_);
  for (const Event& event : std::exchange(queue_, {})) {
    Row& row = rows_[event.stream];
    row.version = std::max(row.version, event.version);
    row.sum += event.amount;
    row.last = event.amount;
    applied_ = std::max(applied_, event.position);
    ++count_;
  }
  save(bugs_.has(Bug::es_checkpoint_is_count) ? count_ : applied_);
}

// Rows and position in one write: a crash leaves both as they were, or neither.
void EventNode::save(std::int64_t position) { add(Saved{position, rows_}); }

void EventNode::answer_readers() {
  const NodeTime late = now() - std::chrono::milliseconds(config_.request_ms);
  std::erase_if(readers_, [&](const Reader& reader) {
    const Row row = rows_[reader.stream];
    if (row.version >= reader.version || bugs_.has(Bug::es_stale_view)) {
      answer(reader.message,
             {{"type", "view_ok"}, {"last", row.last}, {"sum", row.sum}, {"version", row.version}});
      return true;
    }
    if (reader.since > late) return false;
    refuse(reader.message, ErrorCode::temporarily_unavailable, "the view is behind");
    return true;
  });
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<EventNode>("events", config_options(), bugs_named);
}

}  // namespace faultrig::events

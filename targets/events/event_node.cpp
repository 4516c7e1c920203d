#include "targets/events/event_node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/node/node.hpp"

namespace faultrig::events {
namespace {

constexpr TimerId tick = 1;
constexpr std::size_t most_fed = 100;  // events in one message

}  // namespace

std::string EventNode::describe() const {
  return fmt::format("{} events, view up to {}", events_.size(), applied_);
}

void EventNode::on_start(const Start& start) {
  Random chance = recover(start, [this](const Record& record) {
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
  clients_.begin(chance);
  trace("events.recover", {{"events", std::ssize(events_)}, {"position", applied_}});
  set_timer(tick, config_.tick_ms);
}

void EventNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  for (const Message& late :
       clients_.take_late(now() - std::chrono::milliseconds(config_.request_ms))) {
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
  if (type != "view") return tell(store, HandedOn{clients_.add(request, now()), body});
  readers_.push_back({request, stream, body.integer_or("at_least", 0), now()});
  answer_readers();
}

void EventNode::handle(Place, const HandedBack& back) {
  const std::optional<Message> client = clients_.take(back.number);
  if (client && back.body.is_map()) answer(*client, back.body.as_map());
}

// --- the store ---

void EventNode::handle(Place from, const HandedOn& command) {
  if (place() != store || !commands_.insert(command.number).second) return;
  const Value& body = command.body;
  const std::string stream = body.string_or("stream", "");
  if (body.string_or("type", "") == "history") {
    Value::List amounts;
    for (const Event& event : events_) {
      if (event.stream == stream) amounts.emplace_back(event.amount);
    }
    return tell(from, HandedBack{command.number,
                                 Value::map({{"type", "history_ok"}, {"events", Value(amounts)}})});
  }
  std::int64_t& version = versions_[stream];
  const std::int64_t position = ++last_position_;
  if (body.integer_or("expected", 0) != version && !bugs_.has(Bug::es_no_expected_version)) {
    return tell(from,
                HandedBack{command.number,
                           Value(error_body(ErrorCode::precondition_failed,
                                            fmt::format("the stream has version {}", version)))});
  }
  add(Event{position, stream, ++version, body.integer_or("amount", 0), command.number}, from);
}

void EventNode::on_safe(const Record& record, Place asked_by) {
  const auto* event = std::get_if<Event>(&record);
  if (event == nullptr) return;
  events_.push_back(*event);
  tell(asked_by,
       HandedBack{event->number, Value::map({{"type", "append_ok"}, {"version", event->version}})});
}

void EventNode::handle(Place from, const Fetch& fetch) {
  if (place() != store) return;
  auto next = std::ranges::upper_bound(events_, fetch.behind, {}, &Event::position);
  Feed feed{fetch.behind, {}};
  for (; next != events_.end() && feed.events.size() < most_fed; ++next)
    feed.events.push_back(*next);
  if (!feed.events.empty()) tell(from, feed);
}

}  // namespace faultrig::events

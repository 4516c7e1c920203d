// The messages that nodes and clients exchanged in a run, and the nodes' trace events, for the
// diagrams in reports.
//
// A simulation fills the log as it runs (harness/sim); for a live run, it is read from a packet
// capture. It keeps only the last messages before a given time, so it stays small however long the
// run is. Cost: about 150 bytes for each message, besides the bodies, which are shared with the
// nodes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/cluster.hpp"
#include "harness/node/message.hpp"

namespace faultrig {

struct LoggedMessage {
  std::string from, to;         // a node or a client: "n1", "c7"
  Time sent{};                  // on the run's clock, as are all times here
  std::optional<Time> arrived;  // when it was first delivered; unset if it never was
  bool is_lost = false;  // if it is neither lost nor delivered, it was in flight when the log ended
  Message message;
};

// A line of a node's trace, or the end of its process.
struct LoggedNodeEvent {
  Time at{};
  std::string node;
  std::string event;  // "raft.become_leader"
  Value fields;
};
// The `event` that marks the end of a node's process.
inline constexpr std::string_view life_ends = "host.end";

class MessageLog {
 public:
  using Number = std::uint64_t;  // identifies a message; counts from 1
  static constexpr std::size_t default_size = 300'000;

  // Keeps the last `most` messages, and as many marks, up to the time `until`.
  explicit MessageLog(Time until, std::size_t most = default_size) : until_(until), limit_(most) {}

  // Adds a message and returns its number. Returns 0 if it was sent after `until`; `arrived` and
  // `lost` ignore that number.
  Number sent(LoggedMessage message) {
    if (message.sent > until_) return 0;
    if (messages_.size() >= limit_) {
      messages_.pop_front();
      ++dropped_;
    }
    messages_.push_back(std::move(message));
    return dropped_ + messages_.size();
  }
  // Records the first delivery of a message, unless that is after `until` or it is no longer
  // logged.
  void arrived(Number number, Time now) {
    LoggedMessage* message = find(number);
    if (message == nullptr || message->arrived || now > until_) return;
    message->arrived = now;
    message->is_lost = false;  // a copy of it came through
  }
  // Marks a message as lost, unless a copy of it has arrived.
  void lost(Number number) {
    LoggedMessage* message = find(number);
    if (message != nullptr && !message->arrived) message->is_lost = true;
  }
  // Adds a node's event, unless it happened after `until`.
  void mark(LoggedNodeEvent mark) {
    if (mark.at > until_) return;
    if (marks_.size() >= limit_) marks_.pop_front();
    marks_.push_back(std::move(mark));
  }

  Time until() const { return until_; }
  // Returns the messages in the order in which they were sent.
  const std::deque<LoggedMessage>& messages() const { return messages_; }
  // Returns the nodes' trace events and process exits.
  const std::deque<LoggedNodeEvent>& marks() const { return marks_; }

  // Returns what a message or a trace event is about, in the terms that the target's violations
  // use, such as "term 3". The function may be empty.
  std::function<std::vector<std::string>(std::string_view type, const Value& body)> topics = {};

 private:
  LoggedMessage* find(Number number) {
    return number <= dropped_ ? nullptr : &messages_[number - dropped_ - 1];
  }

  Time until_;
  std::size_t limit_;
  Number dropped_ = 0;  // how many of the oldest messages were discarded
  std::deque<LoggedMessage> messages_;
  std::deque<LoggedNodeEvent> marks_;
};

}  // namespace faultrig

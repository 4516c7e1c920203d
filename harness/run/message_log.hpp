// The messages and log lines of a run, on the run's clock.
#pragma once

#include <array>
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

// What nodes and clients said to each other in a run, and what nodes traced, for whoever draws it.
//
// A simulation fills it while it runs (harness/sim); of a live run it is read from a capture. It
// ends at an instant and keeps the last messages before that, so it stays small however long a run
// is: about 150 bytes a message beside the bodies, which are shared with the nodes.

struct SeenMessage {
  std::string from, to;         // a node or a client: "n1", "c7"
  Time sent{};                  // on the run's clock, as are all times here
  std::optional<Time> arrived;  // when the receiver took it, the first time if it came twice
  bool is_lost = false;         // neither set nor lost: it was under way when the log ended
  Message message;
};

// A line of a node's trace, or the end of its process.
struct SeenMark {
  Time at{};
  std::string node;
  std::string event;  // "raft.become_leader"
  Value fields;
};
inline constexpr std::string_view life_ends = "host.end";

class MessageLog {
 public:
  using Number = std::uint64_t;  // of a message, from 1
  static constexpr std::size_t default_size = 300'000;

  explicit MessageLog(Time until, std::size_t most = default_size) : until_(until), limit_(most) {}

  // 0 after the end of the log; the others take that and do nothing.
  Number sent(SeenMessage message) {
    if (message.sent > until_) return 0;
    if (messages_.size() >= limit_) {
      messages_.pop_front();
      ++dropped_;
    }
    messages_.push_back(std::move(message));
    return dropped_ + messages_.size();
  }
  void arrived(Number number, Time now) {
    SeenMessage* message = find(number);
    if (message == nullptr || message->arrived || now > until_) return;
    message->arrived = now;
    message->is_lost = false;  // a copy of it came through
  }
  void lost(Number number) {
    SeenMessage* message = find(number);
    if (message != nullptr && !message->arrived) message->is_lost = true;
  }
  void mark(SeenMark mark) {
    if (mark.at > until_) return;
    if (marks_.size() >= limit_) marks_.pop_front();
    marks_.push_back(std::move(mark));
  }

  Time until() const { return until_; }
  // In the order in which they were sent.
  const std::deque<SeenMessage>& messages() const { return messages_; }
  const std::deque<SeenMark>& marks() const { return marks_; }

  // What a message or a trace line of that type is about, in the words of the target's violations:
  // "term 3". May be empty.
  std::function<std::vector<std::string>(std::string_view type, const Value& body)> topics = {};

 private:
  SeenMessage* find(Number number) {
    return number <= dropped_ ? nullptr : &messages_[number - dropped_ - 1];
  }

  Time until_;
  std::size_t limit_;
  Number dropped_ = 0;  // of the earliest
  std::deque<SeenMessage> messages_;
  std::deque<SeenMark> marks_;
};

// What the nodes of a run wrote, line by line and on the run's own clock; and who led them.
//
// `log-times.jsonl` in the run folder says how long each log was at which time; a line has the time
// at which its end was first seen, so it is up to a tenth of a second late.

inline constexpr std::string_view log_times_file = "log-times.jsonl";
inline constexpr std::array<const char*, 2> node_log_names = {"log.txt", "trace.jsonl"};

struct LogLine {
  Time at{};
  NodeName node;
  std::string text;
};

// A node said that it leads from now on; the others may not know yet.
struct LeaderChange {
  Time at{};
  NodeName node;
  std::int64_t term = 0;  // 0 where it named none
};

struct NodeLogs {
  std::vector<LogLine> lines;         // in order of time
  std::string left_out;               // what had no room, in a sentence; empty when all is there
  std::vector<LeaderChange> leaders;  // where the target tells who leads
};

}  // namespace faultrig

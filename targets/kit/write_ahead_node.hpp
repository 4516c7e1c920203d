// A ClusterNode that holds back all output until the records logged before it are durable. A
// protocol can then be written as if the disk were instant, and a restart never contradicts a
// message:
//
//   void apply(const Promised& record);   // one for each struct of Record: changes the state
//
//   replay(start);                        // in on_start: applies what the disk has
//   log_and_apply(Promised{ballot});               // applies it now, and logs it
//   post(from, Promise{ballot});          // sent once all records so far are durable
//
// Messages, answers and trace lines leave in the order in which they were given. A message to the
// node itself is handled after the handler that posted it has returned. Cost: a message may wait
// for a record that has nothing to do with it.
#pragma once

#include <deque>
#include <string>
#include <utility>
#include <variant>

#include "harness/node/node.hpp"
#include "targets/kit/cluster_node.hpp"

namespace faultrig {

template <typename Derived, typename PeerMessage, typename Record>
class WriteAheadNode : public ClusterNode<Derived, PeerMessage, Record, bool> {
  using Base = ClusterNode<Derived, PeerMessage, Record, bool>;

 protected:
  // Applies the logged records, and returns the generator from ClusterNode::recover. Output that
  // `apply` produces meanwhile belongs to an earlier incarnation, and is dropped.
  Random replay(const Start& start) {
    Random rng = this->recover(start, [this](const Record& record) { take(record); });
    outbox_.clear();
    return rng;
  }
  // Logs the record and applies it at once. If `is_written` is false (a planted bug), it is only
  // applied.
  void log_and_apply(const Record& record, bool is_written = true) {
    if (is_written) {
      this->add(record);
      ++kept_;
    }
    take(record);
  }

  // Sends the message once all records logged so far are durable.
  void post(Place to, PeerMessage message) {
    outbox_.emplace_back(kept_, ToPeer{to, std::move(message)});
  }
  // Sends the message to every node, including this one, once all records logged so far are
  // durable.
  void post_to_all(PeerMessage message) { post(everybody, std::move(message)); }
  // Replies to the client once all records logged so far are durable.
  void reply(const Message& client, Value::Map body) {
    outbox_.emplace_back(kept_, ToClient{client, std::move(body)});
  }
  // Replies with an error once all records logged so far are durable.
  void reply_error(const Message& client, ErrorCode code, std::string why) {
    reply(client, error_body(code, std::move(why)));
  }
  // Emits a trace event once all records so far are durable, so that rules can rely on it.
  void trace_when_durable(std::string event, Value::Map fields) {
    outbox_.emplace_back(kept_, ToTrace{std::move(event), std::move(fields)});
  }

 private:
  friend Base;
  friend Derived;
  WriteAheadNode() = default;

  static constexpr Place everybody = -2;
  struct ToPeer {
    Place to = 0;
    PeerMessage message;
  };
  struct ToClient {
    Message client;
    Value::Map body;
  };
  struct ToTrace {
    std::string event;
    Value::Map fields;
  };
  using Output = std::variant<ToPeer, ToClient, ToTrace>;

  // Applies the record to the derived node's state, without logging it.
  void take(const Record& record) {
    std::visit([this](const auto& content) { static_cast<Derived&>(*this).apply(content); },
               record);
  }
  // Counts one more log record as durable, so that the output that waits for it can be sent.
  void on_safe(const Record&, bool) { ++safe_; }
  // Sends the held output whose records have become durable.
  void after_input() {
    while (!outbox_.empty() && outbox_.front().first <= safe_) {
      Output word = std::move(outbox_.front().second);
      outbox_.pop_front();
      if (auto* letter = std::get_if<ToPeer>(&word)) {
        if (letter->to == everybody) this->send_to_all(letter->message);
        this->tell(letter->to == everybody ? this->place() : letter->to,
                   std::move(letter->message));
      } else if (auto* told = std::get_if<ToClient>(&word)) {
        this->answer(told->client, std::move(told->body));
      } else if (auto* line = std::get_if<ToTrace>(&word)) {
        this->trace(std::move(line->event), std::move(line->fields));
      }
    }
  }

  std::int64_t kept_ = 0, safe_ = 0;                    // records logged and synced since the start
  std::deque<std::pair<std::int64_t, Output>> outbox_;  // with the value of safe_ that each needs
};

}  // namespace faultrig

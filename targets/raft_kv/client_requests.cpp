// Client requests: served by the leader, handed on to it by everybody else.
//
// Errors tell the truth about effects. Definite ones (11, 12) are given only for a request that no
// log has taken. Once an entry is in a log, even a leader that was deposed cannot know whether its
// successor has it too: then the answer is indefinite (0). A request handed on may have arrived
// twice, so whoever refuses it cannot speak for the other copy: a write is then indefinite as well.
#include <fmt/format.h>

#include "targets/raft_kv/body_field.hpp"
#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {
namespace {

constexpr std::size_t most_handed = 10000;

// One that does not depend on the state.
bool has_foregone_answer(const Value& operation) {
  const std::string& type = type_of(operation);
  return type == "write" || type == "add" || type == "enqueue";
}

Value answer_body(const Value& msg_id, Value reply) {
  Value::Map body = std::move(reply).take_map(1);
  body.emplace(body.begin(), "in_reply_to", msg_id);
  return Value(std::move(body));
}

}  // namespace

void RaftNode::on_client_request(const Message& message) {
  if (body_field(message.body, "in_reply_to") != nullptr) return;
  Value request = with_subject(message.body, config_.keyless_reads);
  if (const Problem problem = problem_of(request); !problem.text.empty()) {
    return effects_->send(error_reply(message, problem.code, problem.text));
  }
  serve({message.src, std::move(request)});
}

[[gnu::flatten, gnu::noinline]] void RaftNode::serve(Request request) {
  if (role_ == Role::leader) {
    if (is_read(request.body)) return request_read(std::move(request));
    propose(std::move(request));
  } else if (request.follower != no_node) {
    refuse(request, "the node it was handed to is not the leader");
  } else if (leader_ == no_node) {
    refuse(request, "no leader is known");
  } else {
    // An entry whose answer was lost stays until the leader changes; the oldest make room.
    if (handed_.size() >= most_handed) handed_.erase(handed_.begin());
    HandedOn handed{request.client, *body_field(request.body, "msg_id"), is_read(request.body)};
    handed_.emplace_hint(handed_.end(), ++next_forward_id_, std::move(handed));
    send(leader_, shared(Forward{next_forward_id_, request.client, request.body}));
  }
}

[[gnu::noinline]] void RaftNode::propose(Request request) {
  const Value operation = operation_of(request.body);
  const std::int64_t id = request.body.integer_or("msg_id", 0);
  auto command = std::make_shared<const LogCommand>(Command{request.client, id, operation});
  const auto earlier = machine_.sessions().reply_to(request.client, id, command->fingerprint);
  if (earlier) return answer(request, *earlier);
  const Index uncommitted = log_.last_index() - commit_;
  if (uncommitted >= config_.uncommitted_entries) {
    return refuse(request, fmt::format("{} entries wait to be committed", uncommitted));
  }
  if (bugs_.has(Bug::raft_ack_before_commit) && has_foregone_answer(operation)) {
    answer(request, Value::map({{"type", type_of(operation) + "_ok"}}));
  } else {
    request.term = hard_.term;
    waiters_.emplace(log_.last_index() + 1, std::move(request));
  }
  keep_known(command);
  append_own(std::move(command));
}

void RaftNode::handle(NodeNumber from, const Forward& message) {
  if (!problem_of(message.request).text.empty()) return;
  serve({message.client, message.request, from, message.id});
}

[[gnu::flatten, gnu::noinline]] void RaftNode::handle(NodeNumber, const ForwardReply& message) {
  const auto at = handed_.find(message.id);
  if (at == handed_.end()) return;  // given up, or answered by the first of two copies
  effects_->send({name(), at->second.client, message.reply});
  handed_.erase(at);
}

// The leader they were handed to is not followed any more. Its answers may still be under way; they
// will find nobody.
void RaftNode::give_up_forwarded() {
  for (const auto& [id, handed] : std::exchange(handed_, {})) {
    const ErrorCode code = handed.is_read ? ErrorCode::temporarily_unavailable : ErrorCode::timeout;
    Value error = error_body(code, "the leader it was handed to is gone");
    effects_->send({name(), handed.client, answer_body(handed.msg_id, std::move(error))});
  }
}

[[gnu::flatten, gnu::noinline]] void RaftNode::answer(const Request& request, Value reply) {
  Value body = answer_body(*body_field(request.body, "msg_id"), std::move(reply));
  if (request.follower == no_node) {
    effects_->send({name(), request.client, std::move(body)});
  } else {
    send(request.follower, shared(ForwardReply{request.forward_id, std::move(body)}));
  }
}

// Refuses a request that no log here has taken.
[[gnu::noinline]] void RaftNode::refuse(const Request& request, const std::string& why) {
  const bool is_certain = request.follower == no_node || is_read(request.body);
  const ErrorCode code = is_certain ? ErrorCode::temporarily_unavailable : ErrorCode::timeout;
  answer(request, error_body(code, why));
}

// Waiters stay when leadership is lost: the successor may commit the very entry, and then the
// answer is certain after all. They are told by term that it is theirs and not one in its place.
[[gnu::flatten, gnu::noinline]] void RaftNode::answer_applied(Index index, Term term,
                                                              const Value& reply) {
  if (waiters_.empty()) return;
  const auto [first, last] = waiters_.equal_range(index);
  for (auto at = first; at != last; ++at) {
    const bool is_own = at->second.term == term || bugs_.has(Bug::raft_respond_by_index_only);
    if (is_own && reply.is_map()) {
      answer(at->second, reply);
    } else {
      answer(at->second, error_body(ErrorCode::timeout, "another entry took its place"));
    }
  }
  waiters_.erase(first, last);
}

void RaftNode::answer_lost(Index first, Index last) {
  if (bugs_.has(Bug::raft_respond_by_index_only)) return;  // they go on waiting at their index
  const auto begin = waiters_.lower_bound(first);
  const auto end = waiters_.upper_bound(last);
  for (auto at = begin; at != end; ++at) {
    answer(at->second, error_body(ErrorCode::timeout, "leadership was lost; outcome unknown"));
  }
  waiters_.erase(begin, end);
}

}  // namespace faultrig::raft_kv

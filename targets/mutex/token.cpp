// A lock by a token. A node that wants it tells all; a holder that does not need the token gives it
// to the next such node in a circle, so that nobody is passed over for long. The token counts its
// hops: it may be sent again, and an old copy is worth nothing.
//
// Source: Suzuki and Kasami, "A Distributed Mutual Exclusion Algorithm" (1985), with a circle in
// place of the queue in the token.
#include "targets/mutex/mutex_node.hpp"

namespace faultrig::mutex {

// Somebody has asked for it.
void MutexNode::serve_with_token(const Value& key, Lock& lock) {
  if (has_token(key)) return pass_token(key, lock);
  // It may have been lost on its way from here.
  const Token& last = tokens_[key];
  if (last.hops > 0) add(Ticked{clock_}, {last, last.at, {}});
}

void MutexNode::pass_token(const Value& key, Lock& lock) {
  if (!has_token(key) || lock.owner || lock.deferred.empty()) return;
  auto next = lock.deferred.upper_bound(place());
  if (next == lock.deferred.end() || bugs_.has(Bug::token_lowest_first))
    next = lock.deferred.begin();
  const Token token = tokens_[key] = {key, tokens_[key].hops + 1, next->first, clock_};
  lock.deferred.erase(next);
  const bool is_written = !bugs_.has(Bug::token_pass_forgotten);
  add(is_written ? Record(token) : Record(Ticked{clock_}), {token, token.at, {}});
}

void MutexNode::handle(Place, const Token& token) {
  const bool is_new = token.hops > tokens_[token.key].hops ||
                      (!has_token(token.key) && bugs_.has(Bug::token_old_copy_counts));
  if (token.at != place() || !is_new) return;
  tokens_[token.key] = token;
  see(token.clock);
  add(token);
  Lock& lock = locks_[token.key];
  if (!lock.owner) enter_if_granted(token.key, lock);
  pass_token(token.key, lock);
}

// A client has waited in vain.
void MutexNode::miss_token(const Value& key) {
  if (bugs_.has(Bug::token_duplicated)) tokens_[key].at = place();
}

}  // namespace faultrig::mutex

#include "targets/kit/ledger.hpp"

#include <algorithm>

namespace faultrig::ledger {
namespace {

constexpr std::chrono::seconds timeout(2);
constexpr std::size_t max_requests = 200;    // in a block
constexpr std::int64_t max_decisions = 200;  // in a message

}  // namespace

std::int64_t hash_of(const std::optional<Block>& block) {
  return block ? static_cast<std::int64_t>(field_digest(*block) >> 12) + 1 : 0;
}

std::int64_t Votes::weight() const {
  std::int64_t sum = 0;
  for (const auto& [voter, own] : voters) sum += own;
  return sum;
}

Votes& votes_for(const Ballot& ballot, Tally& tally) {
  const auto [at, is_new] = tally.try_emplace({ballot.round, ballot.step, hash_of(ballot.block)});
  if (is_new) at->second.ballot = ballot;
  return at->second;
}

ForwardedRequest Ledger::register_request(const Message& request, NodeTime now) {
  return {clients_.add(request, now), request.body};
}

void Ledger::add_pending(const ForwardedRequest& request, NodeTime now) {
  if (!executed_.contains(request.number)) pending_.try_emplace(request.number, request, now);
}

Block Ledger::next_block(std::int64_t maker) const {
  Block block{{}, maker};
  for (const auto& [number, waiting] : pending_) {
    if (block.requests.size() == max_requests) break;
    block.requests.push_back(waiting.first);
  }
  return block;
}

std::vector<Message> Ledger::expire_requests(NodeTime now) {
  const NodeTime late = now - timeout;
  std::erase_if(pending_, [&](const auto& entry) { return entry.second.second < late; });
  return clients_.take_expired(late);
}

std::vector<std::pair<Message, Value::Map>> Ledger::append(const Votes& quorum) {
  chain_.push_back(quorum);
  last_hash_ = hash_of(quorum.ballot.block);
  std::vector<std::pair<Message, Value::Map>> answers;
  for (const ForwardedRequest& request : quorum.ballot.block->requests) {
    pending_.erase(request.number);
    if (!executed_.insert(request.number).second) continue;
    Value::Map result = execute_register_request(values_, request.body);
    if (auto client = clients_.take(request.number)) {
      answers.emplace_back(std::move(*client), std::move(result));
    }
  }
  return answers;
}

Decisions Ledger::decisions_from(std::int64_t from) const {
  const std::int64_t first = std::min(from, height()) - 1;
  const std::int64_t end = std::min(first + max_decisions, height() - 1);
  return {{chain_.begin() + first, chain_.begin() + end}};
}

}  // namespace faultrig::ledger

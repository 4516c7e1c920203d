// The checks behind invariants.hpp.
//
// Atomic commitment (Bernstein, Hadzilacos and Goodman, section 7.3): all nodes that decide reach
// the same decision (AC1, decide-alike); none reverses its decision or executes it twice (AC2,
// one-outcome); a commit needs all votes (AC3, all-votes); and a participant that has voted yes
// does not decide unilaterally (decides-alone), and keeps its locks (locks-until-decision).
//
// A restart keeps undecided yes votes, and announced commits that some participant has yet to
// execute (durable-promise). A disk that loses or corrupts synced data also violates this, through
// no fault of the node.
//
// Clients: an acknowledged request has committed (acknowledged-request), one that got a definite
// error never does (definite-failure), and none commits twice (one-transaction). Without deposits
// and withdrawals, every read shows the full total (whole-reads). Requests with a request_id are
// skipped, since another client may have sent the same one. An error applies only to the copy that
// it answers, so a request that was sent twice may both fail and commit.
//
// No balance is ever negative (no-overdraft). Once faults are healed and clients are idle, no
// transaction is in doubt, no lock is held (ends-after-heal) and the total is intact
// (conservation).
#include "targets/bank_2pc/invariants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace faultrig::bank_2pc {

// --- atomic commitment ---

void Invariants::after_step(std::size_t stepped, std::span<const Node* const> nodes) {
  const auto* node = static_cast<const BankNode*>(nodes[stepped]);
  if (node == nullptr) return;
  if (node->has_just_started()) check_restart(*node);
  for (const Deed& deed : node->deeds()) on_event(*node, deed);
}

void Invariants::on_event(const BankNode& node, const Deed& deed) {
  TxState& course = transactions_[deed.tx.number * 1024 + deed.tx.node];
  for (const Place place : deed.participants) course.participants.set(place);
  if (deed.kind == Kind::voted_yes) on_vote(node, deed, course);
  if (deed.kind == Kind::decided_commit) {
    on_decision(deed, course.request);
    check_votes(node, deed.tx, course, "the coordinator decided");
  }
  if (deed.kind == Kind::committed) on_commit(node, deed.tx, course);
  if (deed.kind == Kind::refused) course.refused.set(node.place());
  if (deed.kind == Kind::refused || deed.kind == Kind::aborted) on_abort(node, deed.tx, course);
  if (deed.kind == Kind::committed_again) {
    findings_.report("one-outcome",
                     fmt::format("{} carries {} out a second time", node.name(), to_text(deed.tx)),
                     {"it was told again"});
  }
  course.deeds.set(static_cast<std::size_t>(deed.kind));
}

// How it stood with a decision that a node should not have executed.
Invariants::Facts Invariants::facts_of(const BankNode& node, const TxState& course) {
  Facts facts;
  if (course.has(Kind::decided_commit)) facts.emplace_back("the coordinator had decided to commit");
  if (course.has(Kind::decided_abort)) facts.emplace_back("the coordinator had decided to abort");
  if (course.has(Kind::presumed_abort)) facts.emplace_back("the coordinator knew nothing of it");
  if (facts.empty()) facts.emplace_back("the coordinator had not decided");
  if (course.restarted[node.place()]) {
    facts.emplace_back(node.has_just_started() ? "in the first step after a restart"
                                               : "restarted since its vote");
  }
  return facts;
}

void Invariants::check_votes(const BankNode& node, const TxId& tx, const TxState& course,
                             const char* who) {
  const NodeSet missing = course.participants & ~course.yes;
  if (missing.none() && course.participants.any()) return;
  std::string without = "anybody";
  for (std::size_t place = 0; place < node.nodes().size(); ++place) {
    if (missing[place]) without = node.nodes()[place];
  }
  Facts facts = facts_of(node, course);
  facts.emplace_back(who);
  findings_.report(
      "all-votes",
      fmt::format("{} commits {} without a yes of {}", node.name(), to_text(tx), without),
      std::move(facts));
}

void Invariants::on_vote(const BankNode& node, const Deed& deed, TxState& course) {
  course.yes.set(node.place());
  course.request = deed.request;
  // An abort that it was told is not written down for itself. After a crash a late copy of the
  // prepare gets a yes again, which does no harm: whoever decided the abort never commits.
  if (course.refused[node.place()]) {
    findings_.report("one-outcome", fmt::format("{} votes for {} after it has refused it",
                                                node.name(), to_text(deed.tx)));
  }
  const auto prepared = node.ledger().prepared().find(deed.tx);
  if (prepared == node.ledger().prepared().end()) return;
  check_locks(node, prepared->second, "with the vote");
}

void Invariants::on_commit(const BankNode& node, const TxId& tx, TxState& course) {
  const Place self = node.place();
  check_votes(node, tx, course, "a participant decided");
  const auto report_violation = [&](const char* property, std::string_view what) {
    findings_.report(property, fmt::format("{} commits {}{}", node.name(), to_text(tx), what),
                     facts_of(node, course));
  };
  if (course.aborted.any() || course.has(Kind::decided_abort)) {
    report_violation("decide-alike", ", which others have aborted");
  }
  if (course.committed[self] || course.aborted[self]) {
    report_violation("one-outcome", course.committed[self] ? " after it has committed it"
                                                           : " after it has aborted it");
  }
  const bool has_anybody = course.committed.count() > (course.committed[self] ? 1 : 0);
  if (!course.has(Kind::decided_commit) && !has_anybody) {
    report_violation("decides-alone", " and nobody has decided that");
  }
  course.committed.set(self);
  check_balances(node, tx);
}

void Invariants::on_abort(const BankNode& node, const TxId& tx, TxState& course) {
  const auto report_violation = [&](const char* property, std::string_view what) {
    findings_.report(property, fmt::format("{} aborts {}{}", node.name(), to_text(tx), what),
                     facts_of(node, course));
  };
  if (course.committed.any() || course.has(Kind::decided_commit)) {
    report_violation("decide-alike", ", which others have committed");
  }
  // A participant that has not voted yes may refuse, and one that asks it may then abort.
  const bool somebody_may = course.has(Kind::decided_abort) || course.has(Kind::presumed_abort) ||
                            (course.aborted & ~course.yes).any();
  if (course.yes[node.place()] && !somebody_may) {
    report_violation("decides-alone", " after its yes, and nobody else has");
  }
  course.aborted.set(node.place());
}

void Invariants::check_restart(const BankNode& node) {
  const Ledger& ledger = node.ledger();
  const Place self = node.place();
  std::set<TxId> lost_votes, lost_decisions;
  for (auto& [key, course] : transactions_) {
    const TxId tx{static_cast<Place>(key % 1024), key / 1024};
    const bool is_prepared = ledger.prepared().contains(tx);
    if (course.yes[self]) {
      course.restarted.set(self);
      const bool is_decided = course.committed[self] || course.aborted[self];
      // In a start a node may decide, so what it found prepared counts as found.
      const bool is_known = is_prepared || ledger.finished().contains(tx) || ledger.is_over(tx);
      if (!is_decided && !is_known) lost_votes.insert(tx);
    }
    const bool is_open =
        course.has(Kind::decided_commit) && (course.participants & ~course.committed).any();
    if (tx.node == self && is_open && !ledger.decisions().contains(tx)) lost_decisions.insert(tx);
    // A commit whose record was not on the disk yet is in doubt again, and executed again.
    if (is_prepared) {
      course.committed.reset(self);
      course.aborted.reset(self);
    }
  }
  const auto report_violation = [&](const std::set<TxId>& lost, const char* what,
                                    const char* fact) {
    if (lost.empty()) return;
    findings_.report(
        "durable-promise",
        fmt::format("{} restarts without {}, {}", node.name(), to_text(*lost.begin()), what),
        {fact});
  };
  report_violation(lost_votes, "for which it had voted yes", "the vote was missing");
  report_violation(lost_decisions, "which it had decided to commit", "the decision was missing");
  for (const auto& [tx, prepare] : ledger.prepared()) check_locks(node, prepare, "after a restart");
}

void Invariants::check_locks(const BankNode& node, const Prepare& prepare, const char* when) {
  const auto& holding = node.locks().holding();
  const auto locks = std::ranges::find(holding, prepare.tx, &LockRequest::tx);
  for (const Write& write : prepare.writes) {
    if (locks != holding.end() && locks->has(write.account)) continue;
    findings_.report("locks-until-decision",
                     fmt::format("{} has promised {} and holds no lock on account {}", node.name(),
                                 to_text(prepare.tx), write.account),
                     {when});
  }
}

// --- clients and balances ---

void Invariants::check_balances(const BankNode& node, const TxId& tx) {
  for (const auto& [account, balance] : node.ledger().balances()) {
    if (balance >= 0) continue;
    findings_.report("no-overdraft", fmt::format("account {} on {} holds {} after {}", account,
                                                 node.name(), balance, to_text(tx)));
  }
}

// A copy of an old message that comes in late may prepare something just now; it ends soon.
void Invariants::check_termination(const BankNode& node) {
  // Many questions fit into it, and it fits into the rest at the end of a run (simulated.cpp).
  constexpr std::chrono::milliseconds long_enough(1000);
  const auto& prepared = node.ledger().prepared();
  for (const auto& [tx, prepare] : prepared) {
    if (node.in_doubt_for(tx) < long_enough) continue;
    findings_.report("ends-after-heal",
                     fmt::format("{} is still in doubt about {}, {} ms after everything was healed",
                                 node.name(), to_text(tx), long_enough.count()));
  }
  for (const LockRequest& locks : node.locks().holding()) {
    if (prepared.contains(locks.tx) || node.has_grant(locks.tx)) continue;
    findings_.report("ends-after-heal", fmt::format("{} holds locks for {}, which is over",
                                                    node.name(), to_text(locks.tx)));
  }
}

void Invariants::at_rest(std::span<const Node* const> nodes) {
  if (std::ranges::count(nodes, nullptr) > 0) return;
  std::uint64_t sum = 0;
  for (const Node* each : nodes) {
    const auto& node = static_cast<const BankNode&>(*each);
    for (const auto& [account, balance] : node.ledger().balances()) {
      sum += static_cast<std::uint64_t>(balance);
    }
    check_termination(node);
  }
  const auto total = static_cast<std::uint64_t>(total_);
  if (total_may_change_ || sum == total) return;
  findings_.report("conservation",
                   fmt::format("the accounts hold {} in all, and {} at the start",
                               static_cast<std::int64_t>(sum), total_),
                   {sum > total ? "there is more" : "there is less"});
}

// `request`: as the prepares of the transaction say.
void Invariants::on_decision(const Deed& deed, const std::string& request) {
  // Nobody waits any more where the coordinator was restarted in between.
  const std::string& name = deed.request.empty() ? request : deed.request;
  ClientRequest& asked = requests_[name];
  if (!asked.committed) asked.committed = deed.tx;
  if (asked.committed != deed.tx) {
    findings_.report("one-transaction", fmt::format("request {} commits as {} and as {}", name,
                                                    to_text(*asked.committed), to_text(deed.tx)));
  }
  if (!asked.has_failed || asked.times > 1) return;
  findings_.report(
      "definite-failure",
      fmt::format("request {} commits as {} and was answered as failed", name, to_text(deed.tx)),
      {"it committed after the answer"});
}

void Invariants::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  total_may_change_ = total_may_change_ || type == "deposit" || type == "withdraw";
  if (type == "read" || request.body.find("request_id") != nullptr) return;
  ClientRequest& asked = requests_[name_of(request.src, request.body.integer_or("msg_id", -1))];
  ++asked.times;
  asked.is_open = true;
}

void Invariants::on_reply(const Message& reply) {
  if (const Value* balances = reply.body.find("balances")) return check_read(reply, *balances);
  const std::int64_t msg_id = reply.body.integer_or("in_reply_to", -1);
  ClientRequest& asked = requests_[name_of(reply.dest, msg_id)];
  if (!std::exchange(asked.is_open, false)) return;
  if (reply.body.string_or("type", "") != "error") {
    if (asked.committed) return;
    findings_.report("acknowledged-request",
                     fmt::format("{} tells {} that request {} took effect, and it is not committed",
                                 reply.src, reply.dest, msg_id));
  } else if (is_definite(reply.body.integer_or("code", 13))) {
    asked.has_failed = true;
    if (!asked.committed || asked.times > 1) return;
    findings_.report("definite-failure",
                     fmt::format("{} tells {} that request {} failed, and it is committed",
                                 reply.src, reply.dest, msg_id),
                     {"it had committed before the answer"});
  }
}

void Invariants::check_read(const Message& reply, const Value& balances) {
  if (total_may_change_ || !balances.is_map()) return;
  std::uint64_t sum = 0;
  for (const auto& [account, balance] : balances.as_map()) {
    if (balance.is_integer()) sum += static_cast<std::uint64_t>(balance.as_integer());
  }
  if (sum == static_cast<std::uint64_t>(total_)) return;
  findings_.report(
      "whole-reads",
      fmt::format("{} tells {} of {} in all, and there is {}", reply.src, reply.dest,
                  static_cast<std::int64_t>(sum), total_),
      {sum > static_cast<std::uint64_t>(total_) ? "there was too much" : "there was too little"});
}

}  // namespace faultrig::bank_2pc

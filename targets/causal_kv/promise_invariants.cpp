// What must survive: a write that was acknowledged, and everything that was shown to clients, is in
// the log of its node after every restart, in the same order. Cost: a restart is linear in the log;
// an answer to a client looks back through the own writes until its own is found, mostly the last
// one.
#include <algorithm>

#include "targets/causal_kv/invariants.hpp"

namespace faultrig::causal_kv {
namespace {

bool is_it(const Write& write, const Change& change, const Message& reply) {
  return write.kind == change.kind && write.key == change.key && write.value == change.value &&
         (change.kind != WriteKind::id ||
          reply.body.string_or("id", "") == unique_id(reply.src, write.sequence));
}

std::string name_of(const Change& change) {
  switch (change.kind) {
    case WriteKind::put:
      return tell("its write of key {}", change.key);
    case WriteKind::element:
      return tell("its add of element {}", change.value);
    case WriteKind::delta:
      return tell("its add of {}", change.value);
    case WriteKind::id:
      return "its id";
  }
  return "?";
}

}  // namespace

// `step.seen` is from the life before.
void Invariants::check_survived(const Step& step) {
  const auto& [node, before] = step;
  const WriteLog& log = node.log();
  const std::size_t common = std::min(before.log.size(), log.size());
  std::size_t same = 0;
  while (same < common && before.log[same]->digest == log.at(same)->digest) ++same;
  const Sequence own = log.clock()[node.index()];
  if (same < before.shown || own < before.acknowledged) {
    report(findings_, "durable-promise",
           {own < before.acknowledged ? "an acknowledged write was missing"
                                      : "only writes that it had shown were missing"},
           "{} restarts with {} of the {} writes that it had shown", node,
           std::min(same, before.shown), before.shown);
  }
  // What it has lost and nobody else has never was.
  std::vector<KnownWrite>& made = writes_[node.index()];
  while (std::ssize(made) > own && !made.back().is_elsewhere) made.pop_back();
}

void Invariants::on_request(const Message& request) {
  std::optional<Change> change = change_in(request.body);
  if (!change) return;
  open_changes_[{request.src, request.body.integer_or("msg_id", -1)}] = *std::move(change);
}

// A client that is told that a write is done can read it at that node.
void Invariants::on_reply(const Message& reply) {
  if (stepped_ == nullptr || stepped_->name() != reply.src) return;
  const auto asked = open_changes_.extract({reply.dest, reply.body.integer_or("in_reply_to", -1)});
  // Errors are refusals: nothing was done.
  if (!asked || reply.type() == "error") return;
  const Change& change = asked.mapped();
  Seen& seen = seen_[stepped_->index()];
  for (std::size_t place = seen.shown; place > 0; --place) {
    const Write& shown = *seen.log[place - 1];
    if (shown.origin != stepped_->index() || !is_it(shown, change, reply)) continue;
    seen.acknowledged = std::max(seen.acknowledged, shown.sequence);
    return;
  }
  report(findings_, "acknowledged-write", {}, "{} tells {} that {} is done, and does not show it",
         reply.src, reply.dest, name_of(change));
}

}  // namespace faultrig::causal_kv

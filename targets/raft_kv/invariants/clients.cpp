// What clients rely on: a write that was acknowledged is committed, and a read shows nothing older
// than what was committed when it was asked.
//
// The second is enough for linearizable reads: whatever was acknowledged before the read was asked
// was committed before. Possible answers are the value at that moment and all later ones; keys that
// are read together are looked at one by one. A queue and ids are never read without being changed,
// so they have no place here. Cost: O(log n) a request or reply, and the changes of what was read
// since it was asked; linear in the elements for a read of the set.
#include "checkers/history/short_text.hpp"
#include "targets/raft_kv/body_field.hpp"
#include "targets/raft_kv/invariants.hpp"

namespace faultrig::raft_kv {
namespace {

std::uint64_t request_key(std::string_view client, std::int64_t id) {
  return combine(stable_hash(client), static_cast<std::uint64_t>(id));
}
std::int64_t id_in(const Message& reply) {
  const Value* id = body_field(reply.body, "in_reply_to");
  return id != nullptr && id->is_integer() ? id->as_integer() : -1;
}

// Contents are nil for a missing key, an empty set and the sum 0; of a set it is the digest.
Value unless_zero(const Value& number) { return number == Value(0) ? Value() : number; }

// What the reply says of a place, which is the `number`th of those that the operation reads.
// Nothing when it does not answer the read.
[[gnu::flatten, gnu::noinline]] std::optional<Value> answer_in(const Value& reply,
                                                               ReadSubject subject,
                                                               std::size_t number) {
  const std::string& type = type_of(reply);
  // A transaction that only reads, so all of its accesses are places.
  const Value* accesses = is_same_text(type, "txn_ok") ? body_field(reply, "txn") : nullptr;
  if (accesses != nullptr && number < accesses->as_list().size()) {
    return accesses->as_list()[number].as_list()[2];
  }
  if (is_same_text(type, "error") && reply.integer_or("code", -1) == 20) return Value();
  const Value* value = body_field(reply, "value");
  if (!is_same_text(type, "read_ok") || value == nullptr) return std::nullopt;
  if (subject == ReadSubject::key) return *value;
  if (subject == ReadSubject::counter) return unless_zero(*value);
  if (!value->is_list()) return std::nullopt;
  std::uint64_t digest = 0;
  for (const Value& element : value->as_list()) digest += digest_of(element, Value());
  return unless_zero(digest);
}

std::string in_words(ReadSubject subject, const Value& content) {
  if (subject == ReadSubject::set) return content.is_nil() ? "no elements" : "elements";
  if (!content.is_nil()) return content.to_string();
  return subject == ReadSubject::key ? "missing" : "0";
}

}  // namespace

// What the operation changes or, with `reads`, what it reads. A cas counts as a change, whether it
// will be one or not.
template <typename Visit>
void Invariants::for_each_object(OperationKind kind, const Value& operation, bool reads,
                                 Visit visit) {
  if (kind == OperationKind::transaction) {
    for (const Value& access : body_field(operation, "txn")->as_list()) {
      if (is_write_access(access) != reads) visit(ObjectId(ReadSubject::key, access.as_list()[1]));
    }
    return;
  }
  if (reads_only(kind) != reads) return;
  using enum OperationKind;
  if (kind == read || kind == write || kind == cas) {
    visit(ObjectId(ReadSubject::key, *body_field(operation, "key")));
  } else if (kind == read_set || kind == add_element) {
    visit(ObjectId(ReadSubject::set, Value()));
  } else if (kind == read_counter || kind == add_delta) {
    visit(ObjectId(ReadSubject::counter, Value()));
  }
}

Value Invariants::content_of(const ObjectId& place) const {
  if (place.first == ReadSubject::set) return unless_zero(machine_.set().digest());
  if (place.first == ReadSubject::counter) return unless_zero(machine_.counter());
  const Value* value = machine_.registers().find(place.second);
  return value == nullptr ? Value() : *value;
}

const std::vector<Invariants::Change>& Invariants::changes_of(const ObjectId& place) const {
  static const std::vector<Change> none;
  const auto known = changes_.find(place);
  return known == changes_.end() ? none : known->second;
}

[[gnu::flatten, gnu::noinline]] void Invariants::learn_change(Index index,
                                                              const LogCommand& command) {
  if (!command.command) return;
  committed_requests_.insert(request_key(command.command->client, command.command->id));
  if (!command.change) return;
  for_each_object(*command.change, command.command->operation, false, [&](const ObjectId& place) {
    std::vector<Change>& changes = changes_[place];
    Value content = content_of(place);
    if (!changes.empty() && changes.back().content == content) return;
    changes.push_back({index, std::move(content)});
  });
}

[[gnu::flatten, gnu::noinline]] void Invariants::on_request(const Message& request) {
  Value operation = with_subject(request.body, keyless_reads_);
  const std::optional<OperationKind> kind = kind_of(operation);
  if (!kind) return;
  const std::uint64_t key = request_key(request.src, request.body.integer_or("msg_id", -1));
  if (is_read(operation)) {
    // The same request sent again is the same read, asked when it was asked first.
    open_reads_.try_emplace(key, OpenRead{*kind, std::move(operation), committed()});
  } else if (kind == OperationKind::transaction) {
    changing_transactions_.insert(key);
  }
}

void Invariants::on_reply(const Message& reply) {
  if (!sees_all_) return;
  const std::uint64_t key = request_key(reply.dest, id_in(reply));
  const std::string& type = type_of(reply.body);
  const bool says_done = is_same_text(type, "txn_ok")
                             ? changing_transactions_.contains(key)
                             : type.ends_with("_ok") && !is_same_text(type, "read_ok");
  if (says_done && !committed_requests_.contains(key)) {
    report("acknowledged-write", explain_uncommitted_ack(reply),
           "{} tells {} that request {} took effect, and it is not committed", reply.src,
           reply.dest, id_in(reply));
  }
  const auto read = open_reads_.extract(key);
  if (!read.empty()) check_read(read.mapped(), reply);
}

void Invariants::check_read(const OpenRead& read, const Message& reply) {
  std::size_t number = 0;
  for_each_object(read.kind, read.operation, true, [&](const ObjectId& place) {
    const std::optional<Value> answer = answer_in(reply.body, place.first, number++);
    if (!answer || is_possible(place, read.asked_at, *answer)) return;
    const std::string what = place.first == ReadSubject::key   ? "key " + place.second.to_string()
                             : place.first == ReadSubject::set ? "the set"
                                                               : "the counter";
    report("stale-read", why_stale(place, *answer, reply),
           "{} answers {} to {} for {}; entry {} was committed when it was asked", reply.src,
           in_words(place.first, *answer), reply.dest, what, read.asked_at);
  });
}

// What it was when it was asked, or at any time since.
bool Invariants::is_possible(const ObjectId& place, Index asked_at, const Value& answer) const {
  const std::vector<Change>& changes = changes_of(place);
  auto at = std::ranges::upper_bound(changes, asked_at, {}, &Change::index);
  if (at != changes.begin()) {
    --at;
  } else if (answer.is_nil()) {
    return true;  // before the first entry there is nothing
  }
  return std::ranges::find(at, changes.end(), answer, &Change::content) != changes.end();
}

// The node that has just taken the step in which it answered, if it is one of ours.
const RaftNode* Invariants::answerer_of(const Message& reply) const {
  const RaftNode* node = stepped_ < nodes_.size() ? nodes_[stepped_] : nullptr;
  return node != nullptr && node->name() == reply.src ? node : nullptr;
}

Invariants::Facts Invariants::explain_uncommitted_ack(const Message& reply) const {
  const auto holders = std::ranges::count_if(nodes_, [&](const RaftNode* node) {
    if (node == nullptr) return false;
    for (Index index = node->log().last_index(); index > node->log().base_index(); --index) {
      const std::optional<Command>& asked = node->log().at(index).command->command;
      if (asked && asked->client == reply.dest && asked->id == id_in(reply)) return true;
    }
    return false;
  });
  Facts facts = {holders == 0   ? "no log had it"
                 : holders == 1 ? "only one log had it"
                                : "several logs had it"};
  const RaftNode* answerer = answerer_of(reply);
  if (answerer != nullptr && answerer->applied_index() > answerer->commit_index()) {
    facts.push_back("the answerer had applied it");
  }
  if (committed_something_) facts.push_back("another request was committed in that step");
  return facts;
}

Invariants::Facts Invariants::why_stale(const ObjectId& place, const Value& answer,
                                        const Message& reply) const {
  const std::vector<Change>& changes = changes_of(place);
  const bool was_committed =
      answer.is_nil() || std::ranges::find(changes, answer, &Change::content) != changes.end();
  Facts facts = {was_committed ? "the value was older" : "the value was never committed"};
  // A follower passes on what its leader says.
  const RaftNode* const answerer = answerer_of(reply);
  const RaftNode* reader = answerer;
  for (const RaftNode* node : nodes_) {
    if (answerer != nullptr && answerer->role() != Role::leader && node != nullptr &&
        node->name() == answerer->leader()) {
      reader = node;
    }
  }
  if (reader == nullptr) return facts;
  if (reader->term() < (leaders_.empty() ? 0 : leaders_.rbegin()->first)) {
    facts.push_back("the answerer was no longer the newest leader");
  } else if (reader->log().term_at(reader->commit_index()) != reader->term()) {
    facts.push_back("the answerer had committed nothing in its own term");
  }
  if (reader->holds_lease()) facts.push_back("the answerer held a lease");
  if (lost_entries_) facts.push_back("a restart had lost entries");
  return facts;
}

}  // namespace faultrig::raft_kv

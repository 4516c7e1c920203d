#include "checkers/transactions/transaction_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <stdexcept>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/history/compact/large_pages.hpp"
#include "checkers/history/micro_operation.hpp"
#include "checkers/history/operation.hpp"
#include "checkers/transactions/absent_rows.hpp"
#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/predicate_reads.hpp"
#include "checkers/transactions/version_table.hpp"

namespace faultrig {

// Prefetches the values of upcoming operations. They are trees scattered over memory, so reading
// them one by one would mostly wait for cache misses.
class ValuesAhead {
 public:
  // The operations are transactions: lists of lists.
  explicit ValuesAhead(std::span<const Operation> operations) : operations_(operations) {}

  // Before each operation is read, in their order: one level of its tree after the other, so that
  // what leads to a level is there when its turn comes.
  void come_to(std::size_t number) const {
    if (const Operation* far = at(number + 6 * distance)) {
      fetch(&far->input);
      fetch(&far->output);
    }
    for_lists(number + 5 * distance, [](const Value::List& list) { fetch(&list); });
    for_lists(number + 4 * distance, [](const Value::List& list) { fetch_items(list); });
    for_accesses(number + 3 * distance, [](const Value::List& access) { fetch(&access); });
    for_accesses(number + 2 * distance, [](const Value::List& access) { fetch_items(access); });
    for_accesses(number + distance, [](const Value::List& access) {
      if (!access.empty() && access.back().is_list()) fetch(&access.back().as_list());
    });
  }

 private:
  static constexpr std::size_t distance = 3;
  static constexpr std::size_t line = 64;
  static constexpr std::size_t max_lines = 4;

  static void fetch(const void* place) { __builtin_prefetch(place); }
  static void fetch_items(const Value::List& list) {
    const char* const begin = reinterpret_cast<const char*>(list.data());
    const std::size_t bytes = list.size() * sizeof(Value);
    for (std::size_t at = 0; at < bytes && at < max_lines * line; at += line) fetch(begin + at);
  }

  const Operation* at(std::size_t number) const {
    return number < operations_.size() ? &operations_[number] : nullptr;
  }

  template <typename Visit>
  void for_lists(std::size_t number, const Visit& visit) const {
    const Operation* const operation = at(number);
    if (operation == nullptr) return;
    if (operation->input.is_list()) visit(operation->input.as_list());
    if (operation->output.is_list()) visit(operation->output.as_list());
  }
  template <typename Visit>
  void for_accesses(std::size_t number, const Visit& visit) const {
    for_lists(number, [&](const Value::List& list) {
      for (const Value& access : list) {
        if (access.is_list()) visit(access.as_list());
      }
    });
  }

  std::span<const Operation> operations_;
};

// Gives each write of a repeated value its own version, so that a repeat that is never read does no
// harm. A register read of such a value is left open, for isolation_checker.cpp; in a list it is
// added to `complaints`. Cost: linear.
//
// Requires the repeated versions to be marked as ambiguous, and the orders of lists to be known.
// `also_read` holds the elements of lists that fit no order.
void split_repeated_values(TransactionHistory& history, std::span<const std::uint32_t> also_read,
                           bool starts_as_nil);

// Adds every read of a value without a writer to `complaints`, which makes the verdict unknown.
// This is for an excerpt, such as Elle's explanation of a cycle. Its cycles are cycles of the whole
// history, but a missing writer may simply not be shown. Cost: linear.
void excuse_missing_writers(TransactionHistory& history);

namespace {

class RepeatSplitter {
 public:
  RepeatSplitter(TransactionHistory& history, std::span<const std::uint32_t> also_read,
                 bool starts_as_nil)
      : history_(history),
        also_read_(also_read.begin(), also_read.end()),
        starts_as_nil_(starts_as_nil) {
    for (const TransactionHistory::Version& version : history.versions) {
      if (version.writer == TransactionHistory::initial) held_keys_.insert(version.key);
    }
  }

  void split() {
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      for (auto at = history_.accesses_begin[i]; at < history_.accesses_begin[i + 1]; ++at) {
        const TransactionHistory::Access& access = history_.accesses[at];
        if (access.version >= TransactionHistory::initial) continue;
        if (!history_.versions[access.version].is_ambiguous) continue;
        access.is_write ? split_write(i, history_.accesses[at]) : open_read(i, at);
      }
    }
    for (const auto& [version, group] : groups_) {
      std::uint32_t& writer = history_.versions[version].writer;
      if (writer != TransactionHistory::initial) writer = TransactionHistory::none;
    }
  }

 private:
  bool is_list() const { return history_.kind == TransactionHistory::Kind::lists; }

  std::uint32_t group_of(std::uint32_t version) {
    const auto [group, is_new] = groups_.try_emplace(version, groups_.size());
    if (!is_new) return group->second;
    const TransactionHistory::Version& repeated = history_.versions[version];
    const bool was_there = repeated.writer == TransactionHistory::initial ||
                           (repeated.value->is_nil() && !held_keys_.contains(repeated.key));
    history_.equal_versions.emplace_back(was_there ? 1 : 0, TransactionHistory::initial);
    return group->second;
  }

  void split_write(std::uint32_t writer, TransactionHistory::Access& write) {
    const TransactionHistory::Version repeated = history_.versions[write.version];
    const bool is_read =
        repeated.position != TransactionHistory::none || also_read_.contains(write.version);
    if (is_list() && is_read) {
      const bool is_first = repeated.writer == writer && has_first_.insert(write.version).second;
      if (is_first || history_.has_failed(writer)) return;
      return history_.complain(
          writer,
          fmt::format("it appended {} to key {}, which was appended before; a list that is "
                      "read needs distinct elements",
                      shown_value(*repeated.value), shown_value(*history_.keys[write.key].name)));
    }
    const std::uint32_t group = group_of(write.version);
    write.version = static_cast<std::uint32_t>(history_.versions.size());
    history_.equal_versions[group].push_back(write.version);
    history_.versions.push_back(
        {repeated.value, write.key, writer, TransactionHistory::none, false, false});
  }

  void open_read(std::uint32_t reader, std::uint32_t at) {
    if (is_list()) return;
    std::uint32_t& version = history_.accesses[at].version;
    if (starts_as_nil_ || !history_.versions[version].value->is_nil()) {
      history_.open_reads.push_back({reader, at, group_of(version)});
    }
    version = TransactionHistory::none;
  }

  TransactionHistory& history_;
  const std::unordered_set<std::uint32_t> also_read_;
  const bool starts_as_nil_;
  std::unordered_set<std::uint32_t> held_keys_;  // with a value from the start
  std::unordered_set<std::uint32_t> has_first_;  // elements whose first append has been passed
  std::unordered_map<std::uint32_t, std::uint32_t> groups_;  // by the ambiguous version
};

constexpr std::size_t kept_complaints = 8;
using transaction_numbers::none;
using Access = TransactionHistory::Access;
using Kind = TransactionHistory::Kind;

// Three passes: what each transaction did, the order of each key's versions, and what was read.
class TransactionReader {
 public:
  TransactionReader(std::span<const Operation> operations, const Value& initial, bool starts_as_nil,
                    bool has_real_time, bool is_excerpt)
      : initial_(initial), starts_as_nil_(starts_as_nil), is_excerpt_(is_excerpt) {
    result_.operations = operations;
    result_.has_real_time = has_real_time;
    if (!initial.is_nil() && !initial.is_map()) {
      throw std::invalid_argument(fmt::format(
          "keys start as nil or as a map of values by key, not as {}", initial.to_string()));
    }
  }

  // `plain`: the same operations, without predicates if there were some.
  TransactionHistory read(std::span<const Operation> plain) {
    plain_ = plain;
    result_.kind = kind_of(plain);
    make_room();
    add_initial();
    const ValuesAhead ahead(plain);
    for (std::uint32_t i = 0; i < plain.size(); ++i) {
      ahead.come_to(i);
      const Operation& operation = result_.operations[i];
      result_.intervals.push_back(
          {operation.process, operation.invoked_at,
           result_.has_real_time ? operation.completed_at : Operation::never, operation.outcome});
      result_.accesses_begin.push_back(static_cast<std::uint32_t>(result_.accesses.size()));
      add_transaction(i);
      if (has_met_predicates_) return {};
    }
    result_.accesses_begin.push_back(static_cast<std::uint32_t>(result_.accesses.size()));
    settle_orders();
    settle_reads();
    split_repeated_values(result_, seen_, starts_as_nil_);
    if (is_excerpt_) excuse_missing_writers(result_);
    mark_committed(result_, seen_);
    result_.has_other_operations = has_met_others_ && has_non_transactions(plain);
    return std::move(result_);
  }
  // Then the history is to be read without them.
  bool has_met_predicates() const { return has_met_predicates_; }

 private:
  // For as many accesses as a thousand of the transactions let expect. Memory that nobody touches
  // costs nothing, and arrays that grow touch all of theirs anew.
  void make_room() {
    const std::size_t size = plain_.size(), step = size / 1000 + 1;
    std::size_t accesses = 0, writes = 0;
    for (std::size_t i = 0; i < size; i += step) {
      const Value& request = request_of(plain_[i]);
      if (!request.is_list()) continue;
      for (const Value& text : request.as_list()) {
        const auto access = parse_access(text);
        ++accesses;
        if (access && access->kind != ParsedAccess::Kind::read) ++writes;
      }
    }
    const auto expected = [&](std::size_t found) {
      return std::min(found * step + found * step / 16, 8 * size);
    };
    reserve_large(result_.accesses_begin, size + 1);
    reserve_large(result_.intervals, size);
    reserve_large(result_.accesses, expected(accesses));
    reserve_large(result_.versions, expected(writes));
    versions_.reserve(expected(writes));
    if (result_.kind == Kind::lists) reserve_large(told_, expected(accesses));
  }

  std::uint32_t key_number(const Value& key) {
    const std::uint32_t number = keys_.number_of(key);
    if (number == result_.keys.size()) {
      result_.keys.push_back({&key});
      longest_.push_back(nullptr);
    }
    return number;
  }

  std::uint32_t version_of(std::uint32_t key, const Value& value, std::uint32_t writer) {
    const auto [number, is_new] = versions_.insert(key, value);
    if (is_new) result_.versions.push_back({&value, key, writer, none, false, false});
    return number;
  }

  // What a key held before the first transaction was written by nobody, and yet it is there.
  void add_initial() {
    if (!initial_.is_map()) return;
    for (const auto& [key, held] : initial_.as_map())
      result_.initial_names.push_back(canonical_key(Value(key)));
    std::size_t at = 0;
    for (const auto& [key, held] : initial_.as_map()) {
      const std::uint32_t number = key_number(result_.initial_names[at++]);
      held_.resize(result_.keys.size());
      held_[number] = &held;
      if (result_.kind == Kind::registers) {
        version_of(number, held, TransactionHistory::initial);
      } else if (held.is_list()) {
        for (const Value& value : held.as_list()) {
          version_of(number, value, TransactionHistory::initial);
        }
      }
    }
  }

  void add_transaction(std::uint32_t number) {
    const Operation& operation = plain_[number];
    const Value& request = request_of(operation);
    if (!request.is_list()) {
      has_met_predicates_ = is_init_operation(operation);
      if (operation.outcome == Outcome::fail) return;
      result_.has_unknown_writes = true;
      if (!request.is_nil()) has_met_others_ = true;
      if (operation.outcome == Outcome::ok || !request.is_nil()) {
        result_.complain(number,
                         fmt::format("its request is {}, which is not a list of reads and writes",
                                     shown_value(request)));
      }
      return;
    }
    const Value::List& asked = request.as_list();
    const bool is_ok = operation.outcome == Outcome::ok;
    const bool is_told = is_ok && understand(asked, operation.output);
    if (is_ok && !is_told) {
      const std::string wrong = response_mismatch(request, operation.output);
      if (!wrong.empty())
        result_.complain(number, "its response does not match its request: " + wrong);
    }
    for (std::size_t i = 0; i < asked.size(); ++i) {
      if (is_told) {
        add_access(number, asked_[i], told_values_[i]);
      } else if (const auto access = parse_access(asked[i])) {
        add_access(number, *access, nullptr);
      } else if (is_predicate_step(asked[i]) && plain_.data() == result_.operations.data()) {
        has_met_predicates_ = true;
      } else {
        result_.complain(number,
                         fmt::format("{} is neither a read nor a write", shown_value(asked[i])));
      }
    }
  }

  // Whether the answer repeats the request; then `asked_` and `told_values_` have both.
  bool understand(const Value::List& asked, const Value& answer) {
    if (!answer.is_list() || answer.as_list().size() != asked.size()) return false;
    asked_.clear();
    told_values_.clear();
    for (std::size_t i = 0; i < asked.size(); ++i) {
      const auto request = parse_access(asked[i]);
      const auto told = parse_access(answer.as_list()[i]);
      if (!request || !told || !access_matches(*request, *told)) return false;
      asked_.push_back(*request);
      told_values_.push_back(told->value);
    }
    return true;
  }

  void add_access(std::uint32_t transaction, const ParsedAccess& asked, const Value* told) {
    if (asked.kind == ParsedAccess::Kind::unmatched) {
      if (told == nullptr) return;
      if (result_.kind == Kind::lists || plain_.data() == result_.operations.data()) {
        return result_.complain(transaction, "predicate reads need a history of registers");
      }
      result_.accesses.push_back({key_number(*asked.key), none, 0, false, true});
      return;
    }
    if (asked.kind == ParsedAccess::Kind::read) {
      if (told != nullptr) add_read(transaction, key_number(*asked.key), *told);
      return;
    }
    const bool appends = asked.kind == ParsedAccess::Kind::append;
    const Value* value = asked.value->is_nil() && told != nullptr ? told : asked.value;
    if (appends != (result_.kind == Kind::lists)) {
      return result_.complain(
          transaction,
          fmt::format("{} {} to key {}, among {}", appends ? "it appended" : "it wrote",
                      shown_value(*value), shown_value(*asked.key),
                      appends ? "writes of registers" : "appends to lists"));
    }
    add_write(transaction, key_number(*asked.key), *value);
  }

  void add_write(std::uint32_t transaction, std::uint32_t key, const Value& value) {
    const std::size_t known = result_.versions.size();
    const std::uint32_t number = version_of(key, value, transaction);
    TransactionHistory::Version& version = result_.versions[number];
    if (number < known) settle_repeated(transaction, version);
    if (value.is_nil() && result_.kind == Kind::registers) version.is_ambiguous = true;
    result_.accesses.push_back({key, number, 0, true});
    if (result_.kind == Kind::lists) told_.push_back(nullptr);
  }

  // A value that was tried again after a definite failure has one writer.
  void settle_repeated(std::uint32_t transaction, TransactionHistory::Version& version) {
    if (version.writer == none && !version.is_ambiguous) {  // it was read before
      version.writer = transaction;
      return;
    }
    const bool was_there = version.writer == TransactionHistory::initial;
    if (!was_there && version.writer != transaction) {
      if (result_.has_failed(transaction)) return;
      if (result_.has_failed(version.writer)) {
        version.writer = transaction;
        return;
      }
    }
    if (!result_.has_failed(transaction)) version.is_ambiguous = true;
  }

  void add_read(std::uint32_t transaction, std::uint32_t key, const Value& told) {
    Access read{key, none, 0, false};
    if (result_.kind == Kind::lists) {
      told_.push_back(&told);
      add_list(transaction, told, read);
    } else if (told.is_nil()) {
      nil_reads_.push_back(result_.accesses.size());
    } else {
      read.version = version_of(key, told, none);
    }
    result_.accesses.push_back(read);
  }

  void add_list(std::uint32_t transaction, const Value& told, Access& read) {
    if (!told.is_nil() && !told.is_list()) {
      return result_.complain(
          transaction, fmt::format("it read {} from key {}, which holds a list", shown_value(told),
                                   shown_value(*result_.keys[read.key].name)));
    }
    read.length = told.is_list() ? static_cast<std::uint32_t>(told.as_list().size()) : 0;
    if (read.length == 0) read.version = TransactionHistory::initial;
    if (read.key < held_.size() && !starts_with_initial_list(told, *held_[read.key])) {
      result_.lists_without_initial.push_back({transaction, version_of(read.key, told, none)});
    }
    compare_with_longest(transaction, read.key, told);
  }

  void compare_with_longest(std::uint32_t transaction, std::uint32_t key, const Value& told) {
    if (!told.is_list() || told.as_list().empty()) return;
    const Value::List& list = told.as_list();
    const Value::List*& longest = longest_[key];
    TransactionHistory::Key& known = result_.keys[key];
    const std::size_t common = longest == nullptr ? 0 : std::min(list.size(), longest->size());
    const bool fits =
        common == 0 || std::equal(list.begin(), list.begin() + static_cast<std::ptrdiff_t>(common),
                                  longest->begin());
    if (!fits && known.other_reader == none) {
      known.one_reader = known.longest_reader;
      known.other_reader = transaction;
    }
    if (longest == nullptr || list.size() > longest->size()) {
      longest = &list;
      known.longest_reader = transaction;
    }
  }

  void settle_orders() {
    for (std::uint32_t key = 0; key < result_.keys.size(); ++key) {
      result_.keys[key].order_begin = static_cast<std::uint32_t>(result_.order.size());
      if (longest_[key] != nullptr) {
        for (const Value& value : *longest_[key]) {
          const std::uint32_t version = version_of(key, value, none);
          result_.order.push_back(version);
          if (result_.versions[version].position == none) {
            result_.versions[version].position =
                static_cast<std::uint32_t>(result_.order.size() - 1) -
                result_.keys[key].order_begin;
          }
        }
      }
      result_.keys[key].order_end = static_cast<std::uint32_t>(result_.order.size());
    }
  }

  // Nil is a value as well where somebody wrote it, or a key held it from the start.
  void settle_registers() {
    if (starts_as_nil_ && initial_.is_nil() && nil_reads_.empty()) infer_initial_value(result_);
    for (const std::size_t place : nil_reads_) {
      Access& read = result_.accesses[place];
      read.version = versions_.find(read.key, Value());
      if (read.version != none || !starts_as_nil_) continue;
      const bool held_a_value = read.key < held_.size();  // then nobody wrote nil
      read.version =
          held_a_value ? version_of(read.key, no_value, none) : TransactionHistory::initial;
    }
    for (Access& access : result_.accesses) {
      if (access.is_write || access.version >= TransactionHistory::initial) continue;
      const TransactionHistory::Version& version = result_.versions[access.version];
      if (version.writer == TransactionHistory::initial && !version.is_ambiguous) {
        access.version = version.writer;
      }
    }
  }

  void settle_reads() {
    if (result_.kind == Kind::registers) return settle_registers();
    for (std::size_t i = 0; i < result_.accesses.size(); ++i) {
      Access& access = result_.accesses[i];
      if (access.is_write || access.length == 0) continue;
      if (result_.has_order(access.key)) {
        access.version = result_.order_of(access.key)[access.length - 1];
        continue;
      }
      // Another order than that of the longest read: whom it shows is known all the same.
      for (const Value& value : told_[i]->as_list()) {
        access.version = version_of(access.key, value, none);
        seen_.push_back(access.version);
      }
    }
  }

  static inline const Value no_value{};

  const Value& initial_;
  const bool starts_as_nil_, is_excerpt_;
  bool has_met_others_ = false;
  bool has_met_predicates_ = false;
  std::span<const Operation> plain_;
  std::vector<ParsedAccess> asked_;        // of the transaction that is read
  std::vector<const Value*> told_values_;  // and what it was answered
  TransactionHistory result_;
  KeyNumbers keys_;
  VersionTable versions_;
  std::vector<const Value*> held_;           // of a key, from the start; those keys come first
  std::vector<const Value::List*> longest_;  // of a key; nullptr: nobody read an element
  std::vector<const Value*> told_;           // of an access to a list, nullptr for a write
  std::vector<std::size_t> nil_reads_;       // of registers; places of accesses
  std::vector<std::uint32_t> seen_;          // versions in reads that fit no order
};

}  // namespace

void mark_committed(TransactionHistory& history, std::span<const std::uint32_t> also_read) {
  history.is_committed.resize(history.size());
  bool has_unknown_outcomes = false;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    history.is_committed[i] = history.intervals[i].outcome == Outcome::ok;
    has_unknown_outcomes = has_unknown_outcomes || history.intervals[i].outcome == Outcome::info;
  }
  const auto see = [&](std::uint32_t version) {
    const std::uint32_t writer = history.versions[version].writer;
    if (writer < history.size() && !history.has_failed(writer)) history.is_committed[writer] = true;
  };
  if (has_unknown_outcomes) {
    for (const std::uint32_t version : history.order) see(version);
    for (const std::uint32_t version : also_read) see(version);
    for (const Access& access : history.accesses) {
      if (!access.is_write && access.version < TransactionHistory::initial) see(access.version);
    }
  }
  std::vector<std::uint32_t> last(history.keys.size(), none);  // transaction that was told so
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    for (std::size_t at = history.accesses_begin[i + 1]; at-- > history.accesses_begin[i];) {
      const Access& access = history.accesses[at];
      history.prefetch_after(access);
      if (!access.is_write || std::exchange(last[access.key], i) == i) continue;
      if (history.versions[access.version].writer == i)
        history.versions[access.version].is_last = true;
    }
  }
}

void split_repeated_values(TransactionHistory& history, std::span<const std::uint32_t> also_read,
                           bool starts_as_nil) {
  if (std::ranges::none_of(history.versions, &TransactionHistory::Version::is_ambiguous)) return;
  RepeatSplitter(history, also_read, starts_as_nil).split();
}

bool looks_like_excerpt(std::span<const Operation> operations) {
  constexpr std::int64_t max_events_before = 20;
  std::int64_t first = Operation::never;
  std::set<ProcessId> clients;
  for (const Operation& operation : operations) {
    if (!operation.origin || operation.origin->counts != Origin::Counts::events) return false;
    for (const std::int64_t index : {operation.invoked_in_file, operation.completed_in_file}) {
      if (index >= 0) first = std::min(first, index);
    }
    if (first <= max_events_before) return false;
    clients.insert(operation.process);
  }
  // A file may leave out the invocations, of which each client has one at first.
  return first != Operation::never && first > max_events_before + std::ssize(clients);
}

void excuse_missing_writers(TransactionHistory& history) {
  constexpr std::uint32_t nobody = TransactionHistory::none;
  history.has_unknown_writes = true;
  const auto lacks_writer = [&](std::uint32_t version) {
    return version < TransactionHistory::initial && history.versions[version].writer == nobody &&
           !history.versions[version].is_ambiguous;
  };
  const auto excuse = [&](std::uint32_t reader, std::uint32_t version) {
    const TransactionHistory::Version& read = history.versions[version];
    history.complain(
        reader, fmt::format("it read {} from key {}, and the file is an excerpt that "
                            "does not show the writer",
                            shown_value(*read.value), shown_value(*history.keys[read.key].name)));
  };
  for (std::uint32_t reader = 0; reader < history.size(); ++reader) {
    for (const TransactionHistory::Access& access : history.accesses_of(reader)) {
      if (!access.is_write && lacks_writer(access.version)) excuse(reader, access.version);
    }
  }
  if (!history.complaints.empty()) return;
  const auto element = std::ranges::find_if(history.order, lacks_writer);
  if (element == history.order.end()) return;
  excuse(history.keys[history.versions[*element].key].longest_reader, *element);
}

void TransactionHistory::complain(std::uint32_t transaction, std::string words) {
  if (complaints.size() < kept_complaints) {
    complaints.push_back({transaction, std::move(words)});
  } else {
    ++more_complaints;
  }
}

TransactionHistory transaction_history(std::span<const Operation> operations, const Value& initial,
                                       bool starts_as_nil, bool has_real_time, bool is_excerpt) {
  is_excerpt = is_excerpt || looks_like_excerpt(operations);
  TransactionReader reader(operations, initial, starts_as_nil, has_real_time, is_excerpt);
  TransactionHistory as_it_is = reader.read(operations);
  if (!reader.has_met_predicates()) return as_it_is;
  PlainTransactions plain = without_predicates(operations, initial);
  TransactionHistory history =
      TransactionReader(operations, initial, starts_as_nil, has_real_time, is_excerpt)
          .read(plain.operations);
  put_init_first(history);
  history.plain_operations = std::move(plain.operations);
  history.misses = std::move(plain.misses);
  for (auto& [transaction, words] : plain.complaints) {
    history.complain(transaction, std::move(words));
  }
  if (history.kind == Kind::registers) {
    resolve_absent_rows(history, plain.queries, starts_as_nil);
  } else if (!plain.queries.empty()) {
    history.complain(plain.queries[0].transaction, "predicate reads need a history of registers");
  }
  return history;
}

}  // namespace faultrig

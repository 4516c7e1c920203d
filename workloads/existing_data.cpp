#include "workloads/existing_data.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "checkers/history/quoted_integer.hpp"
#include "checkers/invariants/bank.hpp"
#include "checkers/strings.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/generators/run_facts.hpp"
#include "harness/run/operation_errors.hpp"
#include "harness/run/service.hpp"
#include "workloads/application_replies.hpp"
#include "workloads/forwarding_codec.hpp"
#include "workloads/parts.hpp"

namespace faultrig {

struct ExistingData {
  enum class Kind { rows, count, keys, balances, items };

  Kind kind;
  bool has_templates;
  bool doubts_read_path;
  bool has_client_program;
  bool has_written = false;  // a write has succeeded
  bool is_unknown = false;   // the first read never succeeded
  bool is_final = false;     // an update has been sent
  std::set<Value> rows = {};
  std::int64_t first_unused_element = 0;
  std::optional<std::int64_t> skipped_element = {};  // until a read has shown a new one
  bool has_read_number = false;
  std::set<Value> written = {};  // until then
  std::int64_t highest_written = -1;
  std::int64_t initial_count = 0;
  std::map<std::string, std::int64_t> counts_by_node = {};  // before the first update
  bool is_count_changing = false;                           // although no client has added yet
  std::int64_t old_items = 0;
  bool has_backlog = false;         // the old items were still coming out when the load began
  bool has_values = false;          // some key had one before its first write
  std::int64_t offset = 0;          // of the values of this run, once `has_values` is set
  std::set<Value> plain_keys = {};  // these were written before that was known

  bool is_shifted(const Value& key) const { return has_values && !plain_keys.contains(key); }
};

namespace {

using DataKind = ExistingData::Kind;

constexpr Duration first_read_gap = std::chrono::milliseconds(100);
// Larger numbers, such as timestamps, are out of the reach of any run.
constexpr std::int64_t max_reachable_row = 100'000'000;
// A count that has changed between two reads is still being added to by earlier jobs.
constexpr Duration steady_count_gap = std::chrono::milliseconds(250);
constexpr Duration busy_count_gap = std::chrono::seconds(2);
// A key that cannot be read so many times in a row is written all the same.
constexpr int key_was_read = 20;
constexpr std::size_t max_plain_values = 10'000;
constexpr std::int64_t offset_step = 10'000;
constexpr const char* old_item_error = "abort: this item was in the queue before the run";

bool is_between(const Value& value, std::int64_t first, std::int64_t last) {
  return value.is_integer() && value.as_integer() >= first && value.as_integer() <= last;
}

// The old data may be that of an earlier run, so each run has its own offset. All of them leave
// room below 2^24, up to which a column of floats keeps every integer.
std::int64_t offset_of_run(std::int64_t start_second) {
  constexpr std::uint64_t offsets = 1'400;
  const auto step = static_cast<std::int64_t>(static_cast<std::uint64_t>(start_second) % offsets);
  return unlikely_number + step * offset_step;
}

constexpr std::int64_t first_small_offset = 10'100, small_offset_step = 300, small_offsets = 60;

std::int64_t offset_for_16_bits(std::int64_t offset) {
  return first_small_offset + offset / offset_step % small_offsets * small_offset_step;
}

bool is_not_found(const Value& body) {
  return body.integer_or("code", 0) == static_cast<std::int64_t>(ErrorCode::key_does_not_exist);
}

Value with_field(const Value& body, const std::string& name, Value value) {
  Value::Map fields = body.as_map();
  std::ranges::find(fields, name, &Value::Map::value_type::first)->second = std::move(value);
  return {std::move(fields)};
}

class WithoutExistingData final : public ForwardingCodec {
 public:
  WithoutExistingData(std::unique_ptr<ClientCodec> inner, std::shared_ptr<ExistingData> data)
      : ForwardingCodec(std::move(inner)), data_(std::move(data)) {}

  Value request(const Invocation& invocation) const override {
    data_->is_final = data_->is_final || invocation.f != "read";
    if (data_->skipped_element && invocation.value == Value(*data_->skipped_element)) {
      data_->skipped_element.reset();  // `faultrig try` chooses its own elements
    }
    if (invocation.f != "read" && invocation.value.is_integer() && data_->has_templates &&
        !data_->has_read_number) {
      data_->written.insert(invocation.value);
    }
    Value body = ForwardingCodec::request(invocation);
    for (const char* field : {"value", "to"}) {
      const Value& sent = body.field_or_nil(field);
      if (sent.is_integer())
        data_->highest_written = std::max(data_->highest_written, sent.as_integer());
    }
    const Value key = invocation.key.value_or(Value());
    if (data_->kind == DataKind::keys && invocation.f != "read" && !data_->has_values) {
      data_->plain_keys.insert(key);
    }
    if (data_->kind == DataKind::keys && invocation.f != "read") updated_keys_.insert(key);
    if (!data_->is_shifted(key)) {
      if (invocation.f == "write" && plain_values_.size() < max_plain_values)
        plain_values_.insert(invocation.value);
      return body;
    }
    if (invocation.f == "write" || invocation.f == "cas") ++possible_updates_;
    for (const char* field : {"value", "from", "to"}) {
      if (!body.field_or_nil(field).is_integer()) continue;
      body = with_field(body, field, body.integer_or(field, 0) + data_->offset);
    }
    return body;
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    const Value* const value = invocation.f == "read" ? body.find("value") : nullptr;
    data_->has_written = data_->has_written || body.string_or("type", "") == "write_ok";
    const Value key = invocation.key.value_or(Value());
    if (invocation.f == "read" && is_wrong_path(body)) return read_path_mistake();
    if (invocation.f == "read" && (value != nullptr ? value->is_nil() : is_not_found(body)))
      empty_keys_.emplace(invocation.node, key);
    if (value == nullptr) {
      Completion completion = ForwardingCodec::reply(invocation, body);
      if ((invocation.f == "write" || invocation.f == "cas") && data_->is_shifted(key) &&
          completion.outcome == Outcome::fail) {
        note_failed_update(completion.error.value_or(""));
      }
      return completion;
    }
    node_ = invocation.node;
    if (!data_->has_templates) {
      return ForwardingCodec::reply(invocation,
                                    with_field(body, "value", without_old_data(*value, key)));
    }
    if (data_->skipped_element && value->is_list() &&
        shows_row_ids(*value, *data_->skipped_element)) {
      return row_ids_mistake(*data_->skipped_element);
    }
    if (data_->kind == DataKind::rows && value->is_list() && !data_->has_read_number) {
      if (auto mistake = whole_rows_mistake(*value, data_->rows, data_->written)) return *mistake;
    }
    if (data_->kind == DataKind::rows && value->is_list() && data_->is_final) {
      const auto is_new = [this](const Value& row) { return !is_old_row(row); };
      if (auto mistake = codes_mistake(*value, is_new)) return *mistake;
    }
    const bool is_structure = value->is_list() || value->is_map();
    if (data_->kind == DataKind::keys && is_structure && !data_->has_read_number) {
      return structure_mistake(*value, data_->written, "answer");
    }
    return ForwardingCodec::reply(invocation, with_field(body, "value", new_part_of(*value, key)));
  }

 private:
  // A column may be too narrow for the offset, which can change while no key may have got it.
  void note_failed_update(const std::string& error) const {
    const auto status = http_status_in(error);
    was_value_rejected_ = was_value_rejected_ || status == 400 || status == 422 ||
                          strings::contains_any(strings::lower_case(error), {"out of range"});
    if (--possible_updates_ == 0 && was_value_rejected_ && data_->offset >= unlikely_number) {
      data_->offset = offset_for_16_bits(data_->offset);
    }
  }

  bool is_wrong_path(const Value& body) const {
    return data_->doubts_read_path && data_->has_written && !data_->has_read_number &&
           is_not_found(body);
  }

  bool is_old_row(const Value& row) const {
    return data_->is_unknown ? !is_between(row, unlikely_number + 1, 2 * unlikely_number)
                             : data_->rows.contains(row);
  }

  // Unlike new_part_of, this converts nothing. Nodes of faultrig's own protocol rarely have old
  // data, so there it leaves a value that another key has got.
  Value without_old_data(const Value& value, const Value& key) const {
    if (data_->kind == DataKind::rows && value.is_list()) {
      Value::List rows = value.as_list();
      if (!data_->is_final && !rows.empty()) note_rows(rows);
      std::erase_if(rows, [&](const Value& row) { return is_old_row(row); });
      return {std::move(rows)};
    }
    if (data_->kind == DataKind::count && value.is_integer()) return new_count(value.as_integer());
    if (data_->kind != DataKind::keys || value.is_nil()) return value;
    const bool is_foreign = value.is_integer() && value.as_integer() > data_->highest_written;
    const bool may_be_old = is_foreign || !data_->is_final ||
                            (data_->has_client_program && !data_->plain_keys.contains(key));
    return data_->has_values || may_be_old ? new_value(value, key) : value;
  }

  Value new_part_of(const Value& value, const Value& key) const {
    if (data_->kind == DataKind::rows && value.is_list()) return new_rows(value.as_list());
    if (data_->kind == DataKind::count) {
      // Drivers return a sum as a string, and as null if there are no rows.
      const Value count = value.is_nil() ? Value(0) : as_amount_if_possible(value);
      if (count.is_integer()) return new_count(count.as_integer());
    }
    if (data_->kind == DataKind::keys && value == Value(false)) return {};  // a missing key in PHP
    if (data_->kind == DataKind::keys && !value.is_nil()) return new_value(value, key);
    return value;
  }

  Value new_rows(Value::List rows) const {
    for (Value& row : rows) row = as_number_if_possible(row);
    if (!data_->is_final) note_rows(rows);
    std::erase_if(rows, [&](const Value& row) { return is_old_row(row); });
    if (!rows.empty()) data_->skipped_element.reset();
    data_->has_read_number =
        data_->has_read_number || std::ranges::any_of(rows, &Value::is_integer);
    return {std::move(rows)};
  }

  void note_rows(const Value::List& rows) const {
    data_->rows.insert(rows.begin(), rows.end());
    std::int64_t highest = 0;
    for (const Value& row : data_->rows) {
      if (row.is_integer() && row.as_integer() < max_reachable_row) {
        highest = std::max(highest, row.as_integer());
      }
    }
    data_->skipped_element = highest + 1;
    data_->first_unused_element = highest + 2;
  }

  Value new_count(std::int64_t count) const {
    if (!data_->is_final) {  // a replica may not have the old count yet
      data_->counts_by_node[node_] = count;
      data_->initial_count = std::ranges::max(data_->counts_by_node | std::views::values);
    }
    const auto first = data_->counts_by_node.find(node_);
    if (first != data_->counts_by_node.end() &&
        std::max(first->second, count) < data_->initial_count) {
      return 0;  // it still lacks the old count
    }
    std::int64_t added = 0;
    return __builtin_sub_overflow(count, data_->initial_count, &added) ? count : added;
  }

  // Others may wrap a value of this run, or the null of a missing key, by a mistake in the client.
  bool is_old_structure(const Value& value, const Value& key) const {
    const std::string text = value.to_string();
    if (text.size() <= 2 || strings::contains(text, "null")) return false;
    has_old_structures_ = has_old_structures_ || !updated_keys_.contains(key);
    return has_old_structures_ &&
           !(data_->has_values &&
             strings::contains(text, std::to_string(data_->offset / offset_step)));
  }

  Value new_value(const Value& read, const Value& key) const {
    Value value = unquoted_integer(read);
    data_->has_read_number = data_->has_read_number || value.is_integer();
    // `value_bytes` pads a number to a string, such as "42:kdhb".
    const std::string_view text = value.is_string() ? std::string_view(value.as_string()) : "";
    const std::size_t digits = text.find_first_not_of("0123456789");
    const bool is_padded = digits != 0 && digits != text.npos && text[digits] == ':' &&
                           text.find_first_of("0123456789", digits) == text.npos;
    if (is_padded || ((value.is_list() || value.is_map()) && !is_old_structure(value, key)))
      return value;
    // A key that was empty has no old data, so this is a write that has gone astray.
    if (empty_keys_.contains({node_, key}) && plain_values_.contains(value)) return value;
    if (!data_->has_values && !data_->plain_keys.contains(key)) {
      data_->has_values = true;
      // Cells that begin at 0 may be narrow, and may cut a large number off without an error.
      if (value == Value(0)) data_->offset = offset_for_16_bits(data_->offset);
      if (is_between(value, data_->offset, data_->offset + offset_step - 1))
        data_->offset += offset_step;
    }
    if (!data_->is_shifted(key)) return value;
    if (is_between(value, data_->offset, data_->offset + data_->highest_written)) {
      has_read_own_value_ = true;
      return value.as_integer() - data_->offset;
    }
    // A cache and its database may each have an old value, but old data does not keep changing. A
    // wrong field may, and then no read returns what was written.
    constexpr std::size_t max_old_values = 2;
    std::set<Value>& old = old_values_[{node_, key}];
    if (old.size() < max_old_values) old.insert(value);
    return has_read_own_value_ && !old.contains(value) ? value : Value();
  }

  std::shared_ptr<ExistingData> data_;
  mutable std::string node_;                   // of the reply that is being read
  mutable std::int64_t possible_updates_ = 0;  // sent with the offset, and not known to have failed
  mutable bool was_value_rejected_ = false, has_read_own_value_ = false,
               has_old_structures_ = false;
  mutable std::set<Value> updated_keys_;
  mutable std::set<Value> plain_values_;                        // written without the offset
  mutable std::set<std::pair<std::string, Value>> empty_keys_;  // as some node has shown them
  mutable std::map<std::pair<std::string, Value>, std::set<Value>> old_values_;  // by node and key
};

// What is dequeued before the first enqueue was there before. That also shows how the empty queue
// responds: if with status 404, then this means null once the same request has returned an item.
class WithoutOldItems final : public ForwardingCodec {
 public:
  WithoutOldItems(std::unique_ptr<ClientCodec> inner, std::shared_ptr<ExistingData> data)
      : ForwardingCodec(std::move(inner)), data_(std::move(data)) {}

  Value request(const Invocation& invocation) const override {
    data_->is_final = data_->is_final || invocation.f == "enqueue";
    if (invocation.value.is_integer())
      data_->highest_written = std::max(data_->highest_written, invocation.value.as_integer());
    if (invocation.value.is_integer() && !data_->has_read_number)
      data_->written.insert(invocation.value);
    return ForwardingCodec::request(invocation);
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = ForwardingCodec::reply(invocation, body);
    if (invocation.f == "dequeue" && is_not_found(body)) {
      is_empty_not_found_ = is_empty_not_found_ || !data_->is_final;
      if (is_empty_not_found_ && data_->has_read_number)
        return {Outcome::ok, Value(), std::nullopt};
    }
    Value& item = completion.value;
    if (data_->has_templates) item = unquoted_integer(item);
    if (invocation.f != "dequeue" || completion.outcome != Outcome::ok || item.is_nil())
      return completion;
    if (is_placeholder(item)) return {Outcome::ok, Value(), std::nullopt};
    const bool is_left_over =
        data_->has_backlog && !is_between(item, data_->offset, data_->highest_written);
    if (data_->is_final && !is_left_over) {
      data_->has_read_number = data_->has_read_number || item.is_integer();
      const bool is_mistake = data_->has_templates && !data_->has_read_number &&
                              !data_->written.empty() && (item.is_map() || item.is_list());
      return is_mistake ? structure_mistake(item, data_->written, "dequeue_answer") : completion;
    }
    ++data_->old_items;
    return {Outcome::fail, Value(), old_item_error};
  }

 private:
  // A zero or a text such as "empty" that comes out again and again before the first enqueue is how
  // the empty queue responds.
  bool is_placeholder(const Value& item) const {
    constexpr int min_repeats = 3;
    constexpr std::string_view words[] = {"0",     "-1",         "false",     "{}",      "[]",
                                          R"("")", R"("empty")", R"("none")", R"("nil")"};
    const std::string text = strings::lower_case(item.to_string());
    const bool says_empty = !item.is_integer() && text.find_first_of("123456789") == text.npos &&
                            strings::contains_any(text, {"empty", "no ", "no_", "none", "nothing",
                                                         "not found", "timeout", "timed out"});
    if (!data_->has_templates || !(says_empty || strings::is_among(text, words))) return false;
    if (!data_->is_final) {
      repeats_ = std::exchange(repeated_, item) == item ? repeats_ + 1 : 1;
      if (repeats_ == min_repeats) data_->old_items -= min_repeats - 1;
    }
    return repeats_ >= min_repeats && item == repeated_;
  }

  std::shared_ptr<ExistingData> data_;
  mutable Value repeated_;
  mutable int repeats_ = 0;
  mutable bool is_empty_not_found_ = false;
};

class WithCheckedBalances final : public ForwardingCodec {
 public:
  WithCheckedBalances(std::unique_ptr<ClientCodec> inner, BankRules rules, bool has_templates)
      : ForwardingCodec(std::move(inner)),
        rules_(std::move(rules)),
        has_templates_(has_templates) {}

  Value request(const Invocation& invocation) const override {
    has_sent_transfer_ = has_sent_transfer_ || invocation.f != "read";
    return ForwardingCodec::request(invocation);
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = ForwardingCodec::reply(invocation, body);
    if (invocation.f != "read" || completion.outcome != Outcome::ok) return completion;
    Value::Map balances = completion.value.as_map();
    bool are_numbers = true;
    for (auto& [account, balance] : balances) {
      if (has_templates_) balance = as_amount_if_possible(balance);
      are_numbers = are_numbers && balance.is_integer();
    }
    completion.value = Value(std::move(balances));
    // A bank may still be creating its accounts.
    was_right_ = was_right_ || are_possible_balances(rules_, completion.value);
    if (was_right_) return completion;
    began_wrong_ = began_wrong_ || !has_sent_transfer_;
    if (!are_numbers)
      return wrong_shape("a whole number for each account", body.field_or_nil("balances"));
    return began_wrong_
               ? initial_balances_mistake(rules_.accounts.size(), rules_.total, completion.value)
               : completion;
  }

 private:
  BankRules rules_;
  bool has_templates_;
  mutable bool has_sent_transfer_ = false, began_wrong_ = false, was_right_ = false;
};

std::unique_ptr<ClientCodec> codec_for(Workload& workload,
                                       const std::shared_ptr<ExistingData>& data) {
  if (data->kind == DataKind::items)
    return std::make_unique<WithoutOldItems>(std::move(workload.codec), data);
  for (const auto& checker : workload.checkers) {
    if (const auto* const bank = dynamic_cast<const BankChecker*>(checker.get())) {
      return std::make_unique<WithCheckedBalances>(std::move(workload.codec), bank->rules(),
                                                   data->has_templates);
    }
  }
  return std::make_unique<WithoutExistingData>(std::move(workload.codec), data);
}

// Makes the first reads one at a time, and then runs the load.
class AfterFirstReads final : public Generator {
 public:
  AfterFirstReads(GeneratorPtr load, std::shared_ptr<ExistingData> data, const ClientFacts& facts,
                  bool reads_new_keys)
      : load_(std::move(load)),
        data_(std::move(data)),
        facts_(facts),
        reads_new_keys_(reads_new_keys) {
    // Rows are numbered from 0 or from 1.
    if (data_->kind == DataKind::keys) {
      unread_ = {{"read", {}, Value(1)}, {"read", {}, Value(0)}};
    }
    if (data_->kind == DataKind::items) unread_ = {{"dequeue"}};
  }

  Offer offer(const GeneratorContext& context) override {
    if (!unread_.empty()) {
      if (is_reading_) return Pending{};
      if (context.now < next_read_) return Pending{next_read_};
      Offer first = offer_now(unread_.back(), context);
      auto* const read = std::get_if<OfferedOperation>(&first);
      if (read == nullptr || replica_ == 0) return first;
      read->worker = context.all.clients()[replica_];
      return context.free.contains(read->worker) ? first : Pending{};
    }
    Offer offer = load_.offer(context);
    auto* const operation = std::get_if<OfferedOperation>(&offer);
    if (operation != nullptr && operation->key && awaits_first_read(*operation->key)) {
      operation->f = "read";
      operation->value = Value();
    }
    if (operation != nullptr && operation->value.is_integer()) {
      const std::int64_t number = operation->value.as_integer();
      const bool skips = facts_.has_templates && data_->first_unused_element > 0 &&
                         number >= elements_before_second_skip;
      operation->value = number + data_->first_unused_element + (skips ? 1 : 0);
    }
    return offer;
  }
  void take() override {
    if (unread_.empty()) load_.take();
  }
  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (event.key && event.type != EventType::invoke && awaits_first_read(*event.key)) {
      int& reads = first_reads_[*event.key];
      // Status 500 may be all that a missing key ever gets.
      const int cost = http_status_in(event.error.value_or("")) == 500 ? key_was_read / 4 : 1;
      reads = should_repeat_first_read(event) ? reads + cost : key_was_read;
    }
    if (unread_.empty()) return load_.update(context, happened);
    began_ = began_.value_or(event.time);
    is_reading_ = event.type == EventType::invoke;
    if (is_reading_) return;
    const Duration waited = event.time - *began_, timeout = facts_.first_read_timeout;
    const bool is_server_error = http_status_in(event.error.value_or("")) == 500;
    // Any other failure holds up the adds of a counter for good, since they would spoil its count.
    const bool is_late = data_->kind == DataKind::count
                             ? is_server_error && waited >= timeout
                             : waited >= first_read_timeout_after(event, timeout);
    if (data_->kind == DataKind::items) {
      const bool has_failed =
          should_repeat_first_read(event) && facts_.has_templates && !facts_.has_fault_script;
      if (has_failed) next_read_ = event.time + first_read_gap;
      if (is_late && event.error == old_item_error) {
        data_->has_backlog = true;
        data_->first_unused_element = data_->offset;
      }
      if (is_late || (event.error != old_item_error && !has_failed)) unread_.pop_back();
    } else if (replica_ > 0 || (!facts_.has_templates && facts_.has_fault_script)) {
      read_next(context);  // a follower may never serve it
    } else if (!should_repeat_first_read(event)) {
      if (!should_read_count_again(event, context)) read_next(context);
    } else if (is_held_up_by_faults(context)) {
      unread_.clear();
    } else if (is_late) {
      give_up();
    } else {
      next_read_ = event.time + first_read_gap;
    }
  }
  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<AfterFirstReads>(*this);
  }

 private:
  // Rows and counts are read from each replica, since one may lag.
  void read_next(const GeneratorContext& context) {
    const bool is_whole = data_->kind == DataKind::rows || data_->kind == DataKind::count;
    const std::size_t replicas =
        context.facts == nullptr ? 1 : std::min(context.facts->nodes, context.all.clients().size());
    if (!is_whole || facts_.has_fault_script || ++replica_ >= replicas) unread_.pop_back();
  }

  bool awaits_first_read(const Value& key) const {
    if (!reads_new_keys_ || data_->has_values || data_->plain_keys.contains(key)) return false;
    const auto reads = first_reads_.find(key);
    return reads == first_reads_.end() || reads->second < key_was_read;
  }

  bool should_read_count_again(const Event& read, const GeneratorContext& context) {
    if (data_->kind != DataKind::count || read.type != EventType::ok || !facts_.has_templates) {
      return false;
    }
    const auto earlier = std::exchange(last_count_, data_->initial_count);
    // Once faults have begun, equal counts no longer show that it has come to rest.
    const bool has_faults = context.facts != nullptr && context.facts->faults_started > 0;
    const bool is_steady = earlier == last_count_ && !(data_->is_count_changing && has_faults);
    data_->is_count_changing = earlier && !is_steady && !facts_.has_fault_script;
    if (is_steady || facts_.has_fault_script) return false;
    next_read_ = read.time + (earlier ? busy_count_gap : steady_count_gap);
    return true;
  }

  void give_up() {
    unread_.clear();
    if (data_->kind == DataKind::balances || data_->kind == DataKind::count) return;
    data_->is_unknown = data_->is_final = true;
    data_->has_values = data_->kind == DataKind::keys;
    if (data_->kind == DataKind::rows) data_->first_unused_element = unlikely_number + 1;
  }

  // A script's early faults need their load. Only a table is likely enough to have rows to wait
  // for.
  bool is_held_up_by_faults(const GeneratorContext& context) const {
    return facts_.has_fault_script && data_->kind != DataKind::rows && context.facts != nullptr &&
           context.facts->faults_started > 0;
  }

  GeneratorPtr load_;
  std::shared_ptr<ExistingData> data_;
  ClientFacts facts_;
  bool reads_new_keys_;
  std::vector<OperationSpec> unread_ = {{"read"}};  // the next one is last
  std::map<Value, int> first_reads_;                // by key, up to `key_was_read`
  std::optional<std::int64_t> last_count_;
  std::size_t replica_ = 0;  // the place of the client that reads next, or 0 for any
  bool is_reading_ = false;
  std::optional<Time> began_;
  Time next_read_{};
};

std::optional<DataKind> kind_of_data(const std::string& workload) {
  if (workload == "set") return DataKind::rows;
  if (workload == "counter") return DataKind::count;
  if (workload == "queue") return DataKind::items;
  if (workload == "bank") return DataKind::balances;
  const bool has_keys = workload == "register" || workload == "delete" ||
                        workload == "causal_register" || workload == "session";
  return has_keys ? std::optional(DataKind::keys) : std::nullopt;
}

}  // namespace

std::shared_ptr<const ExistingData> avoid_existing_data(const std::string& name, Workload& workload,
                                                        const ClientFacts& facts) {
  const std::optional<DataKind> kind = kind_of_data(name);
  if (!kind) return nullptr;
  auto data = std::make_shared<ExistingData>(
      ExistingData{*kind, facts.has_templates, facts.reads_other_path && kind == DataKind::keys,
                   facts.has_client_program});
  data->offset = offset_of_run(facts.start_second);
  // With two numbers skipped, the IDs of a queue's rows cannot pass for its values.
  if (kind == DataKind::items && facts.has_templates) data->first_unused_element = 1;
  if (!facts.creates_accounts) workload.codec = codec_for(workload, data);
  const bool reads_new_keys =
      (facts.has_templates || facts.has_client_program) && name == "register";
  workload.main = clients(
      std::make_unique<AfterFirstReads>(std::move(workload.main), data, facts, reads_new_keys));
  return data;
}

Value RunOffset::remove_from(const Value& value) {
  if (is_between(value, unlikely_number, max_reachable_row))
    return value.as_integer() % offset_step;
  if (!is_between(value, first_small_offset, unlikely_number)) return value;
  const std::int64_t number = value.as_integer();
  if (!small_ && number < first_small_offset + small_offsets * small_offset_step)
    small_ = number - (number - first_small_offset) % small_offset_step;
  return number - small_.value_or(0);
}

std::string describe_avoidance(const ExistingData& data) {
  if (data.is_unknown) {
    return fmt::format(
        "the first read never succeeded, so clients sent numbers above {}, and ignored any others",
        data.has_values ? data.offset : unlikely_number);
  }
  if (data.is_count_changing) {
    return "the count kept changing by itself, so no client added to it; check that `client.read` "
           "and `client.answer` lead to the count, and that nothing else adds to it";
  }
  if (data.initial_count != 0) {
    return fmt::format("the counter began at {}, which the history subtracts from each read",
                       data.initial_count);
  }
  if (data.has_backlog) {
    return fmt::format(
        "the queue was not empty when the load began, so clients sent numbers above {}; the "
        "history shows the dequeues of {} other items as failed",
        data.offset, data.old_items);
  }
  if (data.old_items > 0) {
    return fmt::format(
        "the queue held {} items before the run, whose dequeues the history shows as failed",
        data.old_items);
  }
  if (!data.has_values) return "";
  return fmt::format(
      "a key had a value before any write, so clients added {} to the values of new keys; the "
      "history shows any other value of those as null",
      data.offset);
}

bool should_repeat_first_read(const Event& completion) {
  const std::string error = completion.error.value_or("");
  const auto has_code = [&](ErrorCode code) {
    return error_prefix(error) == error_name(static_cast<std::int64_t>(code));
  };
  const int status = http_status_in(error);
  const bool is_busy = status == 0 && (has_code(ErrorCode::txn_conflict) ||
                                       is_unavailable_error(error) || defers_request(error));
  return transport_failure_of(error) || is_timeout(error) || is_busy ||
         has_code(ErrorCode::temporarily_unavailable) || status == 408 || status == 429 ||
         (status >= 500 && status != 501);
}

Duration first_read_timeout_after(const Event& completion, Duration timeout) {
  const bool may_be_empty = http_status_in(completion.error.value_or("")) == 500;
  return may_be_empty ? std::min<Duration>(timeout, std::chrono::seconds(1)) : timeout;
}

}  // namespace faultrig

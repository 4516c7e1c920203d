#include "checkers/history/foreign/fields.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/short_text.hpp"

namespace faultrig {
namespace {

using Kind = FieldKind;

// Porcupine's examples count their operations: 0 gets, 1 puts, 2 appends; of a register with two
// arguments 0 reads, 1 writes, 2 compares and sets; of the simplest one false writes, true reads.
std::string numbered_operation(const Value& op, bool has_arguments) {
  if (op.kind() == Value::Kind::boolean) return op.as_boolean() ? "read" : "write";
  if (!op.is_integer() || op.as_integer() < 0 || op.as_integer() > 2) return "";
  constexpr const char* of_keys[] = {"get", "put", "append"};
  constexpr const char* of_register[] = {"read", "write", "cas"};
  return (has_arguments ? of_register : of_keys)[op.as_integer()];
}

// What a word in `type`, `kind`, `status` ... is about: half of an operation, its outcome or its
// name.
void settle_labels(GatheredFields& fields, ToldFields& told) {
  const bool is_whole = told.start && (told.end || fields.is_there(Kind::end) || told.duration);
  const Value* operation = fields.value_of(Kind::operation);
  // {"op": "invoke", "type": "read"}: the other way round.
  const bool is_swapped =
      operation != nullptr && operation->is_string() && !is_whole && !fields.labels.empty() &&
      half_named(operation->as_string()) != Half::unsaid &&
      std::all_of(fields.labels.begin(), fields.labels.end(), [](const FieldLabel& label) {
        return label.value->is_string() && half_named(label.value->as_string()) == Half::unsaid &&
               ending_named(label.value->as_string()) == Ending::odd;
      });
  if (is_swapped) {
    fields.labels.insert(fields.labels.begin(),
                         {fields.slot(Kind::operation).name, operation, false});
    operation = nullptr;
  }
  for (const FieldLabel& label : fields.labels) {
    if (!label.value->is_string()) {
      told.rest.push_back({label.name, label.value, true});
      continue;
    }
    const std::string& word = label.value->as_string();
    const Half half = is_whole ? Half::unsaid : half_named(word);
    const Ending ending = ending_named(word);
    if (half != Half::unsaid && told.half == Half::unsaid) {
      told.half = half;
    } else if (ending != Ending::odd || !label.may_be_operation) {
      const Ending said = ending_in(*label.name, Kind::outcome, *label.value);
      fields.hear(*label.name, *label.value, Kind::outcome);
      told.is_certain = told.is_certain || (label.may_be_operation && ending != Ending::odd);
      if (said == Ending::odd) told.odd_word = word;
      told.ending = std::max(told.ending, said);
    } else if (operation == nullptr) {
      operation = label.value;
    } else {
      told.rest.push_back({label.name, label.value, true});
    }
  }
  if (operation == nullptr) return;
  const bool has_arguments = fields.value_of(Kind::to) != nullptr;
  told.f = operation->is_string() ? operation->as_string()
                                  : numbered_operation(*operation, has_arguments);
  if (told.f.starts_with(':')) told.f.erase(0, 1);
}

// What is called a key is one. Other names count together, as far as they tell objects apart
// (keys.hpp).
void settle_key(const GatheredFields& fields, ToldFields& told) {
  if (fields.keys.empty()) return;
  const auto& [first, value] = fields.keys[0];
  if (fields.keys.size() == 1 && is_one_of_names(loosely_spelled(*first), {"key", "k"})) {
    told.key = *value;
    return;
  }
  Value::Map parts;
  for (const auto& [name, part] : fields.keys) parts.emplace_back(*name, *part);
  told.key = Value(std::move(parts));
  told.has_key_parts = true;
}

bool is_transfer(std::string_view f) {
  return is_one_of_names(loosely_spelled(f), {"transfer", "move", "pay"});
}

bool is_cas(std::string_view f) {
  return is_one_of_names(loosely_spelled(f), {"cas", "compareandset", "compareandswap",
                                              "testandset", "compareexchange", "replace"});
}

// {"op": "incr", "by": 3}. Beside such an amount the value is what came of it.
const Value* value_or_amount(const GatheredFields& fields, ToldFields& told) {
  const Value* const value = fields.value_of(Kind::value);
  const FieldSlot& amount = fields.slot(Kind::amount);
  if (value == nullptr || amount.value == nullptr) {
    return value == nullptr ? amount.value : value;
  }
  const bool is_sum = amount.value->is_integer() && value->is_integer() &&
                      is_one_of_names(loosely_spelled(*amount.name), {"delta", "by"});
  const FieldSlot& unused = is_sum ? fields.slot(Kind::value) : amount;
  told.rest.push_back({unused.name, unused.value, false});
  return is_sum ? amount.value : value;
}

// [from, to] of a cas and {from, to, amount} of a transfer may stand in fields of their own.
Value argument_in(const GatheredFields& fields, ToldFields& told) {
  const Value* value = fields.value_of(Kind::value);
  const bool has_parts = fields.is_there(Kind::from) || fields.is_there(Kind::to) ||
                         (value != nullptr && value->is_map());
  if (!has_parts) {
    value = value_or_amount(fields, told);
    return value == nullptr ? Value() : *value;
  }
  static const Value nil;
  const Value* from = fields.value_of(Kind::from);
  const Value* to = fields.value_of(Kind::to);
  if (is_cas(told.f) && from == nullptr && fields.is_there(Kind::from)) from = &nil;
  const Value* amount = fields.value_of(Kind::amount);
  if (is_cas(told.f) && value != nullptr && value->is_map()) {
    from = find_loosely(*value, {"from", "old", "expected", "expect", "compare", "prev", "oldvalue",
                                 "expectedvalue", "oldval"});
    to = find_loosely(*value, {"to", "new", "desired", "newvalue", "value", "swap", "newval"});
    if (from != nullptr && to != nullptr) return Value::list({*from, *to});
  }
  if (is_cas(told.f) && from != nullptr) {
    if (to == nullptr) to = value;
    if (to != nullptr) return Value::list({*from, *to});
  }
  if (amount == nullptr) amount = value;
  if (is_transfer(told.f) && from != nullptr && to != nullptr && amount != nullptr) {
    return Value::map({{"from", *from}, {"to", *to}, {"amount", *amount}});
  }
  for (const Kind kind : {Kind::from, Kind::to, Kind::amount}) {
    const FieldSlot& unused = fields.slot(kind);
    if (unused.value != nullptr) told.rest.push_back({unused.name, unused.value, value == nullptr});
  }
  return value == nullptr ? Value() : *value;
}

// A word like "ok" beside the value is the outcome, and no answer.
void settle_answer(const GatheredFields& fields, ToldFields& told) {
  const Value* answer = fields.value_of(Kind::answer);
  const Value* value = fields.value_of(Kind::value);
  const bool is_read = asks_for_a_value(told.f);
  // Without a name it completes what an invocation said, which may be a read.
  const bool may_be_read = is_read || told.f.empty();
  if (value == nullptr && answer == nullptr && may_be_read) value = fields.value_of(Kind::amount);
  const bool is_word =
      answer != nullptr && answer->is_string() && ending_named(answer->as_string()) != Ending::odd;
  const bool is_nod = answer != nullptr && *answer == Value(true);
  if ((is_word && !is_read) || ((is_word || is_nod) && is_read && value != nullptr)) {
    told.ending = std::max(told.ending, ending_in("result", Kind::outcome, *answer));
    answer = nullptr;
  }
  told.has_answer = answer != nullptr || fields.is_there(Kind::answer) ||
                    told.ending == Ending::absent || (may_be_read && fields.is_there(Kind::value));
  // An "incr" alone says enough, unless some other number stands beside it.
  const auto is_number = [](const ToldFields::Rest& rest) { return rest.value->is_integer(); };
  told.has_argument =
      !told.argument.is_nil() || fields.is_there(Kind::value) ||
      (!requires_argument(told.f) && std::none_of(told.rest.begin(), told.rest.end(), is_number));
  if (answer != nullptr) {
    told.answer = *answer;
  } else if (value != nullptr && (may_be_read || is_transaction(*value))) {
    told.answer = *value;
    told.has_answer = true;
  }
}

// "response" is the time of the end where nothing else is.
void settle_end(GatheredFields& fields, ToldFields& told, bool has_real_end) {
  if (fields.late_answer == nullptr) return;
  const auto end = time_from(*fields.late_answer);
  if (told.start && !told.end && !has_real_end && end->time >= told.start->time) {
    told.end = end;
  } else {
    fields.take_late_answer();
  }
}

ToldFields::Shape shape_of(const GatheredFields& fields, const ToldFields& told, bool has_halves) {
  const bool is_half = told.half != Half::unsaid || (has_halves && told.is_certain);
  const bool is_whole = told.end || fields.is_there(Kind::end) || told.duration;
  const bool has_begin = told.start || told.time || (told.end && told.duration);
  if (told.start && (is_whole || !is_half)) return ToldFields::Shape::record;
  if (has_begin && is_whole && !is_half) return ToldFields::Shape::record;
  if (is_half || told.ending != Ending::unsaid) return ToldFields::Shape::event;
  return ToldFields::Shape::neither;
}

// Names of answers that are times where nothing else says when an operation ended.
bool may_be_the_end(std::string_view name) {
  return is_one_of_names(name, {"response", "return", "ret", "reply", "resp", "returned"});
}

std::string text_of(const Value& value) {
  return value.is_string() ? value.as_string() : value.to_string();
}

}  // namespace

ToldFields FieldReader::read(const Value& map) {
  ToldFields told;
  GatheredFields fields(meanings_, told);
  fields.gather(map, GatheredFields::Part::whole);
  has_real_end_ = has_real_end_ || fields.is_there(Kind::end);
  settle_end(fields, told, has_real_end_);
  settle_labels(fields, told);
  fields.take_old_value(is_cas(told.f) ? Kind::from : Kind::answer);
  settle_key(fields, told);
  told.argument = argument_in(fields, told);
  settle_answer(fields, told);
  const auto take = [&](Kind kind, Value& to) {
    if (const Value* value = fields.value_of(kind)) to = *value;
  };
  take(Kind::process, told.process);
  take(Kind::place, told.place);
  take(Kind::call_id, told.call_id);
  if (!told.process.is_nil() && !told.call_id.is_nil()) {
    told.rest.push_back({fields.slot(Kind::call_id).name, fields.value_of(Kind::call_id), false});
  }
  if (const Value* index = fields.value_of(Kind::index); index != nullptr && index->is_integer()) {
    told.index = index->as_integer();
  }
  has_halves_ = has_halves_ || told.half == Half::invocation;
  told.shape = shape_of(fields, told, has_halves_);
  const bool is_settled = told.shape == ToldFields::Shape::event && told.is_certain;
  if (!is_settled) told.ending = std::max(told.ending, fields.trouble);
  if (is_settled || fields.is_refusal_denied) told.refusal.clear();
  return told;
}

bool is_record(const Value& map) {
  return map.is_map() && FieldReader().read(map).shape == ToldFields::Shape::record;
}

bool is_one_of_names(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

void GatheredFields::gather(const Value& map, Part part) {
  for (const auto& [name, value] : map.as_map()) {
    FieldMeaning meaning = meanings_.of(name);
    if (part == Part::answered && meaning.kind == FieldKind::value)
      meaning.kind = FieldKind::answer;
    if (part != Part::whole && meaning.kind == FieldKind::moment) {
      meaning.kind = part == Part::asked ? FieldKind::start : FieldKind::end;
    }
    if (meaning.kind == FieldKind::answer && loosely_spelled(name) == "oldvalue") {
      old_value_ = {&name, &value};
      continue;
    }
    is_there_[static_cast<std::size_t>(meaning.kind)] = true;
    if (!value.is_nil()) take(name, value, meaning);
  }
}

void GatheredFields::take_old_value(FieldKind kind) {
  if (old_value_.first == nullptr) return;
  is_there_[static_cast<std::size_t>(kind)] = true;
  if (!old_value_.second->is_nil()) offer(*old_value_.first, *old_value_.second, {kind, 70});
}

void GatheredFields::hear(const std::string& name, const Value& value, FieldKind kind) {
  const Refusal said = refusal_in(name, kind, value);
  if (said == Refusal::said && told_.refusal.empty()) {
    told_.refusal = value.is_string() ? value.as_string() : name + ": " + value.to_string();
  }
  is_refusal_denied = is_refusal_denied || said == Refusal::denied;
}

void GatheredFields::leave(const std::string& name, const Value& value, bool may_matter) {
  told_.rest.push_back({&name, &value, may_matter});
}

void GatheredFields::offer(const std::string& name, const Value& value, FieldMeaning meaning) {
  FieldSlot& best = slots_[static_cast<std::size_t>(meaning.kind)];
  const FieldSlot one{&name, &value, meaning.rank};
  if (best.value == nullptr) {
    best = one;
  } else if (meaning.rank < best.rank) {
    leave(*best.name, *best.value, false);
    best = one;
  } else {
    leave(name, value, false);
  }
}

bool GatheredFields::speaks(const Value& map, bool is_itself) {
  bool has_key = false, has_value = false, has_operation = false;
  for (const auto& [name, value] : map.as_map()) {
    const FieldKind kind = meanings_.of(name).kind;
    has_key = has_key || kind == FieldKind::key;
    has_value = has_value || kind == FieldKind::value;
    has_operation = has_operation || kind == FieldKind::operation || kind == FieldKind::label;
    if (is_itself && kind != FieldKind::key && kind != FieldKind::value) return false;
  }
  if (is_itself) return has_key && (has_value || map.find("key") != nullptr);
  return has_key || has_value || has_operation ||
         (map.find("from") != nullptr && map.find("to") != nullptr);
}

bool GatheredFields::tells(const Value& map) {
  return map.as_map().empty() ||
         std::any_of(map.as_map().begin(), map.as_map().end(), [&](const Value::Field& field) {
           const FieldKind kind = meanings_.of(field.first).kind;
           return kind == FieldKind::value || kind == FieldKind::answer ||
                  kind == FieldKind::outcome || kind == FieldKind::label ||
                  kind == FieldKind::trouble || kind == FieldKind::presence;
         });
}

void GatheredFields::take_time(const std::string& name, const Value& value, FieldMeaning meaning) {
  const auto time = time_from(value, meaning.unit);
  std::optional<ToldTime>& place = meaning.kind == FieldKind::moment  ? told_.time
                                   : meaning.kind == FieldKind::start ? told_.start
                                   : meaning.kind == FieldKind::end   ? told_.end
                                                                      : told_.duration;
  if (time && slot(meaning.kind).rank > meaning.rank) place = time;
  if (time) return offer(name, value, meaning);
  // What Go writes for no time.
  if (value.is_string() && value.as_string().starts_with("0001-01-01T00:00:00")) return;
  if (value.is_string() && told_.odd_time.empty()) told_.odd_time = value.as_string();
  if (value.is_map() && meaning.kind == FieldKind::start) return gather(value, Part::asked);
  if (value.is_map() && meaning.kind == FieldKind::end) return gather(value, Part::answered);
  if (value.is_string() && meaning.kind == FieldKind::start) {
    labels.push_back({&name, &value, true});
  } else if (value.kind() == Value::Kind::boolean && meaning.kind == FieldKind::end) {
    told_.ending = std::max(told_.ending, ending_in("ok", FieldKind::outcome, value));
  } else {
    leave(name, value, meaning.kind != FieldKind::moment);
  }
}

void GatheredFields::take_outcome(const std::string& name, const Value& value,
                                  FieldMeaning meaning) {
  if (value.is_string() && meaning.kind == FieldKind::outcome) {
    labels.push_back({&name, &value, false});
    return;
  }
  hear(name, value, meaning.kind);
  const bool is_text = meaning.kind == FieldKind::trouble && (value.is_string() || name == "error");
  if (is_text && !told_.error) told_.error = text_of(value);
  (meaning.kind == FieldKind::trouble ? trouble : told_.ending) =
      std::max(meaning.kind == FieldKind::trouble ? trouble : told_.ending,
               ending_in(name, meaning.kind, value));
}

void GatheredFields::take_value(const std::string& name, const Value& value, FieldMeaning meaning) {
  const std::string plain = loosely_spelled(name);
  const bool is_itself = is_one_of_names(plain, {"value", "val", "v"});
  if (value.is_map() && speaks(value, is_itself)) return gather(value, Part::asked);
  // One argument among others that there might be.
  const bool is_arguments = is_one_of_names(plain, {"args", "arguments", "params", "parameters"});
  if (is_arguments && value.is_list() && value.as_list().size() < 2 && !is_transaction(value)) {
    if (!value.as_list().empty()) offer(name, value.as_list()[0], meaning);
    return;
  }
  offer(name, value, meaning);
}

void GatheredFields::take_answer(const std::string& name, const Value& value,
                                 FieldMeaning meaning) {
  if (value.is_map() && tells(value)) return gather(value, Part::answered);
  if (late_answer == nullptr && may_be_the_end(loosely_spelled(name)) && time_from(value)) {
    late_answer = &value;
    late_name_ = &name;
    return;
  }
  offer(name, value, meaning);
}

void GatheredFields::take(const std::string& name, const Value& value, FieldMeaning meaning) {
  switch (meaning.kind) {
    case FieldKind::unheard:
    case FieldKind::note:
      return leave(name, value, meaning.kind == FieldKind::unheard);
    case FieldKind::moment:
    case FieldKind::start:
    case FieldKind::end:
    case FieldKind::duration:
      return take_time(name, value, meaning);
    case FieldKind::outcome:
    case FieldKind::trouble:
    case FieldKind::presence:
      return take_outcome(name, value, meaning);
    case FieldKind::value:
      return take_value(name, value, meaning);
    case FieldKind::answer:
      return take_answer(name, value, meaning);
    case FieldKind::label:
      if (value.is_integer() && loosely_spelled(name) == "step") {
        return offer(name, value, {FieldKind::amount, 50});
      }
      labels.push_back({&name, &value, true});
      return;
    case FieldKind::key:
      keys.emplace_back(&name, &value);
      return;
    case FieldKind::operation:
      if (value.is_map()) return gather(value, Part::asked);
      if (value.is_list()) return offer(name, value, {FieldKind::value, 50});
      [[fallthrough]];
    default:
      return offer(name, value, meaning);
  }
}

}  // namespace faultrig

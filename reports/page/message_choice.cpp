#include "reports/page/message_choice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_chosen = 16;
constexpr std::size_t max_marks = 10;
constexpr std::size_t enough = 2;  // then what others said among themselves is left out
constexpr std::size_t max_field_size = 24;
constexpr int irrelevant = 3;

// "term 3" is in "in term 3." and not in "in term 33" or "midterm 3".
bool says(std::string_view text, std::string_view topic) {
  const auto is_inside = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = text.find(topic); at != std::string_view::npos;
       at = text.find(topic, at + 1)) {
    const bool begins_a_word = at == 0 || !is_inside(at - 1);
    if (begins_a_word && !is_inside(at + topic.size())) return true;
  }
  return false;
}

// Numbers that count messages and steps are no values.
bool is_a_count(std::string_view name) {
  return name == "key" || name.ends_with("id") || name.ends_with("term") ||
         name.ends_with("index") || name == "in_reply_to" || name == "round";
}

// Whether some object in the body has that key and, in another field, that value.
bool mentions(const Value& body, const std::optional<Value>& key, const Value& value) {
  if (body.is_list()) {
    return std::ranges::any_of(body.as_list(),
                               [&](const Value& item) { return mentions(item, key, value); }) ||
           (key && std::ranges::count(body.as_list(), *key) > 0 &&
            std::ranges::count(body.as_list(), value) > 0);
  }
  if (!body.is_map()) return false;
  const Value* own_key = body.find("key");
  const bool has_key = !key || (own_key != nullptr && *own_key == *key);
  for (const auto& [name, field] : body.as_map()) {
    if (has_key && !is_a_count(name) && field == value) return true;
    if (mentions(field, key, value)) return true;
  }
  return false;
}

// "request_vote" and "raft.become_leader" as people say it.
std::string type_words(std::string_view type) {
  if (type == "host.start") return "starts";
  if (type == life_ends) return "is down";
  const std::size_t dot = type.rfind('.');
  std::string words(dot == std::string_view::npos ? type : type.substr(dot + 1));
  std::ranges::replace(words, '_', ' ');
  return words;
}

// The type, what it is about, and the few fields that say what was asked and answered.
std::string message_words_of(std::string_view type, const Value& body,
                             const std::vector<std::string>& topics) {
  static constexpr std::array<std::string_view, 14> telling = {
      "key",  "value",   "from",     "to",     "amount", "candidate", "answer",
      "code", "granted", "accepted", "commit", "held",   "element",   "text"};
  std::vector<std::string> parts = {type_words(type)};
  constexpr std::size_t max_topics = 2;
  for (std::size_t i = 0; i < std::min(topics.size(), max_topics); ++i) parts.push_back(topics[i]);
  if (topics.size() > max_topics) parts.push_back(fmt::format("... to {}", topics.back()));
  for (const std::string_view name : telling) {
    const Value* field = body.find(name);
    if (field == nullptr || field->is_nil() || field->is_map()) continue;
    const std::string value = field->is_string() ? field->as_string() : field->to_string();
    const bool is_told = std::ranges::count(topics, fmt::format("{} {}", name, value)) > 0;
    if (is_told) continue;
    if (field->kind() == Value::Kind::boolean) {
      parts.push_back(fmt::format("{}{}", field->as_boolean() ? "" : "not ", name));
    } else if (!(name == "commit")) {  // a number there is an index that says nothing here
      parts.push_back(fmt::format("{} {}", name, shown(value, max_field_size)));
    }
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

// The numbers, booleans and strings of a body at any depth, without the kits' own fields.
void collect_fields(const Value& body, Value::Map& fields) {
  if (!body.is_map()) return;
  for (const auto& [name, field] : body.as_map()) {
    if (name == "type" || name == "msg_id" || name == "in_reply_to" || name == "gob") continue;
    collect_fields(field, fields);
    if (!field.is_map() && !field.is_list() && !field.is_nil()) fields.emplace_back(name, field);
  }
}

// Chooses among the messages of a user's program, of which only the fields are known. A message is
// on the subject if the violation names one of its numbers, as "term 3". Heartbeats would crowd out
// the votes, so each kind of message is drawn once for each link, and the earliest kinds go first.
class FieldChooser {
 public:
  FieldChooser(const MessageLog& log, const MessageSubject& subject)
      : log_(log), subject_(subject), words_(strings::lower_case(subject.description)) {}

  MessageChoice choose() const {
    std::vector<std::pair<std::string, std::vector<ChosenMessage>>> kinds;
    std::set<std::string> seen;
    MessageChoice choice;
    for (const LoggedMessage& message : log_.messages()) {
      if (message.sent > subject_.until) break;
      const Value body = message.message.wire_body();
      if (!is_on_subject(body)) continue;
      const std::string type = body.string_or("type", "");
      if (!seen.insert(fmt::format("{} {} {} {} {}", message.from, message.to, type, flags_of(body),
                                   message.arrived.has_value()))
               .second) {
        ++choice.left_out;
        continue;
      }
      auto kind = std::ranges::find_if(kinds, [&](const auto& each) { return each.first == type; });
      if (kind == kinds.end()) kind = kinds.insert(kind, {type, {}});
      kind->second.push_back({&message, describe(type, body)});
    }
    for (const auto& [type, messages] : kinds) {
      const bool fits = choice.messages.size() + messages.size() <= max_drawn;
      if (fits) choice.messages.insert(choice.messages.end(), messages.begin(), messages.end());
      choice.left_out += fits ? 0 : messages.size();
    }
    std::ranges::stable_sort(choice.messages, {},
                             [](const ChosenMessage& each) { return each.message->sent; });
    if (!choice.messages.empty()) add_marks(choice);
    return choice;
  }

 private:
  static constexpr std::size_t max_drawn = 24, max_fields = 3;

  bool is_on_subject(const Value& body) const {
    Value::Map fields;
    collect_fields(body, fields);
    return std::ranges::any_of(fields, [&](const auto& field) {
      return field.second.is_integer() &&
             says(words_, strings::lower_case(field.first) + " " + field.second.to_string());
    });
  }

  // A granted and a refused vote are different messages.
  static std::string flags_of(const Value& body) {
    Value::Map fields;
    collect_fields(body, fields);
    std::erase_if(fields,
                  [](const auto& field) { return field.second.kind() != Value::Kind::boolean; });
    return Value(std::move(fields)).to_string();
  }

  // The fields that the violation names and the booleans come first.
  std::string describe(const std::string& type, const Value& body) const {
    Value::Map fields;
    collect_fields(body, fields);
    std::ranges::stable_partition(fields, [&](const auto& field) {
      return field.second.kind() == Value::Kind::boolean ||
             says(words_, strings::lower_case(field.first));
    });
    std::string text = type_words(type);
    for (const auto& [name, field] : std::span(fields).first(std::min(fields.size(), max_fields))) {
      text += fmt::format(
          ", {} {}", shown(name, max_field_size),
          shown(field.is_string() ? field.as_string() : field.to_string(), max_field_size));
    }
    return text;
  }

  void add_marks(MessageChoice& choice) const {
    for (const LoggedNodeEvent& mark : log_.marks()) {
      if (mark.at > subject_.until || choice.marks.size() == max_marks) break;
      if (mark.at < choice.messages.front().message->sent) continue;
      const bool is_life = mark.event == "host.start" || mark.event == life_ends;
      if (!is_life && !is_on_subject(mark.fields)) continue;
      choice.marks.push_back({&mark, describe(mark.event, is_life ? Value() : mark.fields)});
    }
  }

  const MessageLog& log_;
  const MessageSubject& subject_;
  std::string words_;  // of the subject, in lower case
};

class Chooser {
 public:
  Chooser(const MessageLog& log, const MessageSubject& subject) : log_(log), subject_(subject) {}

  MessageChoice choose() {
    learn_topics();
    std::array<std::vector<ChosenMessage>, irrelevant> ranked;
    Time first = subject_.until;
    for (const LoggedMessage& message : log_.messages()) {
      if (message.sent > subject_.until) break;
      const Value body = message.message.wire_body();
      const std::string type = body.string_or("type", "");
      const std::vector<std::string> topics = topics_of(type, body);
      const int rank = rank_of(message, body, topics);
      if (rank == irrelevant) continue;
      ranked.at(static_cast<std::size_t>(rank))
          .push_back({&message, message_words_of(type, body, topics)});
    }
    MessageChoice choice;
    for (std::vector<ChosenMessage>& group : ranked) {
      const std::size_t room = max_chosen - choice.messages.size();
      // A part of what others said would mislead; of the subject's own the latest count.
      const bool is_own = &group == ranked.data() || choice.messages.empty();
      const bool is_aside = &group == &ranked.back() && subject_.operations.empty();
      const std::size_t taken = is_aside && choice.messages.size() >= enough ? 0
                                : group.size() <= room                       ? group.size()
                                : is_own                                     ? room
                                                                             : 0;
      choice.left_out += group.size() - taken;
      choice.messages.insert(choice.messages.end(),
                             group.end() - static_cast<std::ptrdiff_t>(taken), group.end());
    }
    std::ranges::stable_sort(choice.messages, {},
                             [](const ChosenMessage& each) { return each.message->sent; });
    for (const ChosenMessage& each : choice.messages) first = std::min(first, each.message->sent);
    add_marks(choice, first);
    return choice;
  }

 private:
  std::vector<std::string> topics_of(std::string_view type, const Value& body) const {
    return log_.topics ? log_.topics(type, body) : std::vector<std::string>();
  }

  bool is_on_subject(const std::vector<std::string>& topics) const {
    return std::ranges::any_of(topics, [&](const std::string& topic) {
      return learnt_.contains(topic) || says(subject_.description, topic);
    });
  }

  // What the node took in the very step that went wrong, and what it said then.
  bool is_of_the_step(const LoggedMessage& message) const {
    if (!subject_.operations.empty()) return false;
    return (message.to == subject_.node && message.arrived == subject_.until) ||
           (message.from == subject_.node && message.sent == subject_.until);
  }

  bool is_of_a_client(const LoggedMessage& message) const {
    return std::ranges::any_of(subject_.operations, [&](const Operation& operation) {
      const std::string client = "c" + process_name(operation);
      const Time end = ended_at(operation);  // when it may ask for the next thing
      const bool is_before_end =
          message.from == client ? message.sent < end : message.to == client && message.sent <= end;
      return is_before_end && message.sent >= operation.invoke_time;
    });
  }

  bool carries_a_write(const Value& body) const {
    return std::ranges::any_of(subject_.operations, [&](const Operation& operation) {
      const bool is_cas =
          operation.f == "cas" && operation.input.is_list() && !operation.input.as_list().empty();
      const Value& written = is_cas ? operation.input.as_list().back() : operation.input;
      return !written.is_nil() && mentions(body, operation.key, written);
    });
  }

  // Where the words name nothing that messages name, the messages of the step say what it was
  // about; and an entry or a write that carries a value of the operations is followed by its name.
  void learn_topics() {
    const bool has_operations = !subject_.operations.empty();
    bool is_named = false;
    std::set<std::string> of_step;
    for (const LoggedMessage& message : log_.messages()) {
      if (message.sent > subject_.until) break;
      const bool is_between_nodes = !message.from.starts_with('c') && !message.to.starts_with('c');
      const Value body = message.message.wire_body();
      const std::vector<std::string> topics = topics_of(body.string_or("type", ""), body);
      if (topics.empty()) continue;
      if (has_operations) {
        if (is_between_nodes && topics.size() == 1 && carries_a_write(body)) {
          learnt_.insert(topics.front());
        }
        continue;
      }
      is_named = is_named || is_on_subject(topics);
      if (is_of_the_step(message)) of_step.insert(topics.begin(), topics.end());
    }
    if (!has_operations && !is_named) learnt_ = std::move(of_step);
  }

  int rank_of(const LoggedMessage& message, const Value& body,
              const std::vector<std::string>& topics) const {
    if (is_of_a_client(message) || is_of_the_step(message)) return 0;
    const bool is_on_it = is_on_subject(topics) || carries_a_write(body);
    if (!is_on_it) return irrelevant;
    const bool is_own = message.from == subject_.node || message.to == subject_.node;
    if (!subject_.operations.empty()) return is_own ? 1 : 2;
    if (is_own) return 0;
    return says(subject_.description, message.from) && says(subject_.description, message.to) ? 1
                                                                                              : 2;
  }

  // Beside marks on the subject: when a node that it names was started or ended.
  void add_marks(MessageChoice& choice, Time first) const {
    std::set<std::string> drawn;
    Time last = first;
    for (const ChosenMessage& each : choice.messages) {
      last = std::max(last, each.message->arrived.value_or(each.message->sent));
      drawn.insert(each.message->from);
      drawn.insert(each.message->to);
    }
    for (const LoggedNodeEvent& mark : log_.marks()) {
      if (mark.at > subject_.until) break;
      if (mark.at < first || (mark.node != subject_.node && !drawn.contains(mark.node))) continue;
      const std::vector<std::string> topics = topics_of(mark.event, mark.fields);
      const bool is_life = (mark.event == "host.start" || mark.event == life_ends) &&
                           mark.at <= last &&
                           (mark.node == subject_.node || says(subject_.description, mark.node));
      if (!is_life && !is_on_subject(topics)) continue;
      choice.marks.push_back({&mark, message_words_of(mark.event, mark.fields, topics)});
    }
    if (choice.marks.size() <= max_marks) return;
    std::erase_if(choice.marks,
                  [&](const ChosenMark& each) { return each.mark->node != subject_.node; });
    if (choice.marks.size() > max_marks) {
      choice.marks.erase(choice.marks.begin(),
                         choice.marks.end() - static_cast<std::ptrdiff_t>(max_marks));
    }
  }

  const MessageLog& log_;
  const MessageSubject& subject_;
  std::set<std::string> learnt_;  // topics
};

}  // namespace

MessageChoice choose_messages(const MessageLog& log, const MessageSubject& subject) {
  if (!log.topics && subject.operations.empty()) {
    MessageChoice choice = FieldChooser(log, subject).choose();
    if (!choice.messages.empty()) return choice;
  }
  return Chooser(log, subject).choose();
}

}  // namespace faultrig

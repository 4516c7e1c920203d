#include "checkers/models/words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/models/bank.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/models/collection.hpp"
#include "checkers/models/counter.hpp"
#include "checkers/models/kv_map.hpp"
#include "checkers/models/list.hpp"
#include "checkers/models/register.hpp"
#include "checkers/models/set.hpp"
#include "checkers/models/versioned_register.hpp"

namespace faultrig {
namespace {

using Words = std::vector<std::string_view>;
using Names = std::map<std::string, std::string>;  // of the file -> of the model

struct Vocabulary {
  std::string_view model;
  std::vector<std::pair<std::string_view, Words>> words;  // of the model, and what others say
};

const std::vector<Vocabulary>& vocabularies() {
  static const Words queue_in = {"enq",  "offer", "publish", "produce",
                                 "send", "push",  "put",     "add"};
  static const Words queue_out = {"deq",   "poll", "receive", "recv",  "consume", "take",
                                  "shift", "pull", "pop",     "fetch", "remove"};
  static const std::pair<std::string_view, Words> cas = {
      "cas", {"compareandset", "compareandswap", "testandset", "compareexchange", "replace"}};
  static const std::vector<Vocabulary> all = {
      {"cas-register",
       {{"read", {"r", "load", "get", "fetch", "query", "select", "lookup", "find", "retrieve"}},
        {"write", {"w", "store", "save", "set", "put", "update", "upsert", "assign", "insert"}},
        cas}},
      {"kv-map",
       {{"get",
         {"read", "r", "load", "fetch", "query", "select", "lookup", "find", "retrieve", "hget"}},
        {"put",
         {"set", "write", "w", "store", "save", "update", "upsert", "insert", "hset", "assign"}},
        {"append", {}},
        {"delete", {"del", "remove", "unset", "erase", "hdel"}},
        cas}},
      {"set",
       {{"add", {"insert", "sadd", "write"}},
        {"remove", {"delete", "del", "srem", "discard"}},
        {"contains", {"has", "includes", "exists", "ismember", "sismember", "member"}},
        {"read", {"list", "members", "smembers", "getall", "readall", "elements", "scan", "get"}}}},
      {"counter",
       {{"add", {"incrby", "incrementby", "plus"}},
        {"increment", {"inc", "incr", "up"}},
        {"decrement", {"dec", "decr", "down", "decrby", "decrementby", "subtract", "sub", "minus"}},
        {"read", {"get", "value", "count", "total", "sum"}}}},
      {"list",
       {{"append", {"rpush", "push", "add"}}, {"read", {"list", "lrange", "get", "readall"}}}},
      {"bank",
       {{"transfer", {"move", "pay"}}, {"read", {"balances", "balance", "getall", "readall"}}}},
      {"fifo-queue", {{"enqueue", queue_in}, {"dequeue", queue_out}}},
      {"unordered-queue", {{"enqueue", queue_in}, {"dequeue", queue_out}}},
      {"stack", {{"push", {}}, {"pop", {}}}},
  };
  return all;
}

std::set<std::string> words_of(const History& history) {
  std::set<std::string> words;
  for (const Operation& operation : history.operations()) {
    if (words.empty() || !words.contains(operation.f)) words.insert(operation.f);
  }
  return words;
}

// What the model calls it; empty where it has no word for it.
std::string_view name_for(const Vocabulary& vocabulary, const std::string& word) {
  std::string plain = loosely_spelled(word);
  if (plain == "finalread") plain = "read";
  for (const auto& [name, others] : vocabulary.words) {
    if (name == plain || std::find(others.begin(), others.end(), plain) != others.end()) {
      return name;
    }
  }
  return {};
}

// Nothing when the model has no word for one of them.
std::optional<Names> names_for(const Vocabulary& vocabulary, const std::set<std::string>& words) {
  Names names;
  for (const std::string& word : words) {
    const std::string_view name = name_for(vocabulary, word);
    if (name.empty()) return std::nullopt;
    names.emplace(word, name);
  }
  return names;
}

const Vocabulary* vocabulary_of(std::string_view model) {
  const std::string_view name = model == "register" ? "cas-register" : model;
  for (const Vocabulary& one : vocabularies()) {
    if (one.model == name) return &one;
  }
  return nullptr;
}

template <typename Model>
bool reads_all(const History& history) {
  Model model{Value()};
  try {
    for (const Operation& operation : history.operations()) model.compile(operation);
  } catch (const ModelMismatch&) {
    return false;
  }
  return true;
}

bool can_read(std::string_view model, const History& history) {
  if (model == "set") return reads_all<SetModel>(history);
  if (model == "counter") return reads_all<CounterModel>(history);
  if (model == "list") return reads_all<ListModel>(history);
  if (model == "bank") return reads_all<BankModel>(history);
  if (model == "kv-map") return reads_all<KvMapModel>(history);
  if (model == "cas-register") return reads_all<CasRegisterModel>(history);
  return true;
}

// A checker has the words of the vocabulary, as far as it knows them, and perhaps more of its own.
struct CheckerWords {
  const Vocabulary* vocabulary;
  Words known;
};

const CheckerWords* words_of_checker(std::string_view checker) {
  static const Vocabulary ids = {
      "", {{"generate", {"generateid", "newid", "nextid", "next", "getid", "id", "allocate"}}}};
  static const CheckerWords queue = {vocabulary_of("fifo-queue"), {"enqueue", "dequeue", "drain"}};
  static const std::vector<std::pair<std::string_view, CheckerWords>> all = {
      {"counter", {vocabulary_of("counter"), {"add", "increment", "decrement", "read"}}},
      {"set-full", {vocabulary_of("set"), {"add", "broadcast", "read"}}},
      {"total-queue", queue},
      {"total-queue-at-least-once", queue},
      {"deleted", {vocabulary_of("kv-map"), {"write", "put", "delete", "read", "get"}}},
      {"unique-ids", {&ids, {"generate"}}},
  };
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.first == checker; });
  return found == all.end() ? nullptr : &found->second;
}

std::set<std::string> in_words_of_locks(const std::set<std::string>& words) {
  std::set<std::string> plain;
  for (const std::string& word : words) {
    plain.insert(word == "lock" ? "acquire" : word == "unlock" ? "release" : word);
  }
  return plain;
}

bool has_exactly(std::string_view model, const std::set<std::string>& words) {
  const std::vector<std::string> all = models_with(words);
  return std::find(all.begin(), all.end(), model) != all.end();
}

// What an object of the model holds at first, where nobody says it.
std::string_view first_value_of(const std::string& model) {
  if (model == "counter") return "it starts at 0";
  if (model == "bank") return "the first read determines its balances";
  if (model == "mutex" || model.ends_with("-lock")) return "it starts free";
  if (model == "semaphore") return "it starts with one permit";
  const bool is_register = model.ends_with("register") || model == "kv-map";
  return is_register ? "its first value is nil" : "it starts empty";
}

}  // namespace

bool reads_return_rows(const History& history) {
  const auto is_told = [](const Operation& operation) {
    return operation.outcome == Outcome::ok && operation.input.is_nil() &&
           !operation.output.is_nil();
  };
  const auto operations = history.operations();
  const bool are_lists = std::all_of(operations.begin(), operations.end(), [&](const auto& one) {
    return one.f != "cas" && !one.input.is_list() && (!is_told(one) || one.output.is_list());
  });
  if (!are_lists) return false;
  std::unordered_set<Value> written;
  for (const Operation& operation : operations) {
    if (!operation.input.is_nil()) written.insert(operation.input);
  }
  bool is_any = false;
  for (const Operation& operation : operations) {
    if (!is_told(operation)) continue;
    is_any = true;
    for (const Value& one : operation.output.as_list()) {
      if (!written.contains(one)) return false;
    }
  }
  return is_any && !written.empty();
}

std::vector<std::string> models_for(const History& history) {
  const std::set<std::string> words = words_of(history);
  if (words.empty()) return {};
  if (has_version_pairs(history)) return {"versioned-register"};
  const bool are_rows = reads_return_rows(history);
  if (has_exactly("cas-register", words) && !are_rows) return {"cas-register"};
  std::vector<std::string> exact, fitting;
  for (const Vocabulary& one : vocabularies()) {
    const bool is_register = one.model == "cas-register" || one.model == "kv-map";
    if (!names_for(one, words) || (is_register && are_rows)) continue;
    if (!can_read(one.model, rename_for_model(one.model, history))) continue;
    (has_exactly(one.model, words) ? exact : fitting).emplace_back(one.model);
  }
  // Where the words of a model are used, what they may also mean in another does not count.
  if (!exact.empty()) return exact;
  if (fitting.empty()) return models_with(in_words_of_locks(words));
  if (fitting.size() > 1 && fitting[0] == "cas-register" && fitting[1] == "kv-map") {
    const bool speaks_of_keys = std::any_of(words.begin(), words.end(), [](const auto& word) {
      return loosely_spelled(word) == "get" || loosely_spelled(word) == "put";
    });
    return {speaks_of_keys ? "kv-map" : "cas-register"};
  }
  return fitting;
}

std::string advice_on_model(const History& history, std::string_view model) {
  if (model == "versioned-register") return "";  // the file's versions chose it
  const std::set<std::string> words = words_of(history);
  if (words.contains("enqueue") && words.contains("drain")) {
    return fmt::format("To check {}, use --checker total-queue", fmt::join(words, ", "));
  }
  const std::vector<std::string> models = models_for(history);
  if (models.empty() || std::find(models.begin(), models.end(), model) != models.end()) return "";
  return fmt::format("To check {}, use --model {}; {} unless --initial says otherwise",
                     fmt::join(words, ", "), fmt::join(models, " or "),
                     first_value_of(models.front()));
}

History rename_for_model(std::string_view model, History history) {
  const Vocabulary* vocabulary = vocabulary_of(model);
  const std::set<std::string> words = words_of(history);
  if (vocabulary == nullptr || has_exactly(model, words)) return history;
  if (const auto names = names_for(*vocabulary, words)) history.rename_operations(*names);
  return history;
}

bool is_ignored_by_checker(std::string_view checker, const Operation& operation) {
  std::string spelled(checker);
  std::replace(spelled.begin(), spelled.end(), '_', '-');
  const CheckerWords* const words = words_of_checker(spelled);
  return words != nullptr && spelled != "unique-ids" && operation.outcome == Outcome::ok &&
         !operation.output.is_nil() && std::ranges::count(words->known, operation.f) == 0;
}

History rename_for_checker(std::string_view checker, History history) {
  std::string spelled(checker);
  std::replace(spelled.begin(), spelled.end(), '_', '-');
  const CheckerWords* const words = words_of_checker(spelled);
  if (words == nullptr) return history;
  const auto is_known = [&](std::string_view word) {
    return std::find(words->known.begin(), words->known.end(), word) != words->known.end();
  };
  Names names;
  std::set<std::string> strange;
  for (const std::string& word : words_of(history)) {
    if (is_known(word)) continue;
    const std::string plain = loosely_spelled(word);
    const std::string_view name = is_known(plain) ? plain : name_for(*words->vocabulary, word);
    if (is_known(name)) {
      names.emplace(word, name);
    } else if (!is_read_only_operation(plain)) {
      strange.insert(word);
    }
  }
  history.rename_operations(names);
  const auto operations = history.operations();
  std::erase_if(strange, [&](const std::string& word) {
    return std::none_of(operations.begin(), operations.end(), [&](const Operation& operation) {
      return operation.f == word && operation.outcome != Outcome::fail;
    });
  });
  // Nobody gives an id out twice by doing something else.
  if (strange.empty() || spelled == "unique-ids") return history;
  history.add_reading({fmt::format("{} supports {}, but not {}", spelled,
                                   fmt::join(words->known, ", "), fmt::join(strange, ", ")),
                       {},
                       false});
  return history;
}

}  // namespace faultrig

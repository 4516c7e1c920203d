#include "live/node/node_life.hpp"

#include "checkers/history/json.hpp"

namespace faultrig::live {
namespace {

Value words_as_value(const std::vector<std::string>& words) {
  return Value(Value::List(words.begin(), words.end()));
}

std::vector<std::string> words_in(const Value& life, std::string_view name) {
  std::vector<std::string> words;
  const Value* list = life.find(name);
  if (list == nullptr || !list->is_list()) return words;
  for (const Value& word : list->as_list()) words.push_back(word.as_string());
  return words;
}

}  // namespace

std::string to_text(const NodeLife& life) {
  Value::List files, processes;
  for (const auto& [path, text] : life.files) files.push_back(Value::list({path, text}));
  for (const NodeLife::Process& process : life.processes) {
    processes.push_back(Value::list({process.name, words_as_value(process.command)}));
  }
  return Value::map({{"mark", life.mark},
                     {"folder", life.folder},
                     {"directory", life.directory},
                     {"files", Value(std::move(files))},
                     {"setup", words_as_value(life.setup)},
                     {"setup_ms", life.setup_within.count()},
                     {"processes", Value(std::move(processes))},
                     {"user", life.user},
                     {"ready", words_as_value(life.ready)},
                     {"leader", words_as_value(life.leader)},
                     {"position", words_as_value(life.position)},
                     {"status", words_as_value(life.status)},
                     {"bootstrap", words_as_value(life.bootstrap)},
                     {"awaited", words_as_value(life.awaited)}})
      .to_string();
}

NodeLife node_life_from(std::string_view text) {
  const Value value = parse_json(text);
  NodeLife life;
  life.mark = value.string_or("mark", "");
  life.folder = value.string_or("folder", "/");
  life.directory = value.string_or("directory", "");
  if (const Value* files = value.find("files")) {
    for (const Value& file : files->as_list()) {
      life.files.emplace_back(file.as_list().at(0).as_string(), file.as_list().at(1).as_string());
    }
  }
  if (const Value* processes = value.find("processes")) {
    for (const Value& process : processes->as_list()) {
      NodeLife::Process& added = life.processes.emplace_back();
      added.name = process.as_list().at(0).as_string();
      for (const Value& word : process.as_list().at(1).as_list()) {
        added.command.push_back(word.as_string());
      }
    }
  }
  life.setup = words_in(value, "setup");
  life.setup_within = std::chrono::milliseconds(value.integer_or("setup_ms", 0));
  life.user = static_cast<int>(value.integer_or("user", 0));
  life.ready = words_in(value, "ready");
  life.leader = words_in(value, "leader");
  life.position = words_in(value, "position");
  life.status = words_in(value, "status");
  life.bootstrap = words_in(value, "bootstrap");
  life.awaited = words_in(value, "awaited");
  return life;
}

}  // namespace faultrig::live

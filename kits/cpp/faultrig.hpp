// A node of a distributed system that faultrig runs, simulates and replays: see register.cpp.
//
// `run` calls the given function whenever the node starts, many times while the program runs. Keep
// values in its handlers or on the disk, never in a global variable. Handlers must not look at real
// clocks, draw other random numbers than `node.random`, or start threads.
#pragma once

#include <chrono>
#include <functional>
#include <iostream>
#include <map>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace kit {

// A JSON value as it is written, without spaces: Json(7).written is "7".
struct Json {
  std::string written = "null";
  Json() = default;
  Json(std::integral auto number) : written(std::to_string(number)) {}
  Json(bool flag) : written(flag ? "true" : "false") {}
  Json(const char* text) : Json(std::string(text)) {}
  Json(const std::string& text) : written("\"") {
    for (const unsigned char c : text) {
      if (c == '"' || c == '\\') written += '\\';
      if (c >= ' ') written += static_cast<char>(c);
      if (c < ' ') (written += "\\u00") += {"01"[c / 16], "0123456789abcdef"[c % 16]};
    }
    written += '"';
  }
  // An object: Json{{"type", "read_ok"}, {"value", 7}}.
  Json(std::initializer_list<std::pair<const char*, Json>> fields) : written("{") {
    for (const auto& [name, value] : fields)
      (((written += written.size() > 1 ? ",\"" : "\"") += name) += "\":") += value.written;
    written += '}';
  }
  static Json as_written(std::string_view text) {
    Json json;
    return json.written = text, json;
  }
  auto operator<=>(const Json&) const = default;
  std::int64_t integer() const { return std::atoll(written.c_str()); }
  std::string text() const {
    std::string text;
    for (std::size_t at = 1; written[0] == '"' && at + 1 < written.size(); ++at) {
      if (written[at] != '\\') {
        text += written[at];
      } else if (const char c = written[++at]; c != 'u') {
        text += c == 'n' ? '\n' : c == 't' ? '\t' : c == 'r' ? '\r' : c;
      } else {  // four digits, of a character that UTF-8 writes in one to three bytes
        const auto code = std::stoul(written.substr((at += 4) - 3, 4), nullptr, 16);
        if (code >= 0x800) text += char(0xE0 | code >> 12);
        if (code >= 0x80) text += char(code >= 0x800 ? 0x80 | (code >> 6 & 63) : 0xC0 | code >> 6);
        text += char(code < 0x80 ? code : 0x80 | (code & 63));
      }
    }
    return text;
  }
  void each(const auto& taker) const {  // until `taker` has what it looks for
    for (std::size_t at = 0, begin = 1, depth = 0; at < written.size(); ++at) {
      const char c = written[at];
      if (c == '"')
        for (++at; at < written.size() && written[at] != '"'; ++at) at += written[at] == '\\';
      if (c == '[' || c == '{') ++depth;
      if (c != ',' && c != ']' && c != '}') continue;
      if (depth == 1 && at > begin) {
        if (taker(std::string_view(written).substr(begin, at - begin))) return;
        begin = at + 1;
      }
      if (c != ',') --depth;
    }
  }
  // The items of a list, or the fields of an object with their names and colons.
  std::vector<Json> list() const {
    std::vector<Json> items;
    each([&](std::string_view item) { return items.push_back(as_written(item)), false; });
    return items;
  }
  Json operator[](const std::string& name) const {  // the field of an object, or null
    Json value;
    each([&, start = '"' + name + "\":"](std::string_view field) {
      return field.starts_with(start) && (value.written = field.substr(start.size()), true);
    });
    return value;
  }
  Json with(const std::string& name, const Json& value) const {  // an object with one field more
    return as_written(("{\"" + name + "\":" + value.written + ",").append(written, 1));
  }
};

struct Message {
  std::string src;
  Json body;
};
using Handler = std::function<void(const Message&)>;
using Callback = std::function<void()>;

class Node {
 public:
  std::string id;
  std::vector<std::string> ids;  // all nodes, this one included
  std::set<std::string> bugs;    // planted bugs that are switched on
  Json options;                  // of the manifest
  std::mt19937_64 random;
  std::chrono::nanoseconds now{}, wall_time{};  // only `now` measures lengths of time

  explicit Node(const Json& init) : id(init["node_id"].text()) {
    for (const Json& other : init["node_ids"].list()) ids.push_back(other.text());
    const Json told = init["stepped"];
    for (const Json& bug : told["bugs"].list()) bugs.insert(bug.text());
    options = told["options"], disk_ = told["disk"];
    random.seed(told["seed"].integer());
  }
  void on(const std::string& type, Handler handler) { handlers_[type] = std::move(handler); }
  // Messages may be lost, late, doubled or out of order.
  void send(const std::string& dest, const Json& body) { say({{"dest", dest}, {"body", body}}); }
  // Sends a request; `on_reply` gets its answer, if one ever comes.
  void ask(const std::string& dest, const Json& body, Handler on_reply) {
    on(std::to_string(++last_), std::move(on_reply));
    send(dest, body.with("msg_id", last_));
  }
  void reply(const Message& request, const Json& body) {
    send(request.src, body.with("in_reply_to", request.body["msg_id"]));
  }
  // Calls it once, so much later; returns a number for `cancel`.
  std::int64_t timer(std::chrono::nanoseconds after, Callback callback) {
    std::int64_t free = 0;
    while (callbacks_.contains("\"timer\":" + std::to_string(free))) ++free;
    callbacks_["\"timer\":" + std::to_string(free)] = std::move(callback);
    say({{"timer", free}, {"after", after.count()}});
    return free;
  }
  void cancel(std::int64_t timer) {
    callbacks_.erase("\"timer\":" + std::to_string(timer));
    say({{"cancel", timer}});
  }
  // A line of the node's trace, which reports show.
  void log(const std::string& event, const Json& fields) {
    say({{"event", event}, {"fields", fields}});
  }
  // The records of a file as they were when the node started, without one that a crash cut off.
  std::vector<Json> records(const std::string& file) const {
    std::vector<Json> records;
    std::istringstream lines(disk_[file].text());
    for (std::string line; std::getline(lines, line);)
      for (const Json& record : Json::as_written(line).list()) records.push_back(record);
    return records;
  }
  // Adds a record; `then` is called once it is safe: only then may anybody be promised anything.
  void append(const std::string& file, const Json& record, Callback then) {
    callbacks_["\"written\":" + std::to_string(++last_)] = std::move(then);
    // The line break comes first, so that a torn record never runs into the next one; in brackets
    // no beginning of a record is a record.
    say({{"append", file}, {"text", "\n[" + record.written + "]"}, {"id", last_}});
  }

 private:
  friend void run(const std::function<void(Node&)>& main);
  void say(const Json& effect) { (said_ += effect.written) += '\n'; }
  void take(const Json& given, const Json& body) {
    const std::string first = given.written.substr(1, given.written.find(',') - 1);
    if (const auto callback = callbacks_.extract(first)) return callback.mapped()();
    const Message message{given["src"].text(), body};
    const std::string type = message.body["type"].text();
    const std::string asked = message.body["in_reply_to"].written;
    if (const auto on_reply = handlers_.extract(asked)) return on_reply.mapped()(message);
    if (handlers_.contains(type)) return handlers_[type](message);
    if (asked == "null") reply(message, {{"type", "error"}, {"code", 10}, {"text", "no " + type}});
  }

  Json disk_;
  std::map<std::string, Handler> handlers_;    // by type of message, and by number of request
  std::map<std::string, Callback> callbacks_;  // by the input that they wait for: `"timer":3`
  std::int64_t last_ = 0;  // of requests and writes; from `now` on: old answers find nobody
  std::string said_;
};

// Serves as a node until standard input ends.
inline void run(const std::function<void(Node&)>& main) {
  std::ios::sync_with_stdio(false);
  Node node{Json()};
  for (std::string line; std::getline(std::cin, line);) {
    const Json given = Json::as_written(line), body = given["body"];
    const bool begins = body["type"].written == "\"init\"";
    if (begins) (node = Node(body)).last_ = given["now"].integer();
    node.now = std::chrono::nanoseconds(given["now"].integer());
    node.wall_time = std::chrono::nanoseconds(given["wall"].integer());
    if (begins) node.reply({given["src"].text(), body}, {{"type", "init_ok"}, {"stepped", true}});
    begins ? main(node) : node.take(given, body);
    node.say({{"done", given["step"]}});
    std::cout << node.said_ << std::flush, node.said_.clear();
  }
}

}  // namespace kit

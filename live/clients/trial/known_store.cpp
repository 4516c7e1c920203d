#include "live/clients/trial/known_store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/system/system_error.hpp>
#include <cctype>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/node/message.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t longest_request = std::size_t{4} << 20;

// Takes one line off `text`, without its end; nothing while it is not complete.
std::optional<std::string> take_line(std::string& text) {
  const std::size_t end = text.find('\n');
  if (end == std::string::npos) return std::nullopt;
  std::string line = text.substr(0, end);
  text.erase(0, end + 1);
  if (!line.empty() && line.back() == '\r') line.pop_back();
  return line;
}

std::size_t length_in(std::string_view digits) {
  const auto length = whole<std::size_t>(digits);
  if (!length || *length > longest_request) throw std::runtime_error("an invalid length");
  return *length;
}

class BufferedTalk : public StoreConnection {
 public:
  std::string answer(std::string_view bytes) final {
    received_ += bytes;
    std::string told;
    while (const std::optional<std::string> one = next(received_)) told += *one;
    if (received_.size() > longest_request) throw std::runtime_error("a request that does not end");
    return told;
  }

 private:
  // Takes a request off `received` and answers it; nothing while none is complete.
  virtual std::optional<std::string> next(std::string& received) = 0;
  std::string received_;
};

class HttpTalk final : public BufferedTalk {
 public:
  explicit HttpTalk(StoreData& data) : data_(data) {}

 private:
  std::optional<std::string> next(std::string& received) override {
    const std::size_t end = received.find("\r\n\r\n");
    if (end == std::string::npos) return std::nullopt;
    std::string head = received.substr(0, end + 2);
    const std::string first = *take_line(head);
    std::size_t length = 0;
    while (const std::optional<std::string> line = take_line(head)) {
      const std::size_t colon = std::min(line->find(':'), line->size());
      std::string name = line->substr(0, colon);
      std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::tolower(c); });
      if (name == "transfer-encoding") return refuse_chunks(received);
      if (name != "content-length") continue;
      const std::size_t digits = line->find_first_not_of(" \t", colon + 1);
      length = length_in(std::string_view(*line).substr(std::min(digits, line->size())));
    }
    if (received.size() < end + 4 + length) return std::nullopt;
    const std::string body = received.substr(end + 4, length);
    received.erase(0, end + 4 + length);
    return serve(first, body);
  }

  static std::string refuse_chunks(std::string& received) {
    received.clear();
    return told(411, "this store requires a Content-Length");
  }

  std::string serve(const std::string& first, const std::string& body) {
    const std::size_t space = first.find(' ');
    const std::size_t end = first.find_first_of(" ?", std::min(space, first.size() - 1) + 1);
    if (space == std::string::npos || end == std::string::npos) {
      throw std::runtime_error("not a valid HTTP request line");
    }
    const std::string method = first.substr(0, space);
    const std::string path = first.substr(space + 1, end - space - 1);
    const auto value = data_.values.find(path);
    if (method == "PUT" || method == "POST") {
      data_.values[path] = body;
      return told(200, "");
    }
    if (value == data_.values.end()) return told(404, "");
    if (method == "DELETE") {
      data_.values.erase(value);
      return told(200, "");
    }
    return told(method == "GET" ? 200 : 405, value->second);
  }

  static std::string told(int status, const std::string& body) {
    return fmt::format(
        "HTTP/1.1 {} {}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{}", status,
        status == 200 ? "OK" : "No", body.size(), body);
  }

  StoreData& data_;
};

class RedisTalk final : public BufferedTalk {
 public:
  explicit RedisTalk(StoreData& data) : data_(data) {}

 private:
  std::optional<std::string> next(std::string& received) override {
    std::string rest = received;
    const std::optional<std::string> head = take_line(rest);
    if (!head) return std::nullopt;
    if (!head->starts_with('*')) throw std::runtime_error("not a valid Redis command");
    std::vector<std::string> words;
    for (std::size_t left = length_in(head->substr(1)); left > 0; --left) {
      const std::optional<std::string> size = take_line(rest);
      if (!size) return std::nullopt;
      if (!size->starts_with('$')) throw std::runtime_error("not a valid Redis argument");
      const std::size_t length = length_in(size->substr(1));
      if (rest.size() < length + 2) return std::nullopt;
      words.push_back(rest.substr(0, length));
      rest.erase(0, length + 2);
    }
    received = std::move(rest);
    return words.empty() ? "" : serve(words);
  }

  static std::string text(const std::string& value) {
    return fmt::format("${}\r\n{}\r\n", value.size(), value);
  }
  static std::string number(std::int64_t value) { return fmt::format(":{}\r\n", value); }
  static std::string all(const std::vector<std::string>& values) {
    std::string told = fmt::format("*{}\r\n", values.size());
    for (const std::string& value : values) told += text(value);
    return told;
  }

  std::string serve(std::vector<std::string> words) {
    std::string& name = words.front();
    std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::toupper(c); });
    if (name == "PING") return "+PONG\r\n";
    if (name == "SELECT" || name == "AUTH" || name == "CLIENT") return "+OK\r\n";
    if (words.size() < 2) return "-ERR unknown command\r\n";
    const std::string& key = words[1];
    const auto value = data_.values.find(key);
    const bool is_there = value != data_.values.end();
    if (name == "GET") return is_there ? text(value->second) : "$-1\r\n";
    if (name == "DEL") return number(static_cast<std::int64_t>(data_.values.erase(key)));
    if (name == "SMEMBERS" || name == "LRANGE") return all(data_.lists[key]);
    if (words.size() < 3) return "-ERR unknown command\r\n";
    if (name == "SET") {
      data_.values[key] = words[2];
      return "+OK\r\n";
    }
    if (name != "SADD" && name != "RPUSH") return "-ERR unknown command\r\n";
    std::vector<std::string>& list = data_.lists[key];
    for (std::size_t i = 2; i < words.size(); ++i) {
      if (name == "RPUSH" || std::ranges::count(list, words[i]) == 0) list.push_back(words[i]);
    }
    return number(static_cast<std::int64_t>(words.size() - 2));
  }

  StoreData& data_;
};

class LineTalk final : public BufferedTalk {
 public:
  explicit LineTalk(StoreData& data) : data_(data) {}

 private:
  std::optional<std::string> next(std::string& received) override {
    const std::optional<std::string> line = take_line(received);
    if (!line) return std::nullopt;
    const Message request = message_from_line(*line);
    return to_line(serve(request)) + "\n";
  }

  static std::string text_of(const Value& body, std::string_view name) {
    const Value* value = body.find(name);
    return value == nullptr ? "" : value->to_string();
  }

  Message serve(const Message& request) {
    const std::string type = request.type();
    const std::string key = text_of(request.body, "key");
    if (type == "add") {
      data_.lists[key].push_back(text_of(request.body, "element"));
      return reply_to(request, {{"type", "add_ok"}});
    }
    if (type == "write") {
      data_.values[key] = text_of(request.body, "value");
      return reply_to(request, {{"type", "write_ok"}});
    }
    if (type != "read") return error_reply(request, ErrorCode::not_supported, "read, write, add");
    if (!key.empty()) {
      const auto value = data_.values.find(key);
      const Value told = value == data_.values.end() ? Value() : parse_json(value->second);
      return reply_to(request, {{"type", "read_ok"}, {"value", told}});
    }
    Value::List elements;
    for (const std::string& element : data_.lists[key]) elements.push_back(parse_json(element));
    return reply_to(request, {{"type", "read_ok"}, {"value", Value(std::move(elements))}});
  }

  StoreData& data_;
};

}  // namespace

std::unique_ptr<StoreConnection> make_store_connection(char first, StoreData& data) {
  if (first == '{') return std::make_unique<LineTalk>(data);
  if (first == '*') return std::make_unique<RedisTalk>(data);
  if (first >= 'A' && first <= 'Z') return std::make_unique<HttpTalk>(data);
  return nullptr;
}

}  // namespace faultrig::live

// Coroutines take their arguments by value: they go on when the caller's are gone.
// NOLINTBEGIN(performance-unnecessary-value-param)
namespace faultrig::live {

namespace asio = boost::asio;
using asio::ip::tcp;

StoreServer::StoreServer(asio::io_context& loop)
    : acceptor_(loop, tcp::endpoint(asio::ip::address_v4::loopback(), 0)) {
  asio::co_spawn(loop, accept(), asio::detached);
}

NodeAddress StoreServer::address() const {
  return {"127.0.0.1", acceptor_.local_endpoint().port()};
}

asio::awaitable<void> StoreServer::accept() {
  while (acceptor_.is_open()) {
    tcp::socket taken = co_await acceptor_.async_accept(asio::use_awaitable);
    auto socket = std::make_shared<tcp::socket>(std::move(taken));
    asio::co_spawn(acceptor_.get_executor(), serve(std::move(socket)), asio::detached);
  }
}

asio::awaitable<void> StoreServer::serve(std::shared_ptr<tcp::socket> socket) {
  std::unique_ptr<StoreConnection> talk;
  std::string chunk(65'536, '\0');
  try {
    while (true) {
      const asio::mutable_buffer room(chunk.data(), chunk.size());
      const std::size_t size = co_await socket->async_read_some(room, asio::use_awaitable);
      if (talk == nullptr) talk = make_store_connection(chunk.front(), data_);
      if (talk == nullptr) throw std::runtime_error("another protocol");
      const std::string told = talk->answer({chunk.data(), size});
      const asio::const_buffer bytes(told.data(), told.size());
      co_await asio::async_write(*socket, bytes, asio::use_awaitable);
    }
  } catch (const boost::system::system_error&) {
    // the other side has closed
  } catch (const std::runtime_error&) {
    heard_strange_words_ = true;
  }
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)

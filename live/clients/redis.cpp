#include "live/clients/redis.hpp"

#include <fmt/format.h>
#include <hiredis/hiredis.h>

#include <algorithm>
#include <boost/asio/ip/address_v4.hpp>
#include <chrono>
#include <memory>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "live/clients/client_keys.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/outcomes.hpp"
#include "live/clients/raw_requests.hpp"
#include "live/clients/wire.hpp"

// Coroutines take their arguments by value: they go on when the caller's are gone.
// NOLINTBEGIN(performance-unnecessary-value-param)
namespace faultrig::live {
namespace {

namespace asio = boost::asio;

using Words = std::vector<std::string>;

// A primary that was replaced goes on serving for eight seconds after the Sentinels reach it again,
// and shows what it is about to lose. Final reads come after a pause, and must not stay with it.
constexpr std::chrono::seconds pause_to_forget_primary{1};

struct RedisRefusal : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The reply as a value; throws RedisRefusal for an error.
Value value_of(const redisReply& reply) {
  const std::string text = reply.str == nullptr ? "" : std::string(reply.str, reply.len);
  switch (reply.type) {
    case REDIS_REPLY_ERROR:
      throw RedisRefusal(text);
    case REDIS_REPLY_INTEGER:
      return reply.integer;
    case REDIS_REPLY_NIL:
      return {};
    case REDIS_REPLY_ARRAY: {
      Value::List items;
      for (std::size_t i = 0; i < reply.elements; ++i) items.push_back(value_of(*reply.element[i]));
      return Value(std::move(items));
    }
    default:
      return text;
  }
}

std::string command_of(const Words& words) {
  std::vector<const char*> starts;
  std::vector<std::size_t> lengths;
  for (const std::string& word : words) {
    starts.push_back(word.data());
    lengths.push_back(word.size());
  }
  char* made = nullptr;
  const int size = ::redisFormatCommandArgv(&made, static_cast<int>(words.size()), starts.data(),
                                            lengths.data());
  if (size < 0) throw std::bad_alloc();
  const std::unique_ptr<char, decltype(&::redisFreeCommand)> owner(made, ::redisFreeCommand);
  return {made, static_cast<std::size_t>(size)};
}

class RedisWire {
 public:
  RedisWire(const ClientContext& place, const ClientSettings& settings) : wire_(place, settings) {}

  // Whether the connection is new.
  asio::awaitable<bool> connect(NodeAddress address) {
    const bool is_new = co_await wire_.connect(address);
    if (is_new) reader_.reset(::redisReaderCreate());
    co_return is_new;
  }

  // Throws RedisRefusal for an error, ProtocolError for what is no reply.
  asio::awaitable<Value> run(Words words) {
    const std::string command = command_of(words);
    co_await wire_.write(command);
    while (true) {
      void* reply = nullptr;
      if (::redisReaderGetReply(reader_.get(), &reply) != REDIS_OK) {
        throw ProtocolError(fmt::format("expected a Redis reply: {}", reader_->errstr));
      }
      if (reply != nullptr) {
        const std::unique_ptr<void, decltype(&::freeReplyObject)> owner(reply, ::freeReplyObject);
        co_return value_of(*static_cast<const redisReply*>(reply));
      }
      const std::string_view more = co_await wire_.read();
      ::redisReaderFeed(reader_.get(), more.data(), more.size());
    }
  }
  // A server that has no password serves us anyway.
  asio::awaitable<void> log_in(Words command) {
    try {
      co_await run(std::move(command));
    } catch (const RedisRefusal& error) {
      const std::string_view text = error.what();
      if (text.find("without any password") == text.npos &&
          text.find("no password is set") == text.npos) {
        throw;
      }
    }
  }
  std::string node() const { return wire_.node(); }
  void close() { wire_.close(); }

 private:
  struct FreeReader {
    void operator()(redisReader* reader) const { ::redisReaderFree(reader); }
  };
  ClientConnection wire_;
  std::unique_ptr<redisReader, FreeReader> reader_;
};

constexpr const char* compare_and_set =
    "if redis.call('GET',KEYS[1])~=ARGV[1] then return 0 end "
    "redis.call('SET',KEYS[1],ARGV[2]) return 1";
// Steps are r KEY and w KEY VALUE; a write returns what it wrote.
constexpr const char* transaction =
    "local told={} for i=1,#ARGV,3 do "
    "if ARGV[i]=='w' then redis.call('SET',ARGV[i+1],ARGV[i+2]) end "
    "told[#told+1]=redis.call('GET',ARGV[i+1]) end return told";
// The same with lists: r KEY and append KEY ELEMENT.
constexpr const char* list_transaction =
    "local told={} for i=1,#ARGV,3 do "
    "if ARGV[i]=='append' then redis.call('RPUSH',ARGV[i+1],ARGV[i+2]) told[#told+1]=ARGV[i+2] "
    "else told[#told+1]=redis.call('LRANGE',ARGV[i+1],0,-1) end end return told";
// ARGV: number of accounts, their total; and for a transfer from, to, amount, whether debts are
// allowed.
constexpr const char* bank =
    "if redis.call('EXISTS',KEYS[1])==0 then for i=1,ARGV[1]-1 do redis.call('HSET',KEYS[1],i,0) "
    "end redis.call('HSET',KEYS[1],0,ARGV[2]) end "
    "if ARGV[3]==nil then return redis.call('HGETALL',KEYS[1]) end "
    "if redis.call('HGET',KEYS[1],ARGV[3])-ARGV[5]<0 then return 0 end "
    "redis.call('HINCRBY',KEYS[1],ARGV[3],-ARGV[5]) redis.call('HINCRBY',KEYS[1],ARGV[4],ARGV[5]) "
    "return 1";

Value stored(const Value& told) { return told.is_string() ? parse_json(told.as_string()) : told; }

Value each_stored(const Value& told) {
  Value::List values;
  if (told.is_list()) std::ranges::transform(told.as_list(), std::back_inserter(values), stored);
  return Value(std::move(values));
}

// A server that a redirect or a Sentinel has named.
struct RedisServer {
  std::string host;  // an address or a name
  std::uint16_t port = 0;
};

// Where "MOVED 3999 n2:6379" or "ASK 3999 :6380" leads. An empty host is that of the server that
// responded, and "?" is one whose name it does not know.
std::optional<RedisServer> redirect_in(std::string_view refused, const std::string& responder) {
  const std::string_view place = refused.substr(refused.rfind(' ') + 1);
  const std::size_t colon = place.rfind(':');
  if (colon == std::string_view::npos || place.starts_with("?:")) return std::nullopt;
  const auto port = whole<std::uint16_t>(place.substr(colon + 1));
  if (!port) return std::nullopt;
  return RedisServer{colon == 0 ? responder : std::string(place.substr(0, colon)), *port};
}

// Empty without a user and a password.
Words auth_command(const std::string& user, const std::string& password) {
  if (!user.empty()) return {"AUTH", user, password};
  return password.empty() ? Words() : Words{"AUTH", password};
}

Words sentinel_auth_command(const ClientSettings& settings) {
  const std::optional<std::string> own = client_secret(settings, "sentinel_password");
  return auth_command(settings.options.text("sentinel_user", own ? "" : settings.user),
                      own.value_or(settings.password));
}

bool is_failed_login(std::string_view error) {
  return error.starts_with("NOAUTH") || error.starts_with("WRONGPASS") ||
         error.starts_with("ERR invalid password");
}

// `sentinel_port` is one port, or a table with a port for each node.
std::uint16_t sentinel_port_of(Options options, const std::string& node) {
  const Key& key = declared::client().at("sentinel_port");
  const auto given = options.entries().find("sentinel_port");
  if (given != options.entries().end() && given->second.value.is_map()) {
    const Value* const own = given->second.value.find(node);
    options.set("sentinel_port", own == nullptr ? key.default_value : *own);
  }
  return static_cast<std::uint16_t>(key.integer(options));
}

class RedisConversation final : public ProtocolSession {
 public:
  RedisConversation(const ClientContext& place, ClientSettings settings, Words sentinel_login)
      : place_(place),
        settings_(std::move(settings)),
        sentinel_(settings_.options.text("sentinel", "")),
        login_(auth_command(settings_.user, settings_.password)),
        sentinel_login_(std::move(sentinel_login)),
        is_cluster_(settings_.options.boolean("cluster", false)),
        // A cluster keeps keys with the same word in braces together, as scripts need them.
        prefix_(is_cluster_ ? "{" + settings_.prefix + "}:" : settings_.prefix + ":"),
        outcomes_(redis_outcomes(), settings_.options),
        primary_(place, settings_),
        watcher_(place, settings_) {}

  asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    const Words words = words_for(body);
    if (words.empty()) co_return unsupported_response(body);
    std::optional<RedisServer> server = std::exchange(importer_, std::nullopt);
    // The importing server would serve any key of the slot, also one that has not reached it yet.
    const bool follows_ask =
        server && body.field_or_nil("key") == migrated_key_ && body.find("txn") == nullptr;
    NodeAddress address = client_address(place_, settings_, node);
    std::string refused;
    bool is_asking_sentinel = true;
    try {
      if (!follows_ask) server = co_await find_primary(node);
      is_asking_sentinel = false;  // NOLINT(clang-analyzer-deadcode.DeadStores): read after a throw
      if (server) address = locate(*server);
      const bool is_new = co_await primary_.connect(address);
      if (is_new && !login_.empty()) co_await primary_.log_in(login_);
      const Words asking = {"ASKING"};
      if (follows_ask) co_await primary_.run(asking);
      mark_sent();
      const Value told = co_await primary_.run(words);
      co_return answer_of(body, told);
    } catch (const RedisRefusal& error) {
      refused = error.what();
    }
    const std::string code = refused.substr(0, refused.find(' '));
    if (!is_asking_sentinel && is_failed_login(refused)) {
      settings_.run->note_failed_login(primary_.node(), refused);
    }
    if (is_asking_sentinel && is_failed_login(refused)) {
      settings_.run->note_failed_login(fmt::format("the Sentinel of {}", node), refused,
                                       "`client.sentinel_password` and `client.sentinel_user`");
    }
    if (is_cluster_ && code == "ASK") {
      importer_ = redirect_in(refused, address.ip);
      migrated_key_ = body.field_or_nil("key");
    } else {  // it may no longer be the primary, so the next request looks again
      known_primary_ =
          is_cluster_ && code == "MOVED" ? redirect_in(refused, address.ip) : std::nullopt;
    }
    if (!may_have_been_sent()) primary_.close();  // it may not be logged in
    co_return error_response_body(
        may_have_been_sent() ? error_of(outcomes_.classify({code})) : ErrorCode::abort, refused);
  }
  void hang_up() override {
    primary_.close();
    watcher_.close();
  }

 private:
  NodeAddress locate(const RedisServer& server) {
    const std::string node = node_at(place_, settings_, server.host, server.port);
    set_server(node);
    if (!node.empty()) return {place_.network.address_of(node).ip, server.port};
    boost::system::error_code is_name;
    asio::ip::make_address_v4(server.host, is_name);
    if (!is_name && !settings_.is_existing_cluster) return {server.host, server.port};
    // The cluster names the old address until it fails over, and may learn the new one before us.
    if (place_.network.has_replaced_nodes()) {
      throw RedisRefusal(fmt::format("no node is at {} now", printable(server.host)));
    }
    throw EnvironmentError(
        "cannot follow the cluster to its primary", printable(server.host), 0,
        fmt::format("that host is not a node of this run; {}if it is another name of a node, map "
                    "it to that node in `client.hosts`",
                    settings_.is_existing_cluster ? "include all members in the run, or " : ""));
  }

  // Nothing: the client's own node is asked.
  asio::awaitable<std::optional<RedisServer>> find_primary(std::string node) {
    const auto now = std::chrono::steady_clock::now();
    const bool has_paused = now - std::exchange(last_request_, now) >= pause_to_forget_primary;
    if (has_paused && !sentinel_.empty()) known_primary_.reset();
    if (known_primary_ || sentinel_.empty()) co_return known_primary_;
    const Value told = co_await ask_sentinel(node);
    const bool is_pair = told.is_list() && told.as_list().size() == 2 &&
                         std::ranges::all_of(told.as_list(), &Value::is_string);
    const auto port = is_pair ? whole<std::uint16_t>(told.as_list()[1].as_string()) : std::nullopt;
    if (!port) {
      throw RedisRefusal(
          fmt::format("the Sentinel of {} does not know a primary named {}", node, sentinel_));
    }
    known_primary_ = RedisServer{told.as_list()[0].as_string(), *port};
    co_return known_primary_;
  }

  // Logs in only on demand: many Sentinels have no password, and would reject that of the servers.
  asio::awaitable<Value> ask_sentinel(std::string node) {
    NodeAddress address = client_address(place_, settings_, node);
    address.port = sentinel_port_of(settings_.options, node);
    co_await watcher_.connect(address);
    const Words question = {"SENTINEL", "get-master-addr-by-name", sentinel_};
    try {
      co_return co_await watcher_.run(question);
    } catch (const RedisRefusal& error) {
      const std::string_view text = error.what();
      const bool needs_login = text.starts_with("NOAUTH") || text.starts_with("NOPERM");
      if (!needs_login || sentinel_login_.empty()) throw;
    }
    co_await watcher_.log_in(sentinel_login_);
    co_return co_await watcher_.run(question);
  }

  // Empty: none.
  Words words_for(const Value& body) const {
    if (body.find("redis") != nullptr) return raw_redis_command(body);
    const std::string type = body.string_or("type", "");
    const Value& key = body.field_or_nil("key");
    const std::string place = prefix_ + (key.is_nil() ? settings_.workload : key.to_string());
    const std::string value = body.field_or_nil("value").to_string();
    const bool has_members = settings_.workload == "set" || settings_.workload == "cart" ||
                             settings_.workload == "exactly_once" ||
                             settings_.workload == "delivery";
    if (settings_.workload == "bank") return bank_words(type, body);
    if (type == "read") return {has_members ? "SMEMBERS" : "GET", place};
    if (type == "write") return {"SET", place, value};
    if (type == "delete") return {"DEL", place};
    if (type == "cas") {
      return {"EVAL",
              compare_and_set,
              "1",
              place,
              body.field_or_nil("from").to_string(),
              body.field_or_nil("to").to_string()};
    }
    if (type == "add" && has_members)
      return {"SADD", place, body.field_or_nil("element").to_string()};
    if (type == "add") return {"INCRBY", place, body.field_or_nil("delta").to_string()};
    if (type == "enqueue") return {"RPUSH", place, value};
    if (type == "dequeue") return {"LPOP", place};
    if (type == "generate") return {"INCR", place};
    if (type != "txn") return {};
    Words words = {"EVAL", settings_.workload == "append" ? list_transaction : transaction, "1",
                   place};
    for (const Value& step : body.field_or_nil("txn").as_list()) {
      words.push_back(step.as_list().at(0).as_string());
      words.push_back(prefix_ + step.as_list().at(1).to_string());
      words.push_back(step.as_list().at(2).to_string());
    }
    return words;
  }

  Words bank_words(const std::string& type, const Value& body) const {
    Words words = {"EVAL",
                   bank,
                   "1",
                   prefix_ + "bank",
                   fmt::format("{}", settings_.accounts),
                   fmt::format("{}", settings_.total)};
    if (type == "read") return words;
    for (const char* name : {"from", "to", "amount"})
      words.push_back(body.field_or_nil(name).to_string());
    return words;
  }

  Value answer_of(const Value& body, const Value& told) const {
    if (body.find("redis") != nullptr) return raw_redis_response(body, told);
    const std::string type = body.string_or("type", "");
    const bool is_refused = (type == "cas" || type == "transfer") && told == Value(0);
    if (is_refused)
      return error_response_body(
          ErrorCode::precondition_failed,
          type == "cas" ? "the current value is different" : "insufficient funds");
    const bool is_update = type == "write" || type == "add" || type == "enqueue" || type == "cas" ||
                           type == "transfer";
    if (is_update && told.is_nil())
      return error_response_body(ErrorCode::crash, "the server replied with null");
    Value::Map answer = {{"type", type + "_ok"}};
    if (type == "read" && settings_.workload == "bank") {
      answer.emplace_back("balances", balances_in(told));
    } else if (type == "read" || type == "dequeue") {
      answer.emplace_back("value", told.is_list() ? each_stored(told) : value_read(told));
    }
    if (type == "generate") answer.emplace_back("id", told);
    if (type == "txn") answer.emplace_back("txn", steps_read(body, told));
    return Value(std::move(answer));
  }

  Value value_read(const Value& told) const {
    return told.is_nil() && settings_.workload == "counter" ? Value(0) : stored(told);
  }

  static Value balances_in(const Value& told) {
    Value::Map balances;
    const Value::List& pairs = told.as_list();
    for (std::size_t i = 0; i + 1 < pairs.size(); i += 2) {
      balances.emplace_back(pairs[i].as_string(), stored(pairs[i + 1]));
    }
    return Value(std::move(balances));
  }

  static Value steps_read(const Value& body, const Value& told) {
    Value::List steps;
    for (const Value& step : body.field_or_nil("txn").as_list()) {
      if (steps.size() >= told.as_list().size()) throw ProtocolError("the response is too short");
      const Value& value = told.as_list()[steps.size()];
      steps.push_back(Value::list({step.as_list()[0], step.as_list()[1],
                                   value.is_list() ? each_stored(value) : stored(value)}));
    }
    return Value(std::move(steps));
  }

  ClientContext place_;
  ClientSettings settings_;
  std::string sentinel_;
  Words login_, sentinel_login_;
  bool is_cluster_;
  std::string prefix_;  // of all keys
  ResponseClassifier outcomes_;
  RedisWire primary_, watcher_;
  std::optional<RedisServer> known_primary_;
  // After ASK: the server to which `migrated_key_` has moved, ahead of the rest of its slot.
  std::optional<RedisServer> importer_;
  Value migrated_key_;
  std::chrono::steady_clock::time_point last_request_;
};

}  // namespace

ClientMaker redis_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  const Words sentinel_login = sentinel_auth_command(settings);
  const bool has_sentinel = !settings.options.text("sentinel", "").empty();
  for (const auto& [name, entry] : settings.options.entries()) {
    if (has_sentinel || !name.starts_with("sentinel_") || name == "sentinel_port") continue;
    throw settings.options.error(name, fmt::format("`client.{}` needs `client.sentinel`", name));
  }
  if (settings.options.boolean("cluster", false) && settings.options.has("sentinel")) {
    throw settings.options.error("cluster",
                                 "`client.cluster` and `client.sentinel` exclude each other");
  }
  const ResponseClassifier readable(redis_outcomes(), settings.options);
  for (const std::string& node : settings.nodes) sentinel_port_of(settings.options, node);
  return session_client(
      [settings, sentinel_login](const ClientContext& place) {
        return std::make_shared<RedisConversation>(place, settings, sentinel_login);
      },
      settings.run);
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)

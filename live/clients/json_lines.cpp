#include "live/clients/json_lines.hpp"

#include <fmt/format.h>

#include "checkers/history/json.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/login.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/wire.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

constexpr std::size_t max_json_line = std::size_t{16} << 20;

class JsonConversation final : public Conversation {
 public:
  JsonConversation(const ClientPlace& place, ClientSettings settings,
                   std::shared_ptr<std::int64_t> last_id)
      : place_(place),
        settings_(std::move(settings)),
        last_id_(std::move(last_id)),
        wire_(place, settings_) {}

  asio::awaitable<Value> ask(const std::string& node, const Value& body) override {
    const std::int64_t id = ++*last_id_;
    Value::Map fields = body.as_map();
    fields.emplace_back("msg_id", id);
    const std::string line =
        to_line({fmt::format("c{}", process()), node, Value(std::move(fields))}) + "\n";
    const NodeAddress address = client_address(place_, settings_, node);
    const bool is_new = co_await wire_.connect(address);
    if (is_new) received_.clear();
    leaves();
    co_await wire_.write(line);
    while (true) {
      for (std::size_t end = 0; (end = received_.find('\n')) != std::string::npos;) {
        const Value reply = body_in(received_.substr(0, end));
        received_.erase(0, end + 1);
        if (reply.is_map() && reply.integer_or("in_reply_to", -1) == id) {
          co_return with_leader_resolved(reply);
        }
      }
      if (received_.size() > max_json_line) throw StrangeAnswer("the response line does not end");
      const std::string_view more = co_await wire_.read();
      received_ += more;
    }
  }
  void hang_up() override { wire_.close(); }

 private:
  // Nil for a blank line.
  static Value body_in(const std::string& line) {
    if (line.find_first_not_of(" \t\r") == std::string::npos) return {};
    try {
      const Value message = parse_json(line);
      if (field(message, "body").is_map()) return field(message, "body");
    } catch (const JsonError&) {
      // reported below
    }
    throw StrangeAnswer(fmt::format("expected one JSON line with a body, got {}", printable(line)));
  }

  Value with_leader_resolved(const Value& reply) const {
    Value::Map fields = reply.as_map();
    for (auto& [name, value] : fields) {
      if (name != "leader" || !value.is_string() || field(reply, "type") != Value("error"))
        continue;
      const std::string node = node_at(place_, settings_, value.as_string());
      if (!node.empty()) value = node;
    }
    return Value(std::move(fields));
  }

  ClientPlace place_;
  ClientSettings settings_;
  std::shared_ptr<std::int64_t> last_id_;  // shared, so that no two requests have the same
  Wire wire_;
  std::string received_;
};

}  // namespace

ClientMaker json_lines_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  const auto last_id = std::make_shared<std::int64_t>(0);
  return talking_client(
      [settings, last_id](const ClientPlace& place) {
        return std::make_shared<JsonConversation>(place, settings, last_id);
      },
      settings.run);
}

}  // namespace faultrig::live

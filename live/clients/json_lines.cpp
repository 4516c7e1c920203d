#include "live/clients/json_lines.hpp"

#include <fmt/format.h>

#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/wire.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

constexpr std::size_t max_json_line = std::size_t{16} << 20;

// Such as "c12" or "n3".
bool is_endpoint_name(std::string_view text) {
  return text.size() > 1 && (text[0] == 'c' || text[0] == 'n') &&
         text.find_first_not_of("0123456789", 1) == std::string_view::npos;
}

[[noreturn]] void refuse_json_line(std::string_view what, std::string_view line) {
  constexpr std::size_t shown = 200;
  throw ProtocolError(
      fmt::format("expected an answer as one JSON line, got {}: {}{}", what, printable(line, shown),
                  line.size() <= shown ? "" : fmt::format(" ({} bytes)", line.size())));
}

class JsonConversation final : public ProtocolSession {
 public:
  JsonConversation(const ClientContext& place, ClientSettings settings,
                   std::shared_ptr<std::int64_t> last_id)
      : place_(place),
        settings_(std::move(settings)),
        last_id_(std::move(last_id)),
        wire_(place, settings_) {}

  asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    id_ = ++*last_id_;
    name_ = fmt::format("c{}", process());
    wrong_dest_.clear();
    Value::Map fields = body.as_map();
    fields.emplace_back("msg_id", id_);
    const std::string line = to_line({name_, node, Value(std::move(fields))}) + "\n";
    const NodeAddress address = settings_.port == 0 ? place_.network.address_of(node)
                                                    : client_address(place_, settings_, node);
    try {
      set_unsent_reason("not connected");
      // What came between two requests is not for us. Wire would take it for the connection's end.
      while (true) {
        received_.erase(0, received_.rfind('\n') + 1);
        if (received_.size() > max_json_line || !wire_.has_plain_input()) break;
        const std::string_view unasked = co_await wire_.read();
        received_ += unasked;
      }
      const bool is_new = co_await wire_.connect(address);
      if (is_new) received_.clear();
      mark_sent();
      co_await wire_.write(line);
      for (std::size_t searched = 0;;) {
        const std::size_t end = received_.find('\n', searched);
        if (end == std::string::npos) {
          searched = received_.size();
          if (searched > max_json_line) refuse_json_line("an endless line", received_);
          const std::string_view more = co_await wire_.read();
          received_ += more;
          continue;
        }
        const Value reply = reply_in(std::string_view(received_).substr(0, end));
        received_.erase(0, end + 1);
        searched = 0;
        if (!reply.is_nil()) co_return with_leader_resolved(reply);
      }
    } catch (const boost::system::system_error& error) {
      if (!may_have_been_sent()) throw ConnectionLost("cannot connect: " + error.code().message());
      if (error.code() == asio::error::eof) throw ConnectionLost("connection closed by the node");
      throw;
    }
  }
  void hang_up() override { wire_.close(); }

  // A node that answers under the wrong name, or does not end its line, would only look slow.
  std::string timeout_hint() const override {
    if (!wrong_dest_.empty()) {
      return fmt::format(" (one came with `dest` {} instead of {})", wrong_dest_, name_);
    }
    return strings::trim(received_).empty() ? "" : " (one came without a line break at its end)";
  }

 private:
  // The body if the line is the response to our request, and otherwise nil.
  Value reply_in(std::string_view line) {
    if (strings::trim(line).empty()) return {};
    Value message;
    try {
      message = parse_json(line);
    } catch (const JsonError& error) {
      refuse_json_line(error.what(), line);
    }
    const std::string dest = message.string_or("dest", "");
    const Value& body = message.field_or_nil("body");
    const Value& id = body.field_or_nil("in_reply_to");
    if (dest != name_ && is_endpoint_name(dest)) {
      if (id == Value(id_)) wrong_dest_ = dest;
      return {};
    }
    if (!body.is_map()) refuse_json_line("a message without an object `body`", line);
    if (!id.is_integer()) refuse_json_line("a body without in_reply_to", line);
    return id.as_integer() == id_ ? body : Value();
  }

  Value with_leader_resolved(const Value& reply) const {
    const std::string leader = reply.string_or("leader", "");
    if (leader.empty() || reply.string_or("type", "") != "error") return reply;
    const std::string node = node_at(place_, settings_, leader);
    Value::Map fields = reply.as_map();
    if (!node.empty()) fields.emplace_back("leader", node);  // the last one wins
    return Value(std::move(fields));
  }

  ClientContext place_;
  ClientSettings settings_;
  std::shared_ptr<std::int64_t> last_id_;  // shared, so that no two requests have the same
  ClientConnection wire_;
  std::string received_;
  std::int64_t id_ = 0;     // of the current request
  std::string name_;        // under which it was sent
  std::string wrong_dest_;  // of a response to it that was not for us
};

}  // namespace

ClientMaker json_lines_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  const auto last_id = std::make_shared<std::int64_t>(0);
  return session_client(
      [settings, last_id](const ClientContext& place) {
        return std::make_shared<JsonConversation>(place, settings, last_id);
      },
      settings.run);
}

}  // namespace faultrig::live

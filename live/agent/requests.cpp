#include "live/agent/requests.hpp"

#include <fmt/format.h>

#include <cerrno>

#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "live/agent/protocol.hpp"
#include "live/ipv4.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {
namespace {

[[noreturn]] void refuse(const std::string& what) {
  throw EnvironmentError("cannot understand", what, EPROTO);
}

FilterSide side_of(const std::string& text) {
  if (text == "from") return FilterSide::from;
  if (text == "to") return FilterSide::to;
  refuse(fmt::format("the side `{}`", text));
}

// A jam is no block that an agent can make.
LinkRule::Block block_of(std::int64_t number) {
  for (const auto block : {LinkRule::Block::none, LinkRule::Block::drop, LinkRule::Block::reject}) {
    if (number == static_cast<std::int64_t>(block)) return block;
  }
  refuse(fmt::format("block {}", number));
}

NodeState state_of(std::int64_t number) {
  for (const auto state :
       {NodeState::stopped, NodeState::running, NodeState::paused, NodeState::exited}) {
    if (number == static_cast<std::int64_t>(state)) return state;
  }
  refuse(fmt::format("the state {} of a node", number));
}

}  // namespace

std::int64_t number_of(const std::string& text) {
  const auto number = whole<std::int64_t>(text);
  if (!number) refuse(fmt::format("the number `{}`", text));
  return *number;
}

std::uint16_t port_of(const std::string& text) {
  const std::int64_t number = number_of(text);
  if (number < 1 || number > 65'535) refuse(fmt::format("the port `{}`", text));
  return static_cast<std::uint16_t>(number);
}

Ipv4 ipv4_of(const std::string& text) {
  const std::optional<Ipv4> address = parse_ipv4(text);
  if (!address) refuse(fmt::format("the address `{}`", text));
  return *address;
}

void RecordCodec::number(std::int64_t& field) {
  if (is_reading_) field = message_.number;
  message_.number = field;
}

void RecordCodec::number(bool& field) {
  if (is_reading_) field = message_.number != 0;
  message_.number = field ? 1 : 0;
}

void RecordCodec::number(std::chrono::milliseconds& field) {
  if (is_reading_) field = std::chrono::milliseconds(message_.number);
  message_.number = field.count();
}

void RecordCodec::number(LinkRule::Block& field) {
  if (is_reading_) field = block_of(message_.number);
  message_.number = static_cast<std::int64_t>(field);
}

void RecordCodec::number(NodeState& field) {
  if (is_reading_) field = state_of(message_.number);
  message_.number = static_cast<std::int64_t>(field);
}

void RecordCodec::text(std::string& field) {
  if (!is_reading_) return message_.texts.push_back(field);
  if (is_at_end()) refuse(fmt::format("a record of {} texts: more are needed", next_));
  field = std::move(message_.texts[next_++]);
}

template <typename Field, typename Parse>
void RecordCodec::convert(Field& field, std::string written, const Parse& parse) {
  text(written);
  if (is_reading_) field = Field(parse(written));
}

void RecordCodec::text(bool& field) {
  convert(field, field ? "1" : "0", [](const std::string& flag) { return flag == "1"; });
}
void RecordCodec::text(std::int64_t& field) { convert(field, std::to_string(field), number_of); }
void RecordCodec::text(std::uint16_t& port) { convert(port, std::to_string(port), port_of); }
void RecordCodec::text(Ipv4& address) { convert(address, to_string(address), ipv4_of); }
void RecordCodec::text(std::chrono::seconds& field) {
  convert(field, std::to_string(field.count()), number_of);
}
void RecordCodec::text(FilterSide& field) {
  convert(field, field == FilterSide::from ? "from" : "to", side_of);
}
void RecordCodec::text(Ratio& field) { convert(field, to_text(field), ratio_of); }
void RecordCodec::text(std::vector<std::string>& field) { convert(field, pack(field), unpack); }

void RecordCodec::text(std::vector<Ipv4>& field) {
  std::vector<std::string> all;
  for (const Ipv4 address : std::exchange(field, {})) all.push_back(to_string(address));
  text(all);
  for (const std::string& address : all) field.push_back(ipv4_of(address));
}

void RecordCodec::text(std::vector<NamedAddress>& field) {
  std::vector<std::string> all;
  for (const NamedAddress& one : std::exchange(field, {}))
    all.push_back(one.name + "=" + to_string(one.address));
  text(all);
  for (const std::string& one : all) {
    const std::size_t equals = one.find('=');
    field.push_back({one.substr(0, equals),
                     ipv4_of(equals == std::string::npos ? "" : one.substr(equals + 1))});
  }
}

void RecordCodec::text(std::map<std::string, std::int64_t>& field) {
  std::vector<std::string> all;
  for (const auto& [name, count] : field) all.insert(all.end(), {name, std::to_string(count)});
  text(all);
  for (std::size_t i = 1; i < all.size(); i += 2) field[all[i - 1]] = number_of(all[i]);
}

void RecordCodec::shape(LinkRule& rule) {
  std::vector<std::string> all = link_shape(rule);
  for (std::string& one : all) text(one);
  if (is_reading_) rule = link_shape_of(all);
}

AgentMessage RecordCodec::finish() {
  const std::size_t count = message_.texts.size();
  if (is_reading_ && next_ < count)
    refuse(fmt::format("a record of {} texts, {} too many", count, count - next_));
  return std::move(message_);
}

}  // namespace faultrig::live

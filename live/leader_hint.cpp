#include "live/leader_hint.hpp"

#include <string_view>

namespace faultrig::live {

std::string leader_named_in(const Value& reply, const std::vector<std::string>& nodes,
                            const ClientNetwork& network) {
  const Value* const hint = reply.is_map() ? reply.find("leader") : nullptr;
  if (hint == nullptr || !hint->is_string() || reply.string_or("type", "") != "error") return "";
  std::string_view server = hint->as_string();
  if (const std::size_t scheme = server.find("//"); scheme != std::string_view::npos) {
    server.remove_prefix(scheme + 2);
  }
  server = server.substr(0, server.find_first_of("/?#"));
  const std::string_view host = server.substr(0, server.find(':'));
  std::vector<std::string> on_host;
  for (const std::string& node : nodes) {
    const NodeAddress address = network.address_of(node);
    if (host == node || server == address.ip + ":" + std::to_string(address.port)) return node;
    if (host == address.ip) on_host.push_back(node);
  }
  return on_host.size() == 1 ? on_host.front() : "";
}

}  // namespace faultrig::live

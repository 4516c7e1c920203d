#include "live/host/listening_sockets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <set>
#include <sstream>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {
namespace {

constexpr std::string_view state_listen = "0A", state_established = "01", state_unconnected = "07";

// "0100007F" is 127.0.0.1, in the byte order of the machine; of IPv6 only "everywhere" and
// mapped IPv4 addresses matter.
std::string address_in(const std::string& hex) {
  constexpr std::string_view mapped = "0000000000000000FFFF0000";
  if (hex.starts_with(mapped)) return address_in(hex.substr(mapped.size()));
  if (hex.size() != 8) {
    return hex.find_first_not_of('0') == std::string::npos ? "0.0.0.0" : "an IPv6 address";
  }
  unsigned bytes = 0;
  std::from_chars(hex.data(), hex.data() + hex.size(), bytes, 16);
  return fmt::format("{}.{}.{}.{}", bytes & 255U, bytes >> 8 & 255U, bytes >> 16 & 255U,
                     bytes >> 24);
}

std::vector<ListeningSocket> read_sockets(std::string_view table, std::string_view wanted) {
  std::vector<ListeningSocket> sockets;
  std::istringstream lines{std::string(table)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string number, local, remote, state;
    words >> number >> local >> remote >> state;
    const std::size_t colon = local.find(':');
    if (state != wanted || colon == std::string::npos) continue;
    ListeningSocket socket{address_in(local.substr(0, colon)), 0};
    std::from_chars(local.data() + colon + 1, local.data() + local.size(), socket.port, 16);
    sockets.push_back(std::move(socket));
  }
  return sockets;
}

}  // namespace

std::vector<ListeningSocket> read_listening(std::string_view table) {
  return read_sockets(table, state_listen);
}

std::vector<ListeningSocket> udp_sockets() {
  return read_sockets(
      text_of_process("/proc/thread-self/net/udp") + text_of_process("/proc/thread-self/net/udp6"),
      state_unconnected);
}

bool is_closed(const std::vector<ListeningSocket>& sockets, const std::string& ip,
               ClosedPort& port) {
  constexpr std::size_t max_alternatives = 4;
  constexpr int first_ephemeral = 32768;
  std::set<int> reachable;
  for (const ListeningSocket& socket : sockets) {
    if (socket.ip == ip || socket.ip == "0.0.0.0") {
      reachable.insert(socket.port);
    } else if (socket.port == port.number) {
      port.bound_to = socket.ip;
    }
  }
  const bool is_open = reachable.contains(port.number);
  // The kernel chooses these for sockets that only send.
  if (port.is_udp) reachable.erase(reachable.lower_bound(first_ephemeral), reachable.end());
  if (reachable.size() <= max_alternatives)
    port.alternatives = {reachable.begin(), reachable.end()};
  return !is_open;
}

std::vector<ListeningSocket> listening_sockets() {
  std::vector<ListeningSocket> all = read_listening(text_of_process("/proc/thread-self/net/tcp"));
  std::ranges::move(read_listening(text_of_process("/proc/thread-self/net/tcp6")),
                    std::back_inserter(all));
  return all;
}

std::map<std::string, std::set<std::uint16_t>> connected_addresses() {
  std::map<std::string, std::set<std::uint16_t>> addresses;
  std::istringstream lines(text_of_process("/proc/thread-self/net/tcp") +
                           text_of_process("/proc/thread-self/net/tcp6"));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string number, local, remote, state;
    words >> number >> local >> remote >> state;
    const std::size_t colon = remote.find(':');
    if (state != state_established || colon == std::string::npos) continue;
    const unsigned long port = std::stoul(remote.substr(colon + 1), nullptr, 16);
    addresses[address_in(remote.substr(0, colon))].insert(static_cast<std::uint16_t>(port));
  }
  return addresses;
}

std::string words_for_listeners(const std::vector<ListeningSocket>& sockets,
                                const NodeAddress& wanted) {
  if (sockets.empty()) {
    return "it does not listen on any port yet; if it needs more time, pass --ready 60s";
  }
  std::set<std::uint16_t> ports;
  std::string elsewhere;
  for (const ListeningSocket& socket : sockets) {
    ports.insert(socket.port);
    if (socket.port != wanted.port) continue;
    if (socket.ip == wanted.ip || socket.ip == "0.0.0.0") return "";
    elsewhere = socket.ip;
  }
  if (!elsewhere.empty()) {
    return fmt::format("it listens on {} only; configure it to listen on 0.0.0.0", elsewhere);
  }
  return fmt::format(
      "it listens on port {}, not on {}; correct its `port`, or allow more time with --ready",
      fmt::join(ports, ", "), wanted.port);
}

}  // namespace faultrig::live

#include "live/agent/packet_relay.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

#include "live/agent/nft_batch.hpp"
#include "live/agent/serving.hpp"
#include "live/switch/packet.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t max_relay_backlog = 4 << 20;  // beyond it packets are dropped
constexpr std::size_t max_packets_per_record = 32;
constexpr std::chrono::seconds relay_heartbeat{1};

// Between pods of one node, the checksum is left to hardware that the packet never meets.
void finish_tcp_checksum(std::span<std::byte> packet, const Ipv4Header& header) {
  constexpr std::size_t checksum_offset = 16;
  const auto segment = packet.subspan(header.length, header.total_length - header.length);
  if (segment.size() < checksum_offset + 2) return;
  std::uint32_t pseudo_header = IPPROTO_TCP + static_cast<std::uint32_t>(segment.size());
  for (const Ipv4 address : {header.source, header.destination}) {
    pseudo_header += (address >> 16) + (address & 0xffff);
  }
  segment[checksum_offset] = segment[checksum_offset + 1] = std::byte{};
  const std::uint16_t sum = internet_checksum(segment, pseudo_header);
  segment[checksum_offset] = static_cast<std::byte>(sum >> 8);
  segment[checksum_offset + 1] = static_cast<std::byte>(sum & 0xff);
}

class GatewayPort final : public Port {
 public:
  explicit GatewayPort(Ipv4 address)
      : address_(address),
        arriving_(::socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, htons(ETH_P_IP))),
        leaving_(::socket(AF_INET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_RAW)) {
    if (!arriving_.is_open() || !leaving_.is_open()) {
      throw EnvironmentError("cannot open", "a raw socket for the clients", errno);
    }
    const int buffer_bytes = max_relay_backlog;
    ::setsockopt(arriving_.get(), SOL_SOCKET, SO_RCVBUFFORCE, &buffer_bytes, sizeof buffer_bytes);
    const std::string table = "faultrig_gateway";
    NftBatch batch;
    batch.add_table(table, false);  // it goes with the agent pod
    batch.add_base_chain(table, "input", NftHook::input);
    batch.add(NftRule(table, "input").protocol(IPPROTO_TCP).drop());
    if (const int error = NftSocket().carry_out(std::move(batch)); error != 0) {
      throw EnvironmentError("cannot create", "an nftables table for the clients", error,
                             "the kernel of the Kubernetes node needs nf_tables");
    }
  }

  int descriptor() const override { return arriving_.get(); }

  std::size_t read(std::span<std::byte> buffer) override {
    while (true) {
      const ssize_t size = ::recv(arriving_.get(), buffer.data(), buffer.size(), 0);
      if (size <= 0) return 0;
      const auto header = parse_ipv4(buffer.first(static_cast<std::size_t>(size)));
      if (!header || header->protocol != IPPROTO_TCP || header->destination != address_) continue;
      finish_tcp_checksum(buffer, *header);
      return header->total_length;
    }
  }

  bool write(std::span<const std::byte> packet) override {
    const auto header = parse_ipv4(packet);
    if (!header) return false;
    const sockaddr_in to{AF_INET, 0, {htonl(header->destination)}, {}};
    return ::sendto(leaving_.get(), packet.data(), packet.size(), 0,
                    reinterpret_cast<const sockaddr*>(&to), sizeof to) > 0;
  }

 private:
  Ipv4 address_;
  Descriptor arriving_, leaving_;
};

}  // namespace

void relay_packets(Port& port, AgentReader& reader, int in, int out,
                   const std::function<bool()>& goes_on) {
  using std::chrono::steady_clock;
  for (const int end : {in, out}) ::fcntl(end, F_SETFL, ::fcntl(end, F_GETFL) | O_NONBLOCK);
  std::string unsent;
  std::array<char, 65536> buffer{};
  auto last_heard = steady_clock::now(), last_sent = last_heard;
  while (goes_on()) {
    std::array<pollfd, 3> sources{
        {{in, POLLIN, 0}, {port.descriptor(), POLLIN, 0}, {unsent.empty() ? -1 : out, POLLOUT, 0}}};
    ::poll(sources.data(), sources.size(), 100);
    const auto now = steady_clock::now();
    const ssize_t size = ::read(in, buffer.data(), buffer.size());
    if (size > 0) {
      last_heard = now;
      reader.append({buffer.data(), static_cast<std::size_t>(size)});
    } else if (size == 0 || now > last_heard + agent_lease) {
      return;
    }
    while (const std::optional<AgentMessage> record = reader.next()) {
      for (const std::string& packet : record->texts) port.write(std::as_bytes(std::span(packet)));
    }
    AgentMessage record;
    while (record.texts.size() < max_packets_per_record) {
      const std::size_t length = port.read(std::as_writable_bytes(std::span(buffer)));
      if (length == 0) break;
      record.texts.emplace_back(buffer.data(), length);
    }
    const bool is_due = !record.texts.empty() || now > last_sent + relay_heartbeat;
    if (is_due && unsent.size() < max_relay_backlog) {
      unsent += to_bytes(record);
      last_sent = now;
    }
    const ssize_t sent = unsent.empty() ? 0 : ::write(out, unsent.data(), unsent.size());
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return;
    if (sent > 0) unsent.erase(0, static_cast<std::size_t>(sent));
  }
}

void serve_as_gateway(Ipv4 address) {
  GatewayPort port(address);
  const std::string greeting = agent_greeting();
  if (::write(STDOUT_FILENO, greeting.data(), greeting.size()) < 0) return;
  AgentReader reader(true);
  relay_packets(port, reader, STDIN_FILENO, STDOUT_FILENO, [] { return true; });
}

}  // namespace faultrig::live

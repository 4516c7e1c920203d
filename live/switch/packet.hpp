// Parses, rejects and corrupts packets for the switch. These are pure functions of the bytes.
// Header checksums are always computed in full, since only rejections need them.
// Sources: IPv4 (RFC 791), TCP (RFC 9293, 3.5.2 for resets), ICMP (RFC 792, RFC 1122 3.2.2).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "live/switch/switch.hpp"

namespace faultrig::live {

struct Ipv4Header {
  std::size_t length;        // of the header, options included; 20 to 60
  std::size_t total_length;  // of the packet; at most the bytes given
  std::uint8_t protocol;
  std::uint16_t fragment_offset;  // in units of 8 bytes; 0 for whole packets and first fragments
  Ipv4 source;
  Ipv4 destination;
};

// Returns nothing if the bytes are not a complete IPv4 packet.
std::optional<Ipv4Header> parse_ipv4(std::span<const std::byte> packet);

// Whether it is multicast, or a broadcast to all hosts or to the sender's network.
bool is_for_group(const Ipv4Header& header);

// Whether it is a TCP segment that opens a connection: a SYN or a SYN-ACK.
bool is_tcp_syn(std::span<const std::byte> packet);

// The Internet checksum (RFC 1071) of `bytes`, to which `initial` (a sum of 16-bit words) is added.
std::uint16_t internet_checksum(std::span<const std::byte> bytes, std::uint32_t initial = 0);

// Builds the packet with which the destination would reject `packet`: a reset for TCP, and
// otherwise ICMP "communication administratively prohibited". Returns nothing where a response is
// forbidden: for a reset, an ICMP error, a later fragment, a multicast or a broadcast.
std::optional<std::vector<std::byte>> refusal_of(std::span<const std::byte> packet);

struct TcpSegment {
  std::uint32_t ports;  // source and destination, which identify the connection on a link
  bool opens;           // SYN
  bool has_data;
  bool accepts;  // SYN-ACK
  bool refuses;  // the reset with which a closed port answers a SYN
};
// Returns nothing for another protocol, a later fragment or a truncated header.
std::optional<TcpSegment> parse_tcp(std::span<const std::byte> packet);
// Builds the reset that the sender of this segment could have sent instead. parse_tcp must accept
// the packet.
std::vector<std::byte> reset_in_place_of(std::span<const std::byte> packet);

struct UdpPorts {
  std::uint16_t source;
  std::uint16_t destination;
};
// Returns nothing for another protocol, a later fragment or a truncated header.
std::optional<UdpPorts> parse_udp(std::span<const std::byte> packet);
// Returns the port that an ICMP "port unreachable" reports as closed to UDP, and nothing for any
// other packet.
std::optional<std::uint16_t> unreachable_udp_port(std::span<const std::byte> packet);

// Flips one bit after the IP header without updating the checksum, so that the receiver's kernel
// detects it. Returns false if there is no payload.
bool flip_payload_bit(std::span<std::byte> packet, std::uint64_t bit);

}  // namespace faultrig::live

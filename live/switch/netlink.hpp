// Builds and sends netlink messages, for what only rtnetlink(7) can do: creating a veth pair across
// two namespaces, and configuring queueing disciplines. Other device settings use ioctl.
#pragma once

#include <linux/netlink.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <vector>

namespace faultrig::live {

// Sends one request in the calling thread's network namespace, and waits for the kernel's immediate
// response. Returns 0 or an errno.
int ask_kernel(std::span<const std::byte> request);
// Sends a netlink request whose response is one message of this `type`, and copies its first `size`
// bytes to `head`. Returns 0 or an errno.
int ask_kernel(std::span<const std::byte> request, std::uint16_t type, void* head,
               std::size_t size);

// Makes a veth pair: `near` in the calling thread's network namespace, `far` in the one that
// `far_namespace` refers to. Throws EnvironmentError naming `machine`.
void make_veth_pair(const std::string& near, const std::string& far, int far_namespace,
                    const std::string& machine);

// Builds a netlink message (netlink(7)) from headers and attributes, each padded to 4 bytes. A
// nested attribute gets its length when it is closed.
class NetlinkMessage {
 public:
  NetlinkMessage(std::uint16_t type, std::uint16_t flags, std::uint32_t sequence = 0) {
    nlmsghdr header{};
    header.nlmsg_type = type;
    header.nlmsg_flags = flags;
    header.nlmsg_seq = sequence;
    append(&header, sizeof header);
  }
  void append(const void* data, std::size_t size) {
    const auto* first = static_cast<const std::byte*>(data);
    bytes_.insert(bytes_.end(), first, first + size);
    bytes_.resize(NLMSG_ALIGN(bytes_.size()));
  }
  // Begins a nested attribute, and returns the offset to pass to `close_attribute`.
  std::size_t open_attribute(std::uint16_t type) {
    const std::size_t at = bytes_.size();
    const nlattr head{0, type};
    append(&head, sizeof head);
    return at;
  }
  void close_attribute(std::size_t at) {
    const auto length = static_cast<std::uint16_t>(bytes_.size() - at);
    std::memcpy(bytes_.data() + at, &length, sizeof length);
  }
  void attribute(std::uint16_t type, const void* data, std::size_t size) {
    const nlattr head{static_cast<std::uint16_t>(NLA_HDRLEN + size), type};
    append(&head, sizeof head);
    append(data, size);
  }
  void attribute(std::uint16_t type, const std::string& text) {
    attribute(type, text.c_str(), text.size() + 1);
  }
  // Fills in the message's length, and returns a view of its bytes, ready to send.
  std::span<const std::byte> finish() {
    const auto length = static_cast<std::uint32_t>(bytes_.size());
    std::memcpy(bytes_.data(), &length, sizeof length);
    return bytes_;
  }

 private:
  std::vector<std::byte> bytes_;
};

}  // namespace faultrig::live

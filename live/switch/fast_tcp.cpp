#include "live/switch/fast_tcp.hpp"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <algorithm>
#include <bit>

#include "harness/errors.hpp"
#include "live/switch/device.hpp"
#include "live/switch/netlink.hpp"
#include "live/switch/ports.hpp"

namespace faultrig::live {

void speed_up_tcp(const NetworkNamespace& space, const std::string& host, Ipv4 address, int speed) {
  constexpr std::uint32_t normal_min_rto_ms = 200, min_rto_ms = 10;
  space.inside([&] {
    NetlinkMessage message(RTM_NEWROUTE, NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE);
    rtmsg route{};
    route.rtm_family = AF_INET;
    route.rtm_dst_len = std::popcount(switch_netmask);
    route.rtm_table = RT_TABLE_MAIN;
    route.rtm_protocol = RTPROT_STATIC;
    route.rtm_scope = RT_SCOPE_LINK;
    route.rtm_type = RTN_UNICAST;
    message.append(&route, sizeof route);
    const auto add = [&](std::uint16_t type, std::uint32_t value) {
      message.attribute(type, &value, sizeof value);
    };
    add(RTA_DST, htonl(address & switch_netmask));
    add(RTA_PREFSRC, htonl(address));
    add(RTA_OIF, static_cast<std::uint32_t>(Device(device_name, host).index()));
    const std::size_t metrics = message.open_attribute(RTA_METRICS);
    add(RTAX_LOCK, 1U << RTAX_RTO_MIN);
    add(RTAX_RTO_MIN, std::max(min_rto_ms, normal_min_rto_ms / static_cast<std::uint32_t>(speed)));
    add(RTAX_QUICKACK, 1);
    message.close_attribute(metrics);
    if (const int error = ask_kernel(message.finish()); error != 0) {
      throw EnvironmentError("cannot shorten", "the TCP timers of " + host, error);
    }
  });
}

}  // namespace faultrig::live

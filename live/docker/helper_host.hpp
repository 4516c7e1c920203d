// The request handlers of a node's helper. The helper is the only program in the container that
// holds the node's network namespace, where it has CAP_NET_ADMIN, and it shares the node's folder.
// It cuts the node's links and reports what is appended to its files. The protocol and the packet
// filter are those of live/agent.
#pragma once

#include <filesystem>
#include <string>

#include "live/agent/link_host.hpp"
#include "live/agent/protocol.hpp"
#include "live/agent/requests.hpp"

namespace faultrig::live {

class HelperHost {
 public:
  // `folder` is the node's folder in this container. `hosts` is the hosts file that receives the
  // other nodes' names.
  HelperHost(std::filesystem::path folder, std::filesystem::path hosts, std::string table)
      : folder_(std::move(folder)), hosts_(std::move(hosts)), table_(std::move(table)) {}
  // Executes a request. An invalid request or a system error gives a `refused` response, not an
  // exception.
  AgentMessage handle(const AgentMessage& request);

 private:
  // Executes a request and returns its response. Unlike `handle`, it throws on errors.
  AgentMessage answer(const AgentMessage& request);
  HelloAnswer hello() const;  // reports whether nftables works here
  // Creates the node's folders, adds the other nodes to the hosts file, and creates the packet
  // filter if it is wanted. The result says why packet faults are unsupported, if they are.
  SetUpAnswer set_up(const SetUpRequest& request);
  // Returns the new parts of the requested files, without a node status.
  NewsAnswer news(const NewsRequest& request) const;

  std::filesystem::path folder_;
  std::filesystem::path hosts_;
  std::string table_;
  std::string node_ = "node";
  LinkHost links_;
};

}  // namespace faultrig::live

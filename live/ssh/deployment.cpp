#include "live/ssh/deployment.hpp"

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstring>
#include <map>
#include <memory>

#include "harness/errors.hpp"
#include "live/ipv4.hpp"
#include "live/node/member_tellers.hpp"
#include "live/node_commands.hpp"
#include "live/spawn/boot_time.hpp"
#include "live/ssh/ssh_config.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

std::string listen_ipv4(const std::string& name, const std::string& node) {
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int result = ::getaddrinfo(name.c_str(), nullptr, &wanted, &found);
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  if (result != 0 || found == nullptr) {
    throw EnvironmentError("cannot resolve",
                           fmt::format("host {} (node {}): {}", name, node, ::gai_strerror(result)),
                           0,
                           "correct it in the hosts file, or write its IPv4 address; an alias from "
                           "~/.ssh/config needs ssh_config = true");
  }
  sockaddr_in address{};
  std::memcpy(&address, found->ai_addr, sizeof address);
  return to_string(ntohl(address.sin_addr.s_addr));
}

// Folders here and what stands for them there.
using Places = std::map<std::string, fs::path>;

// The file here that `text`, a path there, stands for; empty: none of ours.
fs::path original_of(const std::string& text, const Places& places) {
  for (const auto& [there, here] : places)
    if (text.starts_with(there + "/")) return here / text.substr(there.size() + 1);
  return {};
}

void add_upload(Deployment& deployment, const std::string& path, const Places& places) {
  const fs::path here = original_of(path, places);
  std::error_code error;
  if (here.empty() || !fs::is_regular_file(here, error)) return;
  const std::pair entry(here, path);
  auto& all = deployment.upload;
  if (std::find(all.begin(), all.end(), entry) == all.end()) all.push_back(entry);
}

void plan_upload(Deployment& deployment, const NodeProgram& program, const TargetManifest& manifest,
                 const Places& places) {
  if (const fs::path here = original_of(program.command[0], places); !here.empty()) {
    NodeProgram local = program;
    local.command[0] = here.string();
    expect_executable(local, manifest);
  }
  for (const auto* words : {&program.command, &program.words_within}) {
    for (const std::string& word : *words) {
      add_upload(deployment, word, places);
      add_upload(deployment, word.substr(word.find('=') + 1), places);
    }
  }
  for (const std::string& entry : program.environment)
    add_upload(deployment, entry.substr(entry.find('=') + 1), places);
}

void refuse_twins(const std::vector<Deployment>& all, const std::string& file) {
  for (const Deployment& one : all) {
    for (const Deployment& other : all) {
      if (&one == &other || one.address.ip != other.address.ip) continue;
      throw UsageError(fmt::format("nodes {} and {} both have the address {}", one.node, other.node,
                                   one.address.ip),
                       "each node needs its own host, because links are identified by address",
                       file);
    }
  }
}

}  // namespace

std::vector<Deployment> plan_deployment(const RunPlan& plan, const TargetManifest& manifest,
                                        const fs::path& programs, const SshOptions& options,
                                        const std::string& run) {
  std::vector<Deployment> all;
  std::vector<NodePlace> places;
  for (int number = 1; number <= plan.nodes; ++number) {
    Deployment deployment;
    deployment.node = node_name(plan, number - 1);
    deployment.host = with_ssh_config(options.hosts.at(static_cast<std::size_t>(number) - 1));
    const SshHost& host = deployment.host;
    deployment.folder = fmt::format("{}/faultrig-{}", host.folder, run);
    deployment.node_folder = deployment.folder + "/" + deployment.node;
    deployment.address = {
        listen_ipv4(host.listen.empty() ? host.real_name() : host.listen, deployment.node),
        static_cast<std::uint16_t>(host.listen_port == 0 ? manifest.port : host.listen_port)};
    places.push_back({deployment.node, deployment.address, deployment.node_folder});
    all.push_back(std::move(deployment));
  }
  refuse_twins(all, plan.file);
  for (Deployment& deployment : all) {
    // The placeholders are filled in as if everything were in the host's folder.
    const std::string bin = deployment.folder + "/bin", beside = deployment.folder + "/manifest";
    TargetManifest there = manifest;
    there.file = beside + "/target.toml";
    const Places origins{{bin, programs}, {beside, fs::absolute(manifest.file).parent_path()}};
    for (NodeProgram& program : node_programs(plan, there, places, bin))
      if (program.name == deployment.node) deployment.program = std::move(program);
    if (options.boot_times && manifest.units.empty())
      deployment.program.since_boot = time_since_boot(plan, deployment.node);
    plan_upload(deployment, deployment.program, manifest, origins);
    for (auto& [what, program] : plan_tellers(plan, there, places, bin)) {
      if (what.first != deployment.node) continue;
      plan_upload(deployment, program, manifest, origins);
      deployment.tellers.emplace(what.second, std::move(program));
    }
  }
  return all;
}

std::string remedy_for_exit(int status) {
  if (status == 126) {
    return "if the folder is mounted noexec, choose another `folder`; if the host has another CPU "
           "architecture, install an agent built for it and set `agent`";
  }
  return status == 127 ? "set `agent` to the path of the installed agent, or remove that key" : "";
}

}  // namespace faultrig::live

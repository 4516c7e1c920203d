// Stands by the nodes of a live run whose programs speak over standard input and output: answers
// for the services of a Maelstrom network, and hears how the nodes do
// (harness/node/host_wire.hpp).
//
// It comes to every node as a client does, from the first client machine, so cut and slow links are
// as real for services as for anybody, and every backend has them. A connection that breaks is made
// again within half a second. It has a thread of its own: services answer whatever the run does.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/run/run_observer.hpp"
#include "live/client_network.hpp"

namespace faultrig::live {

class ServiceDesk final : public RunObserver {
 public:
  // `network` must outlive this. The seed decides what weak services show.
  ServiceDesk(ClientNetwork& network, std::uint64_t seed);
  ~ServiceDesk() override;
  ServiceDesk(const ServiceDesk&) = delete;
  ServiceDesk& operator=(const ServiceDesk&) = delete;

  // Joins last: what it does before the nodes are stopped takes a moment.
  RunHooks attach(RunParts& parts) override;
  void on_progress(const RunProgress& progress) override;
  // How many messages the nodes sent, and what is wrong with their programs.
  void note_in(RunRecord& record) override;

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace faultrig::live

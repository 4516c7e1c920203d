// Provides Maelstrom's services to the nodes of a live run whose programs use standard input and
// output, and collects those nodes' status reports (harness/node/host_wire.hpp).
//
// It connects to every node like a client, from the first client host. So link faults affect the
// services too, and they work on every backend. A broken connection is reopened within half a
// second. It has its own thread, so the services respond whatever the run is doing.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/run/run_observer.hpp"
#include "live/client_network.hpp"

namespace faultrig::live {

class MaelstromServiceHost final : public RunObserver {
 public:
  // `network` must outlive this. The seed determines what weakly consistent services return.
  MaelstromServiceHost(ClientNetwork& network, std::uint64_t seed);
  ~MaelstromServiceHost() override;
  MaelstromServiceHost(const MaelstromServiceHost&) = delete;
  MaelstromServiceHost& operator=(const MaelstromServiceHost&) = delete;

  // Attach it last, because it blocks briefly before the nodes are stopped.
  RunHooks attach(RunParts& parts) override;
  void on_progress(const RunProgress& progress) override;
  // Records how many messages the nodes sent, and any problems with their programs.
  void note_in(RunRecord& record) override;

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace faultrig::live

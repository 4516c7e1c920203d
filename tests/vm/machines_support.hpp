// VMs for tests, each with its own kernel, clock and disk. QEMU emulates them with TCG, so they
// need no hardware support.
//
// They are attached to a bridge in the test's network namespace, isolated from the host's network.
// The VMs are 10.78.0.1 and up, and the control process is 10.78.0.100. All boot the image from
// tests/vm/build_image, and their disk writes are discarded.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "live/switch/descriptor.hpp"
#include "live/switch/network_namespace.hpp"
#include "tests/end_to_end/program_support.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {

class VirtualMachines {
 public:
  // Waits until sshd answers on all of them.
  explicit VirtualMachines(int count);

  const std::filesystem::path& folder() const { return scratch_.path(); }
  static std::string address(int machine) { return "10.78.0." + std::to_string(machine + 1); }
  // The path of a hosts.toml of all machines, with `shared` in front.
  std::filesystem::path hosts_file(const std::string& shared = "");

  // Runs a shell command on a VM through `ssh`.
  end_to_end::Result on(int machine, const std::string& command);
  // Like on(), but returns the output without its trailing newline, and fails the test on an error.
  std::string ask(int machine, const std::string& command);
  void await_ssh(int machine);

  // Starts the control process in folder().
  std::unique_ptr<end_to_end::Background> start_faultrig(std::vector<std::string> arguments);
  end_to_end::Result faultrig(std::vector<std::string> arguments) {
    return start_faultrig(std::move(arguments))->wait();
  }

  // Lists the firewall tables, qdiscs, processes and folders that runs have left on the VMs.
  std::string leftovers();
  std::string leftovers_on(int machine);

 private:
  Descriptor make_device(int machine);
  std::filesystem::path make_settings(int machine);
  void start(int machine);
  bool answers_ssh(int machine) const;

  int count_;
  ScratchFolder scratch_;
  NetworkNamespace network_;
  std::vector<std::unique_ptr<end_to_end::Background>> emulators_;
};

// Runs `body` in a sandbox. Skips the test, with the reason and a remedy, if VMs are unavailable.
void with_vms(const std::function<void()>& body);

}  // namespace faultrig::live

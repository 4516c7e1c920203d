// A container's log file and a pod's JSON. A log decodes to the same whole lines however it is cut,
// and no status of a pod throws.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "checkers/history/json.hpp"
#include "live/agent/pod_host.hpp"
#include "live/agent/pod_logs.hpp"
#include "live/kubernetes/container_exits.hpp"
#include "live/kubernetes/pod_node.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  faultrig::live::ContainerLogDecoder whole, cut;
  std::string output, of_cut;
  whole.decode(bytes, output);
  for (const char& byte : bytes) cut.decode({&byte, 1}, of_cut);
  if (output != of_cut || (!output.empty() && output.back() != '\n')) std::abort();
  try {
    const faultrig::live::PodFacts pod = faultrig::live::pod_facts_of(faultrig::parse_json(bytes));
    faultrig::live::ContainerExits().observe(pod, false, {});
  } catch (const faultrig::JsonError&) {
    return 0;
  }
  return 0;
}

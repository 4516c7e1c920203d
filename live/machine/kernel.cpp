#include "live/machine/kernel.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string_view>

#include "harness/archives.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view prefix = "linux-image-";

GuestKernel kernel_in(const fs::path& folder) {
  for (const char* modules : {"lib/modules", "usr/lib/modules"}) {
    std::error_code error;
    for (const auto& version : fs::directory_iterator(folder / modules, error)) {
      const std::string name = version.path().filename();
      GuestKernel kernel{folder.filename(), folder / "boot" / ("vmlinuz-" + name), version};
      if (fs::exists(kernel.image)) return kernel;
    }
  }
  return {};
}

// "virtio_pci" for "kernel/drivers/virtio/virtio-pci.ko.xz".
std::string module_name(const fs::path& file) {
  std::string name = file.filename();
  name = name.substr(0, name.find(".ko"));
  std::ranges::replace(name, '-', '_');
  return name;
}

// Their file says which others a module needs: "depends=virtio,virtio_ring".
std::vector<std::string> needs_of(const std::string& bytes) {
  constexpr std::string_view key = "depends=";
  std::size_t at = bytes.find(std::string("\0", 1) + std::string(key));
  if (at == std::string::npos) return {};
  at += 1 + key.size();
  std::string_view left = std::string_view(bytes).substr(at, bytes.find('\0', at) - at);
  std::vector<std::string> needs;
  while (!left.empty()) {
    const std::size_t end = std::min(left.find(','), left.size());
    needs.push_back(module_name(std::string(left.substr(0, end))));
    left.remove_prefix(std::min(end + 1, left.size()));
  }
  return needs;
}

}  // namespace

GuestKernel find_kernel(const fs::path& packages, const std::string& name) {
  GuestKernel best;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(packages, error)) {
    const std::string folder = entry.path().filename();
    if (!folder.starts_with(prefix) || (!name.empty() && folder != name)) continue;
    GuestKernel kernel = kernel_in(entry.path());
    // "6.1.0-9" comes before "6.1.0-52".
    const bool is_newer = kernel.package.size() != best.package.size()
                              ? kernel.package.size() > best.package.size()
                              : kernel.package > best.package;
    if (is_newer) best = std::move(kernel);
  }
  return best;
}

std::vector<KernelModule> modules_in_order(const GuestKernel& kernel,
                                           const std::vector<std::string>& names) {
  std::map<std::string, fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(kernel.modules)) {
    const bool is_module = entry.path().filename().string().find(".ko") != std::string::npos;
    if (is_module) files[module_name(entry)] = entry;
  }
  std::set<std::string> seen;
  if (const fs::path list = kernel.modules / "modules.builtin"; fs::exists(list)) {
    std::istringstream built_in(read_file(list));
    for (std::string line; std::getline(built_in, line);) seen.insert(module_name(line));
  }
  std::vector<KernelModule> ordered;
  const auto add = [&](const auto& self, const std::string& name) -> void {
    if (!seen.insert(name).second) return;
    const auto file = files.find(name);
    if (file == files.end()) {
      throw EnvironmentError("cannot find", "the module " + name + " of " + kernel.package, 0,
                             "remove that package's folder from faultrig's cache, and try again");
    }
    std::string bytes = read_decompressed(file->second);
    for (const std::string& need : needs_of(bytes)) self(self, need);
    ordered.push_back({name + ".ko", std::move(bytes)});
  };
  for (const std::string& name : names) add(add, name);
  return ordered;
}

}  // namespace faultrig::live

#include "live/machine/guest_ports.hpp"

#include <fcntl.h>
#include <linux/random.h>
#include <sys/ioctl.h>
#ifdef __x86_64__
#include <sys/io.h>
#endif

#include <array>
#include <cerrno>
#include <cstdint>
#include <string_view>

#include "harness/errors.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

#ifdef __x86_64__
namespace {

class PortRights {
 public:
  PortRights() {
    if (::iopl(3) != 0) throw EnvironmentError("cannot use", "the ports of the VM", errno);
  }
  ~PortRights() { ::iopl(0); }
  PortRights(const PortRights&) = delete;
  PortRights& operator=(const PortRights&) = delete;
};

// The I/O ports of QEMU's fw_cfg device. We read it directly, because a driver would cache what was
// there before the snapshot. Source: QEMU's docs/specs/fw_cfg.txt.
constexpr int selector_port = 0x510, data_port = 0x511;
constexpr std::uint16_t directory_item = 0x19;

std::string read_item(std::uint16_t item, std::size_t size) {
  ::outw(item, selector_port);
  std::string text(size, '\0');
  ::insb(data_port, text.data(), text.size());
  return text;
}

std::uint32_t number_in(std::string_view bytes) {  // big-endian
  std::uint32_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

}  // namespace

void stop_for_snapshot() {
  const PortRights rights;
  ::outb(panic_byte, panic_port);
}

std::string read_request() {
  const PortRights rights;
  constexpr std::size_t entry_size = 64;
  const std::uint32_t count = number_in(read_item(directory_item, 4));
  const std::string directory = read_item(directory_item, 4 + count * entry_size);
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::string_view entry = std::string_view(directory).substr(4 + i * entry_size);
    if (std::string_view(entry.data() + 8) != request_name) continue;
    return read_item(static_cast<std::uint16_t>(number_in(entry.substr(4, 2))),
                     number_in(entry.substr(0, 4)));
  }
  throw EnvironmentError("cannot find", "the command to run", 0);
}

#else  // only x86-64 has I/O ports, and --backend machine is refused elsewhere
void stop_for_snapshot() { throw EnvironmentError("cannot use", "I/O ports", ENOSYS); }
std::string read_request() { throw EnvironmentError("cannot use", "I/O ports", ENOSYS); }
#endif

void seed_kernel(const std::string& seed) {
  constexpr int size = 64;
  // A rand_pool_info: how many bits are random, how many bytes there are, and these.
  std::array<std::uint32_t, 2 + size / 4> pool{8 * size, size};
  seed.copy(reinterpret_cast<char*>(&pool[2]), size);
  const Descriptor random(::open("/dev/urandom", O_RDWR | O_CLOEXEC));
  if (::ioctl(random.get(), RNDADDENTROPY, pool.data()) != 0 ||
      ::ioctl(random.get(), RNDRESEEDCRNG) != 0) {
    throw EnvironmentError("cannot seed", "the kernel", errno);
  }
}

}  // namespace faultrig::live

#include "live/machine/host_files.hpp"

#include <gtest/gtest.h>

#include "harness/errors.hpp"
#include "live/machine/kernel.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::live {
namespace {

TEST(VmKernel, may_have_compressed_and_built_in_modules_below_usr) {
  const end_to_end::ScratchFolder packages;
  const auto made = end_to_end::run({"sh", "-ec", R"(
mkdir -p linux-image-7/boot linux-image-7/usr/lib/modules/7/kernel
touch linux-image-7/boot/vmlinuz-7
cd linux-image-7/usr/lib/modules/7
echo kernel/drivers/virtio/virtio-pci.ko >modules.builtin
printf 'x\0depends=net-base,virtio_pci\0' | xz >kernel/tun.ko.xz
printf base >kernel/net-base.ko)"},
                                    packages.path());
  ASSERT_EQ(made.exit_code, 0) << made.output;
  const GuestKernel kernel = find_kernel(packages.path());
  const std::vector<KernelModule> modules = modules_in_order(kernel, {"virtio_pci", "tun"});
  ASSERT_EQ(modules.size(), 2U);
  EXPECT_EQ(modules[0].bytes, "base");
  EXPECT_EQ(modules[1].name, "tun.ko");
  EXPECT_TRUE(modules[1].bytes.starts_with("x"));
  EXPECT_THROW(modules_in_order(kernel, {"fuse"}), EnvironmentError);
}

}  // namespace
}  // namespace faultrig::live

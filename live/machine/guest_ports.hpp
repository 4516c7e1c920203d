// The guest's side of talking to QEMU, through the I/O ports of two devices: it asks to be paused
// for a snapshot, and reads its request (guest_wire.hpp).
//
// The functions need access to I/O ports, which root has in the guest, and throw EnvironmentError
// without it.
#pragma once

#include <string>

namespace faultrig::live {

// Pauses the VM for a snapshot. It returns in each VM that is resumed from that snapshot.
void stop_for_snapshot();

// Returns the current request, which is a new one after each snapshot.
std::string read_request();

// Reseeds the guest's kernel, so that its random numbers from now on depend only on `seed`.
void seed_kernel(const std::string& seed);

}  // namespace faultrig::live

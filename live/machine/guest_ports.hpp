// What runs inside a machine speaks with its emulator by the ports of two devices: it asks to be
// stopped, so that the machine can be kept, and reads what it is to do (guest_wire.hpp).
//
// All of it needs the right to use ports, which root has there. Throws EnvironmentError without.
#pragma once

#include <string>

namespace faultrig::live {

// A machine that starts from one that was kept here goes on with the next instruction.
void stop_for_snapshot();

// As it is now: another one after each stop.
std::string read_request();

// The kernel's random numbers are those of the seed from here on, and of nothing else.
void seed_kernel(const std::string& seed);

}  // namespace faultrig::live

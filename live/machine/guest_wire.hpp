// The protocol between the host and a VM's first process (guest_main.cpp).
//
// The host passes a request, one JSON object, as a file of QEMU's fw_cfg device:
//   seed         a string that determines all random numbers of the guest's kernel
//   files        a map from path to content, written before anything runs
//   command      the program and its arguments
//   environment  a map from name to value
//   preempt      "yes" to preempt threads at points that the seed determines
//   results      a folder that is copied out at the end
//   limit_s      the seconds of guest time after which the command is stopped
//   moment       when to pause for a snapshot, in nanoseconds after the run's first response
// A VM that resumes from such a snapshot reads another request, which may ask for the next one:
//   seed         as above
//   plan         the plan for the rest of the run, which replaces the earlier one
//   repeat_with  the command that reproduces the run from the host
//   moment       as above
// The guest responds on three ports of a virtio console: the command's output, its errors, and an
// archive (archive.hpp) of the results, whose last file `exit` holds the exit code.
#pragma once

namespace faultrig::live {

// `moment` is padded to this many digits, so that its value cannot influence the run before the
// pause.
inline constexpr int moment_digits = 19;

inline constexpr const char* request_name = "opt/faultrig/request";

// The numbers of the console's ports.
inline constexpr int output_port = 1, errors_port = 2, results_port = 3;
// The file with the exit code, in the archive of results.
inline constexpr const char* exit_file = "exit";

// The guest pauses for a snapshot by writing this byte to the port of QEMU's panic device.
inline constexpr int panic_port = 0x505;
inline constexpr int panic_byte = 1;

// An environment variable that tells faultrig that it runs in a VM. Its value is the command that
// reproduces the run from the host.
inline constexpr const char* inside_variable = "FAULTRIG_MACHINE_REPEAT";

// Fixed paths in the guest, so that no path of the host appears in a run.
inline constexpr const char* guest_programs = "/opt/faultrig/bin";
inline constexpr const char* guest_cache = "/var/cache";
inline constexpr const char* guest_path =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
inline constexpr const char* guest_modules = "/modules";

}  // namespace faultrig::live

// What the outside of a machine and its first process (guest_main.cpp) agree on.
//
// The outside gives a request, one JSON object, as a file of QEMU's fw_cfg device:
//   seed     text that decides all random numbers of the guest's kernel
//   files    from path to text: written before anything runs
//   command  program and arguments
//   environment  from name to text
//   preempt  "yes": programs are held up at moments that the seed decides
//   results  a folder, which is brought out at the end
//   limit_s  seconds of the guest's time, after which the command is made to end
//   moment   digits: the nanosecond of the run after whose first answer the machine stops once more
// Whatever is kept there goes on with another request, as often as its moments say:
//   seed     as above
//   plan     the rest of the run is that of this plan, whatever it was before
//   repeat_with  the command that repeats the run from outside
//   moment   as above
// The guest answers by three ports of a virtio console: what the command prints, and an archive
// (archive.hpp) of the results, which ends with a file `exit` that holds the exit code.
#pragma once

namespace faultrig::live {

// Every moment has so many digits: a run must not notice that it is to stop.
inline constexpr int moment_digits = 19;

inline constexpr const char* request_name = "opt/faultrig/request";

// The ports by number, from 1.
inline constexpr int output_port = 1, errors_port = 2, results_port = 3;
// In the archive, beside the files of the run.
inline constexpr const char* exit_file = "exit";

// Where the machine stops for a snapshot: a byte to the device that tells of panics.
inline constexpr int panic_port = 0x505;
inline constexpr int panic_byte = 1;

// Set for the command: faultrig then knows that it is inside, and its value is the command that
// repeats the run from outside.
inline constexpr const char* inside_variable = "FAULTRIG_MACHINE_REPEAT";

// Where things lie in the guest, wherever they come from: a run shows no path of the outside.
inline constexpr const char* guest_programs = "/opt/faultrig/bin";
inline constexpr const char* guest_cache = "/var/cache";
inline constexpr const char* guest_path =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
inline constexpr const char* guest_modules = "/modules";

}  // namespace faultrig::live

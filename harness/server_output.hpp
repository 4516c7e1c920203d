// Tells the messages of a server from the records of a store, whose file may also end in .log.
#pragma once

#include <filesystem>

namespace faultrig {

// Decides by the file's name, or by whether most of its first lines have a log level or a time.
bool is_server_output(const std::filesystem::path& log);

}  // namespace faultrig

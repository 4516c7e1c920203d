#include <sys/prctl.h>

#include "cli/commands.hpp"
#include "experiment/targets.hpp"
#include "live/host/plain_paths.hpp"
#include "live/stepped/stepped_target.hpp"
#include "runner/output.hpp"
#ifdef FAULTRIG_HAS_LUA
#include "checkers/lua/lua_model.hpp"
#include "checkers/lua/lua_script.hpp"
#endif

int main(int argc, char** argv) {
  ::prctl(PR_SET_NAME, "faultrig");  // started by cli/launcher.cpp, we have the loader's name
  faultrig::outlive_readers();
  faultrig::live::own_path_aliases();
  faultrig::find_program_target = faultrig::live::stepped_target;
#ifdef FAULTRIG_HAS_LUA
  faultrig::bring_lua_models();
  faultrig::bring_lua_scripts();
#endif
  return faultrig::run_command_line(argc, argv);
}

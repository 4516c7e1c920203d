// Keeps the user's PGOPTIONS, MYSQL_PWD and similar variables from libpq and libmariadb.
//
// No plan records them, yet they can change what is tested. libpq has no option that turns them
// all off, and they must stay in the environment for the user's own programs. So faultrig defines
// getenv itself, which costs one test of a flag.
#pragma once

namespace faultrig::live {

// While this exists, getenv does not find those variables in this thread.
class HiddenDatabaseVariables {
 public:
  HiddenDatabaseVariables();
  ~HiddenDatabaseVariables();
  HiddenDatabaseVariables(const HiddenDatabaseVariables&) = delete;
  HiddenDatabaseVariables& operator=(const HiddenDatabaseVariables&) = delete;

 private:
  bool were_hidden_;
};

}  // namespace faultrig::live

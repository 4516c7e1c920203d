# The checkers, for this project and for others: find_package(faultrig) after an install, or
# FetchContent. docs/library.md explains both, and lists the public headers.
# The imported targets are global, because an enclosing project links them too.
find_package(Threads REQUIRED GLOBAL)
find_package(fmt REQUIRED GLOBAL)
find_package(nlohmann_json REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED)
find_library(FAULTRIG_Z z REQUIRED)  # zlib; linked as `z`, since some programs are static

# Statically linked programs need a static fmt, which Debian does not ship.
add_library(faultrig_fmt STATIC ${PROJECT_SOURCE_DIR}/cmake/fmt_archive.cpp)
target_include_directories(faultrig_fmt PUBLIC
  $<TARGET_PROPERTY:fmt::fmt,INTERFACE_INCLUDE_DIRECTORIES>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # Every function keeps its symbol, templates included, and the linker drops those that nothing calls.
  target_compile_options(faultrig_fmt PRIVATE -fkeep-inline-functions -ffunction-sections -fno-inline-functions
    -fno-inline-small-functions -fno-inline-functions-called-once -fno-early-inlining -fno-ipa-sra -fno-ipa-cp)
  target_link_options(faultrig_fmt INTERFACE LINKER:--gc-sections)
else()
  target_compile_definitions(faultrig_fmt INTERFACE FMT_HEADER_ONLY)
endif()
target_compile_features(faultrig_fmt PUBLIC cxx_std_20)
set_target_properties(faultrig_fmt PROPERTIES EXPORT_NAME fmt)

faultrig_layer(checkers checkers EXCLUDE checkers/lua DEPENDS faultrig_fmt Threads::Threads)
# Each is used by one source file (json.cpp, ratio.cpp), so users of the library do not need them.
target_link_libraries(faultrig_checkers PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json> z)
target_include_directories(faultrig_checkers SYSTEM PRIVATE ${Boost_INCLUDE_DIRS})
add_library(faultrig::checkers ALIAS faultrig_checkers)

# An enclosing project installs the library only if it asks to.
option(FAULTRIG_INSTALL "Install the library of the checkers" ${PROJECT_IS_TOP_LEVEL})
if(NOT FAULTRIG_INSTALL)
  return()
endif()
install(TARGETS faultrig_checkers faultrig_fmt EXPORT faultrig-targets
        ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/checkers
        DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/faultrig COMPONENT library
        FILES_MATCHING PATTERN "*.hpp" PATTERN lua EXCLUDE)
set(package_folder ${CMAKE_INSTALL_LIBDIR}/cmake/faultrig)
install(EXPORT faultrig-targets NAMESPACE faultrig:: FILE faultrig-targets.cmake
        DESTINATION ${package_folder} COMPONENT library)
include(CMakePackageConfigHelpers)
# Releases with the same major version are backward compatible.
write_basic_package_version_file(${PROJECT_BINARY_DIR}/faultrig-config-version.cmake
                                 COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_SOURCE_DIR}/cmake/faultrig-config.cmake
              ${PROJECT_BINARY_DIR}/faultrig-config-version.cmake
        DESTINATION ${package_folder} COMPONENT library)

# How the project is compiled: warnings, sanitizers, the compiler cache. Not used when faultrig is embedded.
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

# What ships, what `./dev` builds and tests, and what a plain `cmake -S . -B build` makes: optimized,
# with assertions and Debian's hardening flags.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CXX_FLAGS)
  set(CMAKE_BUILD_TYPE Release)
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  set(CMAKE_CXX_FLAGS_RELEASE -O2)
  add_compile_options(-fstack-protector-strong -fstack-clash-protection -Werror=format-security -U_FORTIFY_SOURCE
                      -D_FORTIFY_SOURCE=2)
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_compile_options(-fcf-protection)
  elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    add_compile_options(-mbranch-protection=standard)
  endif()
  add_link_options(LINKER:-z,relro,-z,now)
endif()
# A static program links whole batches, but not the libraries that their other functions need.
add_compile_options(-ffunction-sections -fdata-sections)
add_link_options(LINKER:--gc-sections)

find_program(FAULTRIG_CCACHE ccache)
if(FAULTRIG_CCACHE)
  # Clones share the cache: it makes paths relative, and __FILE__ starts at the root. ccache keeps precompiled
  # headers only if no source asks for the time of its compilation, and none of ours does.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
                                  CCACHE_SLOPPINESS=pch_defines,time_macros ${FAULTRIG_CCACHE})
endif()
# Keep the checkout's path out of the programs, so that all clones build the same VM image.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

add_compile_options(-Wall -Wextra -Wpedantic -Werror=switch -Wnon-virtual-dtor)
# In a unity build, -Wshadow would also warn about names from unrelated files.
if(FAULTRIG_BATCHES AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wshadow=local)
elseif(NOT FAULTRIG_BATCHES)
  add_compile_options(-Wshadow)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
  add_compile_options(-Wno-restrict)  # false alarms on std::string operator+ (GCC bug 105651)
  # False alarms on moves of variants and optionals.
  add_compile_options(-Wno-maybe-uninitialized)
endif()
if(FAULTRIG_SANITIZER)
  add_compile_options(-fsanitize=${FAULTRIG_SANITIZER} -fno-omit-frame-pointer
                      -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${FAULTRIG_SANITIZER})
  if(FAULTRIG_SANITIZER MATCHES "address" AND CMAKE_CXX_COMPILER_ID MATCHES Clang)
    add_compile_definitions(__SANITIZE_ADDRESS__=1)  # as g++ does
  endif()
  if(FAULTRIG_SANITIZER STREQUAL "thread" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # Asio has fences, which ThreadSanitizer does not see; they have led to no false alarm here.
    add_compile_options(-Wno-tsan)
  endif()
endif()
if(FAULTRIG_FUZZ)
  if(NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
    message(FATAL_ERROR "FAULTRIG_FUZZ needs clang's libFuzzer: use `cmake --preset fuzz`")
  endif()
  # Instrument the libraries too, or the fuzzer would get coverage only from its driver.
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # ./dev allows each compiler 2 GB, so it can collect garbage later, which saves a tenth of the time.
  add_compile_options(--param=ggc-min-heapsize=900000)
  # Checking format strings takes a fifth of the compile time, and `./dev lint` does it.
  find_package(fmt REQUIRED GLOBAL)
  if(fmt_VERSION VERSION_LESS 11)
    add_compile_definitions(FMT_CONSTEVAL=)
  endif()
  if(FAULTRIG_BATCHES)  # clang-tidy cannot read what g++ has precompiled
    include(cmake/optimization.cmake)
  endif()
elseif(FAULTRIG_SANITIZER AND NOT FAULTRIG_FUZZ)
  # Optimizing instrumented code is slow, so the tests and the layers that neither compute nor drive load do without.
  function(faultrig_optimize target)
    if(target MATCHES "_tests$|^faultrig_(campaign|commands|runner)$")
      target_compile_options(${target} PRIVATE -O0)
    endif()
  endfunction()
endif()

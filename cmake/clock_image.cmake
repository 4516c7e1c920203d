# The replacement vDSO through which live programs read their clocks (live/clock/image). It is linked with a custom
# command, because it is not part of any program and must have no relocations or sanitizers. x86-64 only.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  set(image_folder ${PROJECT_SOURCE_DIR}/live/clock/image)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/clock)
  set(image ${PROJECT_BINARY_DIR}/clock/image.so)
  set(image_optimization -O2)
  if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    set(image_optimization -Os)  # clang's -O2 code does not fit before ImageLayout::functions
  endif()
  # A thread that is cancelled in a wait unwinds through the image. Without unwind tables, which clang omits from
  # freestanding code, its destructors would not run.
  add_custom_command(OUTPUT ${image}
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 ${image_optimization} -Wall -Wextra -I${PROJECT_SOURCE_DIR} -fPIC
            -ffreestanding -fasynchronous-unwind-tables
            -fno-builtin -fno-jump-tables -fno-exceptions -fno-rtti -fwrapv -fvisibility=hidden -fno-stack-protector
            -mgeneral-regs-only -fcf-protection=none -MD -MF ${image}.d -MT ${image}
            -c -o ${image}.o ${image_folder}/image.cpp
    COMMAND ${CMAKE_CXX_COMPILER} -shared -nostdlib
            -Wl,-Bsymbolic,-z,defs,-z,text,-z,norelro,--hash-style=both,--build-id=none
            -Wl,-soname,linux-vdso.so.1,-T,${image_folder}/image.lds
            -Wl,--version-script,${image_folder}/x86_64.map -o ${image} ${image}.o
    DEPENDS ${image_folder}/image.cpp ${image_folder}/image.lds ${image_folder}/x86_64.map
    DEPFILE ${image}.d COMMENT "Linking the clock image" VERBATIM)

  # Embedded in the library as bytes.
  set(image_bytes ${PROJECT_BINARY_DIR}/clock/image_bytes.cpp)
  add_custom_command(OUTPUT ${image_bytes}
    COMMAND ${CMAKE_COMMAND} -D FILE=${image} -D NAME=clock_image_bytes -D OUTPUT=${image_bytes}
            -P ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
    DEPENDS ${image} ${PROJECT_SOURCE_DIR}/cmake/embed.cmake VERBATIM)
  set_source_files_properties(${image_bytes} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
  target_sources(faultrig_live PRIVATE ${image_bytes})
  target_compile_definitions(faultrig_live PRIVATE FAULTRIG_CLOCK_IMAGE)
endif()

# faultrig_layer(NAME FOLDER [EXCLUDE folder...] [ACROSS_FOLDERS] [DEPENDS target...])
# The static library faultrig_NAME of every .cpp below FOLDER, which may be a list; headers are found from the root.
# ACROSS_FOLDERS is passed to faultrig_batches (batches.cmake).
function(faultrig_layer name folders)
  cmake_parse_arguments(PARSE_ARGV 2 layer "ACROSS_FOLDERS" "" "EXCLUDE;DEPENDS")
  list(TRANSFORM folders REPLACE ".+" "${PROJECT_SOURCE_DIR}/\\0/*.cpp")
  # Relative paths, because that of the checkout is not a regular expression.
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${folders})
  foreach(excluded IN LISTS layer_EXCLUDE)
    list(FILTER sources EXCLUDE REGEX "^${excluded}(/|$)")
  endforeach()
  list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/)
  add_library(faultrig_${name} STATIC ${sources})
  if(layer_ACROSS_FOLDERS)
    faultrig_batches(faultrig_${name} ACROSS_FOLDERS)
  else()
    faultrig_batches(faultrig_${name})
  endif()
  set_target_properties(faultrig_${name} PROPERTIES LINKER_LANGUAGE CXX EXPORT_NAME ${name})
  target_include_directories(faultrig_${name} PUBLIC
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
    $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/faultrig>)
  target_link_libraries(faultrig_${name} PUBLIC ${layer_DEPENDS})
  if(COMMAND faultrig_optimize)
    faultrig_optimize(faultrig_${name})
  endif()
endfunction()

# Programs are installed here. Only `faultrig` gets a link in bin (package.cmake).
set(programs_folder ${CMAKE_INSTALL_LIBEXECDIR}/faultrig)

# faultrig_program(NAME source... [STATIC] [DEPENDS target...]): an installed executable.
# STATIC links it statically, so that it runs in an empty container or on a remote host. Sanitizer builds ignore STATIC,
# because their runtimes do not support it.
function(faultrig_program name)
  cmake_parse_arguments(PARSE_ARGV 1 program "STATIC" "" "DEPENDS")
  list(TRANSFORM program_UNPARSED_ARGUMENTS PREPEND ${PROJECT_SOURCE_DIR}/ OUTPUT_VARIABLE sources)
  add_executable(${name} ${sources})
  list(LENGTH sources count)
  if(count GREATER 1)
    faultrig_batches(${name})
  endif()
  target_link_libraries(${name} PRIVATE ${program_DEPENDS})
  if(program_STATIC AND NOT FAULTRIG_SANITIZER)
    target_link_options(${name} PRIVATE -static)
    set_target_properties(${name} PROPERTIES FAULTRIG_STATIC ON)
  endif()
  if(program_DEPENDS AND COMMAND faultrig_optimize)
    faultrig_optimize(${name})
  endif()
  install(TARGETS ${name} DESTINATION ${programs_folder})
endfunction()

# faultrig_name(NAME PROGRAM): a symbolic link to a program that chooses its role by the name it is called with.
function(faultrig_name name program)
  set(link ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${name})
  add_custom_command(OUTPUT ${link}
    COMMAND ${CMAKE_COMMAND} -E create_symlink ${program} ${link} DEPENDS ${program} VERBATIM)
  add_custom_target(${name} ALL DEPENDS ${link})
  install(FILES ${link} DESTINATION ${programs_folder})
endfunction()

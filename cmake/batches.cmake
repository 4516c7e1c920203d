# CMake's unity build, by folder. A compiler spends much of its time on headers and on templates that every file
# instantiates again, and a batch of files pays for them once. Names in unnamed namespaces must therefore differ
# within a batch. The linker drops the functions of a batch that a program does not call.
option(FAULTRIG_BATCHES "Compile several files of a folder at once" ON)
# A subfolder is compiled with the folder above it, unless it is in tests or large enough to be named here.
set(own_batches
    campaign/grade
    campaign/search
    campaign/suite
    checkers/causal
    checkers/history
    checkers/history/compact
    checkers/invariants
    checkers/linearizability
    checkers/linearizability/fast
    checkers/models
    checkers/rules
    checkers/transactions
    harness/generators
    harness/node
    harness/plan
    harness/run
    harness/sim
    live/agent
    live/clients
    live/clock
    live/compose
    live/disk
    live/docker
    live/kubernetes
    live/machine
    live/spawn
    live/ssh
    live/stepped
    live/switch
    reports/story
    targets/host
)
set(max_batch 64)  # files; a compiler then needs up to 2 GB

# faultrig_batches(TARGET [ACROSS_FOLDERS]): ACROSS_FOLDERS is for folders that each have their own namespace.
function(faultrig_batches target)
  cmake_parse_arguments(PARSE_ARGV 1 batches "ACROSS_FOLDERS" "" "")
  if(batches_ACROSS_FOLDERS)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ${FAULTRIG_BATCHES} UNITY_BUILD_BATCH_SIZE 23)
    return()
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${FAULTRIG_BATCHES} UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  set(folders "")
  foreach(source IN LISTS sources)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE folder)
    cmake_path(GET folder PARENT_PATH folder)
    while(folder MATCHES "/" AND NOT folder MATCHES "^tests/" AND NOT folder IN_LIST own_batches)
      cmake_path(GET folder PARENT_PATH folder)
    endwhile()
    string(MAKE_C_IDENTIFIER ${folder} folder)
    list(APPEND folders ${folder})
    list(APPEND files_of_${folder} ${source})
  endforeach()
  list(REMOVE_DUPLICATES folders)
  foreach(folder IN LISTS folders)
    list(LENGTH files_of_${folder} count)
    math(EXPR parts "(${count} + ${max_batch} - 1) / ${max_batch}")
    set(index 0)
    foreach(source IN LISTS files_of_${folder})
      math(EXPR part "${index} * ${parts} / ${count}")
      math(EXPR index "${index} + 1")
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${folder}_${part})
    endforeach()
  endforeach()
endfunction()

# What keeps the build short: sources are compiled in groups, and the usual headers only once.

# Groups of CMAKE_UNITY_BUILD_BATCH_SIZE sources. A few that are left join the last group.
function(holdfast_units target sources)
    if(NOT CMAKE_UNITY_BUILD)
        return()
    endif()
    set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
    set(size ${CMAKE_UNITY_BUILD_BATCH_SIZE})
    list(LENGTH sources count)
    math(EXPR last "(${count} - ${size} / 2) / ${size}")
    set(index 0)
    foreach(source ${sources})
        math(EXPR group "${index} / ${size}")
        if(group GREATER last)
            set(group ${last})
        endif()
        set_source_files_properties(${source} PROPERTIES UNITY_GROUP part${group})
        math(EXPR index "${index} + 1")
    endforeach()
endfunction()

# A precompiled header fits only one set of options, so there is one for each kind of target.
set(HOLDFAST_core_OPTIONS -fno-exceptions)
set(HOLDFAST_io_OPTIONS "")
set(HOLDFAST_cold_OPTIONS ${HOLDFAST_COLD_OPTIONS})
set(HOLDFAST_test_OPTIONS ${HOLDFAST_COLD_OPTIONS})
set(HOLDFAST_core_HEADERS <algorithm> <array> <charconv> <chrono> <deque> <expected> <functional>
    <map> <memory> <optional> <ranges> <set> <span> <string> <unordered_map> <variant> <vector>
    <fmt/format.h>)
set(HOLDFAST_io_HEADERS ${HOLDFAST_core_HEADERS} <atomic> <condition_variable> <filesystem>
    <fstream> <mutex> <shared_mutex> <thread> <boost/json.hpp>)
set(HOLDFAST_cold_HEADERS ${HOLDFAST_io_HEADERS})
set(HOLDFAST_test_HEADERS ${HOLDFAST_io_HEADERS} <gtest/gtest.h>)

# They hide a missing include. So builds with clang have none, and ./test compiles each changed file
# alone with it.
set(HOLDFAST_PRECOMPILE OFF)
if(PROJECT_IS_TOP_LEVEL AND CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(HOLDFAST_PRECOMPILE ON)
    find_package(Boost 1.81 REQUIRED COMPONENTS json)
endif()

function(holdfast_kind target kind)
    target_compile_options(${target} PRIVATE ${HOLDFAST_${kind}_OPTIONS})
    if(NOT HOLDFAST_PRECOMPILE)
        return()
    endif()
    set(headers holdfast_headers_${kind})
    set(libraries fmt::fmt)
    if(NOT kind STREQUAL "core")
        list(APPEND libraries Boost::json)
    endif()
    if(kind STREQUAL "test")
        list(APPEND libraries GTest::gtest_main)
    endif()
    if(NOT TARGET ${headers})
        file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cpp CONTENT "")
        add_library(${headers} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/empty.cpp)
        set_target_properties(${headers} PROPERTIES UNITY_BUILD OFF)
        target_compile_options(${headers} PRIVATE ${HOLDFAST_WARNINGS} ${HOLDFAST_${kind}_OPTIONS})
        target_link_libraries(${headers} PRIVATE ${libraries})
        target_precompile_headers(${headers} PRIVATE ${HOLDFAST_${kind}_HEADERS})
    endif()
    target_link_libraries(${target} PRIVATE ${libraries})
    target_compile_options(${target} PRIVATE -fpch-preprocess)  # for ccache
    target_precompile_headers(${target} REUSE_FROM ${headers})
endfunction()

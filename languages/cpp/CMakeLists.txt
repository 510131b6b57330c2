cmake_minimum_required(VERSION 4.4)
project(BoundedQueue CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
add_compile_options(-Wall -Wextra -Wpedantic -Werror)
find_package(Threads REQUIRED)
link_libraries(Threads::Threads)
enable_testing()

add_executable(model model.cpp)
add_executable(record record.cpp)
add_executable(queue_test test.cpp)
add_test(NAME queue COMMAND queue_test WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})

# The npm package omits the tests and benchmarks of the client.
if(NOT EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/tests)
  return()
endif()

# Unit tests for tla.hpp.
find_package(GTest)
if(GTest_FOUND)
  add_executable(tla_test tests/tla_test.cpp)
  target_link_libraries(tla_test GTest::gtest_main)
  add_test(NAME tla COMMAND tla_test)
endif()

# Benchmarks: ./build/benchmark
find_package(benchmark QUIET)
find_package(spdlog QUIET)
if(benchmark_FOUND AND spdlog_FOUND)
  add_executable(benchmark tests/benchmark.cpp)
  target_link_libraries(benchmark benchmark::benchmark spdlog::spdlog)
endif()

cmake_minimum_required(VERSION 3.21)
project(shop LANGUAGES CXX)

find_package(MusterClient 1 REQUIRED)
add_executable(shop shop.cpp)
target_link_libraries(shop PRIVATE Muster::client)

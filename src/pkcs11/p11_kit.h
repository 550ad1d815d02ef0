// The functions of p11-kit. The library is loaded when a key needs it, so a machine without devices
// need not have it.
#pragma once

#include <p11-kit/p11-kit.h>
#include <p11-kit/uri.h>

#include "pkcs11/errors.h"

namespace holdfast::pkcs11::p11 {

/// Must have succeeded before any call. Errors: errc::device_failed.
Status load();
void* address_of(const char* name);

template <class Signature>
struct Function {
    const char* name;

    template <class... Arguments>
    auto operator()(Arguments... arguments) const {
        return reinterpret_cast<Signature*>(address_of(name))(arguments...);
    }
};

inline constexpr Function<decltype(p11_kit_module_finalize)> module_finalize{
    "p11_kit_module_finalize"};
inline constexpr Function<decltype(p11_kit_module_get_name)> module_get_name{
    "p11_kit_module_get_name"};
inline constexpr Function<decltype(p11_kit_module_initialize)> module_initialize{
    "p11_kit_module_initialize"};
inline constexpr Function<decltype(p11_kit_module_load)> module_load{"p11_kit_module_load"};
inline constexpr Function<decltype(p11_kit_module_release)> module_release{
    "p11_kit_module_release"};
inline constexpr Function<decltype(p11_kit_modules_load_and_initialize)>
    modules_load_and_initialize{"p11_kit_modules_load_and_initialize"};
inline constexpr Function<decltype(p11_kit_space_strlen)> space_strlen{"p11_kit_space_strlen"};
inline constexpr Function<decltype(p11_kit_strerror)> strerror{"p11_kit_strerror"};
inline constexpr Function<decltype(p11_kit_uri_any_unrecognized)> uri_any_unrecognized{
    "p11_kit_uri_any_unrecognized"};
inline constexpr Function<decltype(p11_kit_uri_free)> uri_free{"p11_kit_uri_free"};
inline constexpr Function<decltype(p11_kit_uri_get_attribute)> uri_get_attribute{
    "p11_kit_uri_get_attribute"};
inline constexpr Function<decltype(p11_kit_uri_get_module_name)> uri_get_module_name{
    "p11_kit_uri_get_module_name"};
inline constexpr Function<decltype(p11_kit_uri_get_module_path)> uri_get_module_path{
    "p11_kit_uri_get_module_path"};
inline constexpr Function<decltype(p11_kit_uri_get_pin_source)> uri_get_pin_source{
    "p11_kit_uri_get_pin_source"};
inline constexpr Function<decltype(p11_kit_uri_get_pin_value)> uri_get_pin_value{
    "p11_kit_uri_get_pin_value"};
inline constexpr Function<decltype(p11_kit_uri_get_slot_id)> uri_get_slot_id{
    "p11_kit_uri_get_slot_id"};
inline constexpr Function<decltype(p11_kit_uri_match_module_info)> uri_match_module_info{
    "p11_kit_uri_match_module_info"};
inline constexpr Function<decltype(p11_kit_uri_match_slot_info)> uri_match_slot_info{
    "p11_kit_uri_match_slot_info"};
inline constexpr Function<decltype(p11_kit_uri_match_token_info)> uri_match_token_info{
    "p11_kit_uri_match_token_info"};
inline constexpr Function<decltype(p11_kit_uri_message)> uri_message{"p11_kit_uri_message"};
inline constexpr Function<decltype(p11_kit_uri_new)> uri_new{"p11_kit_uri_new"};
inline constexpr Function<decltype(p11_kit_uri_parse)> uri_parse{"p11_kit_uri_parse"};

}  // namespace holdfast::pkcs11::p11

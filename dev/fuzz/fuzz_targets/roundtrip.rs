//! Fuzzes the round trip: printing and reparsing a module yields the same tree.
#![no_main]

libfuzzer_sys::fuzz_target!(|text: &str| {
    fuzz::comes_back(&fuzz::module(text));
});

//! Fuzzes the parser: it never panics, and all spans lie within the input.
#![no_main]

libfuzzer_sys::fuzz_target!(|text: &str| fuzz::parses(&fuzz::module(text)));

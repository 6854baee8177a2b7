//! The tests of the front end. They are one program, which is linked once and keeps all cores busy.

mod error_pages;
mod front_end;
mod round_trip;

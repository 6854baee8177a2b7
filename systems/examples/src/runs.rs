//! Clients, and the runs that test and measure the systems.

#[cfg(feature = "full")]
pub mod age;
#[cfg(feature = "full")]
pub mod applications;
#[cfg(feature = "full")]
pub mod bench;
pub mod client;
pub mod constructs;
#[cfg(feature = "full")]
pub mod designs;
#[cfg(feature = "full")]
pub mod disel;
#[cfg(feature = "full")]
mod etcd;
pub mod faults;
mod history;
pub mod lag;
#[cfg(feature = "full")]
mod plot;
#[cfg(feature = "full")]
pub mod reconfiguration;
pub mod upgrade;
pub mod validation;

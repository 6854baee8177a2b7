//! Clocks, memory and Ctrl-C on Windows.

pub(crate) mod files;

use std::io;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use winsafe::guard::CloseHandleGuard;
use winsafe::{FILETIME, GlobalMemoryStatusEx, HPROCESS, HPROCESSLIST, HTHREAD, co};

pub(crate) use crate::watchdog::set_memory_limit;

/// The handlers of Ctrl-C. `ctrlc` takes only one, which calls them all.
static HANDLERS: Mutex<Vec<Box<dyn Fn() + Send>>> = Mutex::new(Vec::new());

pub(crate) fn process_time() -> Option<Duration> {
    HPROCESS::GetCurrentProcess().GetProcessTimes().map(processor_time).ok()
}

pub(crate) fn thread_time() -> Option<Duration> {
    HTHREAD::GetCurrentThread().GetThreadTimes().map(processor_time).ok()
}

pub(crate) fn time_of_process(id: u32) -> Option<Duration> {
    open(id)?.GetProcessTimes().map(processor_time).ok()
}

fn processor_time((_creation, _exit, kernel, user): (FILETIME, FILETIME, FILETIME, FILETIME)) -> Duration {
    Duration::from_nanos(100 * (u64::from(kernel) + u64::from(user)))
}

fn open(id: u32) -> Option<CloseHandleGuard<HPROCESS>> {
    HPROCESS::OpenProcess(co::PROCESS::QUERY_LIMITED_INFORMATION, false, id).ok()
}

pub(crate) fn resident_kb() -> Option<u64> {
    Some(HPROCESS::GetCurrentProcess().GetProcessMemoryInfo().ok()?.WorkingSetSize as u64 >> 10)
}

pub(crate) fn peak_kb() -> Option<u64> {
    peak_of_process_kb(std::process::id())
}

pub(crate) fn peak_of_children_kb() -> Option<u64> {
    let mut snapshot = HPROCESSLIST::CreateToolhelp32Snapshot(co::TH32CS::SNAPPROCESS, None).ok()?;
    let processes = snapshot.iter_processes().map_while(Result::ok);
    let children = processes.filter(|process| process.th32ParentProcessID == std::process::id());
    children.filter_map(|child| peak_of_process_kb(child.th32ProcessID)).max()
}

fn peak_of_process_kb(id: u32) -> Option<u64> {
    Some(open(id)?.GetProcessMemoryInfo().ok()?.PeakWorkingSetSize as u64 >> 10)
}

pub(crate) fn total_bytes() -> Option<u64> {
    Some(GlobalMemoryStatusEx().ok()?.ullTotalPhys)
}

/// The limits of Windows count only committed memory.
pub(crate) fn reservation_limit_bytes() -> Option<usize> {
    None
}

pub(crate) fn on_interrupt(handle: Box<dyn Fn() + Send>) -> io::Result<()> {
    let lock = || HANDLERS.lock().unwrap_or_else(PoisonError::into_inner);

    let mut handlers = lock();
    if handlers.is_empty() {
        ctrlc::set_handler(move || lock().iter().for_each(|handle| handle())).map_err(io::Error::other)?;
    }
    handlers.push(handle);
    Ok(())
}

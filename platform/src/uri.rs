//! Converts between paths and `file:` URIs. It works on text, so the forms of Windows are tested on every system.

use std::path::{Path, PathBuf};

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// The characters that are percent-encoded.
const RESERVED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'/');

/// The URI reference of a path, which is relative if the path is.
pub fn from_path(path: &Path) -> String {
    let path = path.to_string_lossy();
    if cfg!(windows) { from_windows_path(&path) } else { from_unix_path(&path) }
}

/// The path of a URI, if it names a file that this system can reach.
pub fn to_path(uri: &str) -> Option<PathBuf> {
    if cfg!(windows) { to_windows_path(uri) } else { to_unix_path(uri) }.map(PathBuf::from)
}

fn from_unix_path(path: &str) -> String {
    let scheme = if path.starts_with('/') { "file://" } else { "" };
    format!("{scheme}{}", utf8_percent_encode(path, RESERVED))
}

fn from_windows_path(path: &str) -> String {
    // A canonical path has one of these prefixes.
    let path = path.replace(r"\\?\UNC\", r"\\").replace(r"\\?\", "").replace('\\', "/");

    match split_drive(&path) {
        Some((drive, rest)) => format!("file:///{drive}:{}", utf8_percent_encode(rest, RESERVED)),
        None if path.starts_with("//") => format!("file:{}", utf8_percent_encode(&path, RESERVED)),
        None => from_unix_path(&path),
    }
}

fn to_unix_path(uri: &str) -> Option<String> {
    let (host, path) = split_host(uri)?;
    host.is_empty().then(|| format!("/{path}"))
}

fn to_windows_path(uri: &str) -> Option<String> {
    let (host, path) = split_host(uri)?;
    let path = path.replace('/', r"\");

    Some(match split_drive(&path) {
        // Editors differ in the case of the drive.
        Some((drive, rest)) => format!("{}:{rest}", drive.to_ascii_uppercase()),
        None if host.is_empty() => format!(r"\{path}"),
        None => format!(r"\\{host}\{path}"),
    })
}

/// The decoded host, which is empty for this machine, and the decoded path after its first slash.
fn split_host(uri: &str) -> Option<(String, String)> {
    let decode = |text| percent_decode_str(text).decode_utf8_lossy().into_owned();
    let (host, path) = uri.strip_prefix("file://")?.split_once('/')?;
    Some((decode(if host == "localhost" { "" } else { host }), decode(path)))
}

fn split_drive(path: &str) -> Option<(&str, &str)> {
    path.split_once(':').filter(|(drive, _)| matches!(drive.as_bytes(), [b'A'..=b'Z' | b'a'..=b'z']))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unix_paths_round_trip() {
        for (path, uri) in
            [("/x/100%.pax", "file:///x/100%25.pax"), (r"/c:/é #\", "file:///c%3A/%C3%A9%20%23%5C")]
        {
            assert_eq!(from_unix_path(path), uri);
            assert_eq!(to_unix_path(uri).unwrap(), path);
        }
    }

    #[test]
    fn windows_paths_round_trip() {
        for (path, uri) in [
            (r"C:\a b\M.tla", "file:///C:/a%20b/M.tla"),
            (r"\\wsl$\share\M.tla", "file://wsl%24/share/M.tla"),
            (r"\M.tla", "file:///M.tla"),
        ] {
            assert_eq!(from_windows_path(path), uri);
            assert_eq!(to_windows_path(uri).unwrap(), path);
        }
    }

    #[test]
    fn other_spellings_are_understood() {
        assert_eq!(to_unix_path("file://localhost/M.tla").unwrap(), "/M.tla");
        assert_eq!(to_windows_path("file:///c%3A/M.tla").unwrap(), r"C:\M.tla");
        assert_eq!(from_windows_path(r"\\?\C:\M.tla"), "file:///C:/M.tla");
        assert_eq!(from_windows_path(r"\\?\UNC\host\share\M.tla"), "file://host/share/M.tla");
    }

    #[test]
    fn a_relative_path_stays_relative() {
        assert_eq!(from_unix_path("specs/a b.pax"), "specs/a%20b.pax");
        assert_eq!(from_windows_path(r"specs\a b.pax"), "specs/a%20b.pax");
    }

    #[test]
    fn other_uris_have_no_path() {
        assert_eq!(to_path("untitled:Untitled-1"), None);
        assert_eq!(to_unix_path("file://host/M.tla"), None);
    }
}

//! A cache shared between users and machines, in S3-compatible storage or in a folder: one object per entry,
//! with the same layout as the local cache.
//!
//! Invariants: any failure here costs only cache hits, a warning, and at most the time that [`Timeouts`]
//! allows; after a few failures no more requests are made. Fetched data is untrusted: it is accepted only if
//! its checksum, key and solver all match, and it remains subject to the spot checks in `cache::spot_check`.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{fmt, fs};

use anyhow::{Context, Result, bail};
use cache::entry::Entry;
use cache::folder::{MAX_BYTES, VERSION};
use cache::{SharedCache, SharedMode};
use futures_util::stream::{self, StreamExt};
use object_store::aws::AmazonS3Builder;
use object_store::local::LocalFileSystem;
use object_store::path::Path as Location;
use object_store::prefix::PrefixStore;
use object_store::{ObjectStore, ObjectStoreExt, RetryConfig};
use solver::canonical::Key;
use tokio::runtime::{Builder, Runtime};
use tokio::time::{Instant, timeout, timeout_at};

/// The maximum number of concurrent requests.
const MAX_CONCURRENT: usize = 32;
/// The number of failures after which no more requests are made.
const MAX_FAILURES: usize = 3;

/// The timeouts for a shared cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timeouts {
    /// For one request.
    pub per_request: Duration,
    /// For all requests of a run together.
    pub total: Duration,
}

impl Timeouts {
    /// The default timeouts.
    pub const DEFAULT: Self = Self { per_request: Duration::from_secs(2), total: Duration::from_secs(10) };
}

/// A shared cache.
pub struct Shared {
    /// Its location, as the user wrote it.
    url: String,
    mode: SharedMode,
    store: Option<Arc<dyn ObjectStore>>,
    /// `None` only during drop.
    runtime: Option<Runtime>,
    timeouts: Timeouts,
    state: Mutex<ConnectionState>,
}

/// The failures and waiting time so far.
#[derive(Debug, Default)]
struct ConnectionState {
    n_failures: usize,
    first_failure: Option<String>,
    waited: Duration,
    is_disabled: bool,
}

/// The parsed location of a shared cache.
#[derive(Clone, Debug, PartialEq, Eq)]
enum SharedLocation {
    Folder(PathBuf),
    Bucket { name: String, prefix: String },
}

impl SharedCache for Shared {
    fn may_write(&self) -> bool {
        self.mode == SharedMode::Rw
    }

    fn fetch(&self, keys: &BTreeSet<Key>) -> BTreeMap<Key, Result<Entry, String>> {
        let mut found = BTreeMap::new();
        let Some(store) = &self.store else { return found };
        let one = |key: Key| async move {
            let text = fetch_object(store, &location(key)).await?;
            let entry = text.map(|text| text.and_then(|text| Entry::from_bytes(&text, key)));
            Ok(entry.map(|entry| (key, entry)))
        };
        self.run_requests(keys.iter().copied().map(one), |answer| {
            let named = |(key, entry): (Key, Result<Entry, String>)| {
                (key, entry.map_err(|problem| format!("{}/{}: {problem}", self.url, location(key))))
            };
            found.extend(answer.map(named));
        });
        found
    }

    fn upload(&self, entries: &[Entry]) -> usize {
        let mut n_uploaded = 0;
        let Some(store) = &self.store else { return n_uploaded };
        let one = |entry: &Entry| {
            let (location, text) = (location(entry.key), entry.to_bytes());
            async move {
                let text = text.map_err(|error| error.to_string())?;
                let put = store.put(&location, text.into()).await;
                put.map(|_| ()).map_err(|error| error.to_string())
            }
        };
        self.run_requests(entries.iter().map(one), |()| n_uploaded += 1);
        n_uploaded
    }

    fn disable(&self) {
        self.state().is_disabled = true;
    }

    fn failure_summary(&self) -> Option<String> {
        let ConnectionState { n_failures, first_failure, is_disabled: is_left, .. } = &*self.state();
        let first = first_failure.as_ref()?;
        let left = if *is_left { " and is disabled for this run" } else { "" };
        Some(format!("the shared cache `{}` failed ({n_failures}){left}: {first}", self.url))
    }
}

impl Shared {
    /// Opens the shared cache at `url`. An invalid location is an error; an unreachable one is not.
    pub fn open(url: &str, mode: SharedMode) -> Result<Self> {
        let parsed_location = parse_location(url)?;
        let mut shared = Self::new(url, mode, None, Timeouts::DEFAULT)?;
        shared.store = match parsed_location {
            SharedLocation::Bucket { name, prefix } => {
                let bucket =
                    connect_bucket(&name).with_context(|| format!("cannot use `{url}` as a shared cache"))?;
                Some(Arc::new(PrefixStore::new(bucket, prefix)))
            }
            SharedLocation::Folder(path) => match shared.open_folder(path) {
                Some(folder) => Some(Arc::new(folder)),
                None => None,
            },
        };
        Ok(shared)
    }

    /// Creates a shared cache on any object store.
    pub fn new(
        url: &str,
        mode: SharedMode,
        store: Option<Arc<dyn ObjectStore>>,
        patience: Timeouts,
    ) -> Result<Self> {
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime = Some(runtime.context("cannot start the client for the shared cache")?);
        Ok(Self { url: url.to_owned(), mode, store, runtime, timeouts: patience, state: Mutex::default() })
    }

    fn state(&self) -> MutexGuard<'_, ConnectionState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs requests concurrently and passes each result to `on_done`, until all are done or the time or
    /// failure limit is reached.
    fn run_requests<T, R: Future<Output = Result<T, String>>>(
        &self,
        requests: impl Iterator<Item = R>,
        mut on_done: impl FnMut(T),
    ) {
        let Some(runtime) = &self.runtime else { return };
        let rest = self.timeouts.total.saturating_sub(self.state().waited);
        let limited = requests.map(|request| timeout(self.timeouts.per_request, request));
        runtime.block_on(async {
            let start = Instant::now();
            let mut answers = stream::iter(limited).buffer_unordered(MAX_CONCURRENT);
            while !self.state().is_disabled {
                match timeout_at(start + rest, answers.next()).await {
                    Ok(None) => break,
                    Ok(Some(Ok(Ok(answer)))) => on_done(answer),
                    Ok(Some(Ok(Err(problem)))) => self.record_failure(problem, MAX_FAILURES),
                    Ok(Some(Err(_))) => {
                        self.record_failure(timeout_message(self.timeouts.per_request), MAX_FAILURES);
                    }
                    Err(_) => self.record_failure(timeout_message(self.timeouts.total), 0),
                }
            }
            self.state().waited += start.elapsed();
        });
    }

    /// Records a failure, and stops using the cache once there are `max` of them.
    fn record_failure(&self, problem: String, max: usize) {
        let mut state = self.state();
        state.n_failures += 1;
        state.first_failure.get_or_insert(problem);
        state.is_disabled |= state.n_failures >= max;
    }

    /// Opens a folder, which must exist unless the cache is writable. This has a timeout too, because the
    /// folder may be on a network file system.
    fn open_folder(&self, path: PathBuf) -> Option<LocalFileSystem> {
        let runtime = self.runtime.as_ref()?;
        let may_write = self.may_write();
        let open = move || {
            if may_write {
                fs::create_dir_all(&path).map_err(|error| error.to_string())?;
            }
            LocalFileSystem::new_with_prefix(&path).map_err(|error| error.to_string())
        };
        let opened = runtime.block_on(async {
            let opening = tokio::task::spawn_blocking(open);
            timeout(self.timeouts.per_request, opening).await
        });
        let problem = match opened {
            Ok(Ok(Ok(folder))) => return Some(folder),
            Ok(Ok(Err(problem))) => problem,
            Ok(Err(error)) => error.to_string(),
            Err(_) => timeout_message(self.timeouts.per_request),
        };
        self.record_failure(problem, 0);
        None
    }
}

impl fmt::Debug for Shared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { url, mode, state, .. } = self;
        f.debug_struct("Shared")
            .field("url", url)
            .field("mode", mode)
            .field("state", state)
            .finish_non_exhaustive()
    }
}

impl Drop for Shared {
    /// Does not wait for pending requests: one that hangs ends with the process.
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

fn timeout_message(time: Duration) -> String {
    format!("no response within {} s", time.as_secs_f64())
}

/// Fetches an object. Returns `None` if it does not exist, and an inner error if it is too large to be an
/// entry.
async fn fetch_object(
    store: &Arc<dyn ObjectStore>,
    location: &Location,
) -> Result<Option<Result<Vec<u8>, String>>, String> {
    let found = match store.get(location).await {
        Ok(found) => found,
        Err(object_store::Error::NotFound { .. }) => return Ok(None),
        Err(error) => return Err(error.to_string()),
    };
    if found.meta.size > MAX_BYTES {
        return Ok(Some(Err("it is too large".to_owned())));
    }
    let bytes = found.bytes().await.map_err(|error| error.to_string())?;
    Ok(Some(Ok(bytes.to_vec())))
}

/// The path of an entry. It is the same as in a local cache, so a shared folder can be maintained with the
/// same commands.
fn location(key: Key) -> Location {
    let name = key.to_string();
    Location::from_iter([VERSION, "a", &name[..2], &name[2..]])
}

/// Parses the location of a shared cache.
fn parse_location(url: &str) -> Result<SharedLocation> {
    if let Some(rest) = url.strip_prefix("s3://") {
        let (name, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        if !name.is_empty() {
            return Ok(SharedLocation::Bucket {
                name: name.to_owned(),
                prefix: prefix.trim_matches('/').to_owned(),
            });
        }
    }
    let path = platform::uri::to_path(url).unwrap_or_else(|| url.into());
    if path.is_absolute() && !url.contains('%') {
        return Ok(SharedLocation::Folder(path));
    }
    bail!(
        "`{url}` is not a valid location for a shared cache: use `s3://BUCKET/PREFIX`, `file:///FOLDER`, or \
         an absolute path"
    )
}

/// Connects to a bucket, with the credentials, region and endpoint from the standard AWS environment
/// variables.
fn connect_bucket(name: &str) -> Result<impl ObjectStore> {
    // An error only means that a provider is already installed.
    #[expect(
        deprecated,
        reason = "`ring` lacks post-quantum key exchange, but builds much faster than `aws-lc`"
    )]
    let _ = rustls::crypto::ring::default_provider().install_default();
    let is_plain = |name: &str| std::env::var(name).is_ok_and(|endpoint| endpoint.starts_with("http://"));
    let retry = RetryConfig {
        max_retries: 1,
        retry_timeout: Timeouts::DEFAULT.per_request,
        ..RetryConfig::default()
    };
    let mut builder = AmazonS3Builder::from_env().with_bucket_name(name).with_retry(retry);
    if ["AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"].into_iter().any(is_plain) {
        builder = builder.with_allow_http(true);
    }
    Ok(builder.build()?)
}

#[cfg(test)]
mod tests {
    use object_store::memory::InMemory;
    use object_store::throttle::{ThrottleConfig, ThrottledStore};
    use vcgen::vc::Vc;

    use super::*;
    use cache::entry::{Answer, SolverIdentity};

    fn entry(seed: u32) -> Entry {
        Entry {
            key: Key::of(&Vc::default(), seed),
            by: SolverIdentity::current(),
            is_shared: false,
            answer: Answer::Proved { core: vec![1] },
            stages: Vec::new(),
            had_hint: false,
            rlimit: 1,
            time_us: 1,
        }
    }

    fn keys(n: u32) -> BTreeSet<Key> {
        (0..n).map(|seed| entry(seed).key).collect()
    }

    fn shared(store: Arc<dyn ObjectStore>, patience_ms: (u64, u64)) -> Shared {
        let patience = Timeouts {
            per_request: Duration::from_millis(patience_ms.0),
            total: Duration::from_millis(patience_ms.1),
        };
        Shared::new("memory", SharedMode::Rw, Some(store), patience).unwrap()
    }

    fn slow(wait_ms: u64) -> Arc<dyn ObjectStore> {
        let wait_get_per_call = Duration::from_millis(wait_ms);
        let config = ThrottleConfig { wait_get_per_call, ..ThrottleConfig::default() };
        Arc::new(ThrottledStore::new(InMemory::new(), config))
    }

    #[test]
    fn locations_are_parsed() {
        let folder = |path: &str| Some(SharedLocation::Folder(PathBuf::from(path)));
        let bucket = |name: &str, prefix: &str| {
            Some(SharedLocation::Bucket { name: name.to_owned(), prefix: prefix.to_owned() })
        };
        for (url, expected) in [
            ("/a/b", folder("/a/b")),
            ("file:///a/b", folder("/a/b")),
            ("s3://bucket", bucket("bucket", "")),
            ("s3://bucket/", bucket("bucket", "")),
            ("s3://bucket/a/b/", bucket("bucket", "a/b")),
            ("", None),
            ("a/b", None),
            ("file://a/b", None),
            ("file:///a%20b", None),
            ("s3://", None),
            ("s3:///a", None),
            ("http://somewhere/a", None),
        ] {
            assert_eq!(parse_location(url).ok(), expected, "{url}");
        }
    }

    #[test]
    fn uploaded_entries_can_be_fetched() {
        let shared = shared(Arc::new(InMemory::new()), (10_000, 10_000));
        let entries: Vec<Entry> = (0..100).map(entry).collect();
        assert_eq!(shared.upload(&entries), 100);
        let found = shared.fetch(&keys(150));
        let all: Vec<Entry> = found.into_values().collect::<Result<_, _>>().unwrap();
        assert_eq!(all.len(), 100);
        assert!(entries.iter().all(|entry| all.contains(entry)));
        assert_eq!(shared.failure_summary(), None);
    }

    #[test]
    fn an_invalid_entry_has_a_reason() {
        let store: Arc<dyn ObjectStore> = Arc::new(InMemory::new());
        let shared = shared(Arc::clone(&store), (10_000, 10_000));
        let texts = [b"nothing".to_vec(), entry(5).to_bytes().unwrap(), vec![b'a'; (16 << 20) + 1]];
        for (seed, text) in (0..).zip(texts) {
            let location = location(entry(seed).key);
            let put = store.put(&location, text.into());
            shared.runtime.as_ref().unwrap().block_on(put).unwrap();
        }
        let problems = ["it is truncated", "it belongs to a different query", "it is too large"];
        let found = shared.fetch(&keys(3));
        for (seed, problem) in (0..).zip(problems) {
            let key = entry(seed).key;
            assert_eq!(found[&key], Err(format!("memory/{}: {problem}", location(key))));
        }
        assert_eq!(shared.failure_summary(), None);
    }

    #[test]
    fn an_unresponsive_cache_is_disabled() {
        let shared = shared(slow(60_000), (50, 60_000));
        assert!(shared.fetch(&keys(1000)).is_empty());
        assert!(shared.fetch(&keys(1000)).is_empty());
        let trouble = shared.failure_summary().unwrap();
        assert_eq!(
            trouble,
            "the shared cache `memory` failed (3) and is disabled for this run: no response within 0.05 s"
        );
    }

    #[test]
    fn a_slow_cache_is_eventually_disabled() {
        let shared = shared(slow(100), (60_000, 500));
        shared.fetch(&keys(10_000));
        let trouble = shared.failure_summary().unwrap();
        assert_eq!(
            trouble,
            "the shared cache `memory` failed (1) and is disabled for this run: no response within 0.5 s"
        );
    }

    #[test]
    fn a_missing_folder_is_a_failure() {
        let root = tempfile::tempdir().unwrap();
        let path = root.path().join("shared");
        let url = path.display().to_string();
        let reader = Shared::open(&url, SharedMode::Read).unwrap();
        assert!(reader.fetch(&keys(3)).is_empty());
        assert!(
            reader.failure_summary().is_some_and(|it| it.contains("is disabled")),
            "{:?}",
            reader.failure_summary()
        );
        let writer = Shared::open(&url, SharedMode::Rw).unwrap();
        assert_eq!((writer.upload(&[entry(0)]), writer.failure_summary()), (1, None));
        let reader = Shared::open(&format!("file://{url}"), SharedMode::Read).unwrap();
        assert_eq!(reader.fetch(&keys(3)).len(), 1);
        let folder = cache::folder::CacheFolder::new(&path);
        assert_eq!(folder.load_entry(entry(0).key), Ok(Some(entry(0))), "it is a folder like others");
    }
}

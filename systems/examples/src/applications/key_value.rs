//! The three key-value stores of figures 4.8 to 4.10, each of which keeps a value and its size for each key.

use anyhow::{Context, Result};

use super::Objects;
use crate::runs::client::StoreClient;
use crate::store::Method;

/// The key of the lock in its object.
const LOCK: &str = "owner";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Design {
    /// One object holds the value and the size together.
    Primitive,
    /// Values are appended to one object, and another has the size and the position for each key.
    LockFree,
    /// One object holds the values and one the sizes, and a third is a lock for both.
    Lock,
}

impl Design {
    /// From the fastest to the slowest, according to the dissertation.
    pub const ALL: [Self; 3] = [Self::Primitive, Self::LockFree, Self::Lock];

    pub fn name(self) -> &'static str {
        match self {
            Self::Primitive => "KVPrimitive",
            Self::LockFree => "KVLockFree",
            Self::Lock => "KVLock",
        }
    }
}

/// A client of a store. Each of its calls of an object takes effect exactly once. Clients of different
/// designs may share objects, but not keys.
pub struct KeyValueClient {
    design: Design,
    /// Its name as the lock's owner.
    name: String,
    lock: StoreClient,
    data: StoreClient,
    meta: StoreClient,
}

impl KeyValueClient {
    pub fn new(design: Design, objects: &Objects) -> Self {
        let [lock, data, meta] = [0, 1, 2].map(|index| StoreClient::new(&objects.0[index].description));
        Self { design, name: fastrand::u64(..).to_string(), lock, data, meta }
    }

    /// The number of its calls so far.
    pub fn n_calls(&self) -> u64 {
        self.lock.n_operations + self.data.n_operations + self.meta.n_operations
    }

    pub async fn set(&mut self, key: &str, value: &str) -> Result<()> {
        let size = value.len();
        match self.design {
            Design::Primitive => {
                self.data.access(key, Some(&format!("{size} {value}"))).await?;
            }
            Design::LockFree => {
                let position = self.data.invoke(Method::Append, "values", Some(value)).await?;
                let position = position.context("an appended value has no position")?;
                self.meta.access(key, Some(&format!("{size} {position}"))).await?;
            }
            Design::Lock => {
                self.acquire().await?;
                self.meta.access(key, Some(&size.to_string())).await?;
                self.data.access(key, Some(value)).await?;
                self.release().await?;
            }
        }
        Ok(())
    }

    pub async fn lookup(&mut self, key: &str) -> Result<Option<String>> {
        match self.design {
            Design::Primitive => Ok(self.data.access(key, None).await?.as_deref().map(after_size)),
            Design::LockFree => match self.meta.access(key, None).await? {
                Some(entry) => self.data.access(&after_size(&entry), None).await,
                None => Ok(None),
            },
            Design::Lock => {
                self.acquire().await?;
                let value = self.data.access(key, None).await?;
                self.release().await?;
                Ok(value)
            }
        }
    }

    /// The size of a key's value.
    pub async fn get_meta(&mut self, key: &str) -> Result<Option<usize>> {
        let entry = match self.design {
            Design::Primitive => self.data.access(key, None).await?,
            Design::LockFree => self.meta.access(key, None).await?,
            Design::Lock => {
                self.acquire().await?;
                let size = self.meta.access(key, None).await?;
                self.release().await?;
                size
            }
        };
        entry.map(|entry| Ok(split(&entry).0.parse()?)).transpose()
    }

    async fn acquire(&mut self) -> Result<()> {
        while self.lock.invoke(Method::Acquire, LOCK, Some(&self.name)).await?.as_ref() != Some(&self.name) {}
        Ok(())
    }

    async fn release(&mut self) -> Result<()> {
        self.lock.invoke(Method::Release, LOCK, Some(&self.name)).await.map(|_| ())
    }
}

/// The size in an entry, and what follows it.
fn split(entry: &str) -> (&str, &str) {
    entry.split_once(' ').unwrap_or((entry, ""))
}

fn after_size(entry: &str) -> String {
    split(entry).1.to_owned()
}

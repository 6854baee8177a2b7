//! Shards: distributes a proof over machines by hashing the names of its obligations.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The `index`-th of `count` shards, counted from one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Shard {
    index: u32,
    count: u32,
}

impl Shard {
    /// The single shard of an unsharded run.
    pub const WHOLE: Self = Self { index: 1, count: 1 };

    /// The number of this shard, counted from one.
    pub fn index(self) -> u32 {
        self.index
    }

    /// The total number of shards.
    pub fn count(self) -> u32 {
        self.count
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (index, count) = text.split_once('/').ok_or("expected K/N, such as 2/4")?;
        let number = |text: &str| text.parse::<u32>().map_err(|_| format!("`{text}` is not a number"));
        let (index, count) = (number(index)?, number(count)?);
        if (1..=count).contains(&index) {
            Ok(Self { index, count })
        } else {
            Err(format!("there is no shard {index} of {count}: shards are numbered from 1"))
        }
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.index, self.count)
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> Self {
        shard.to_string()
    }
}

impl TryFrom<String> for Shard {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

/// A subset of the shards of a proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shards {
    /// The total number of shards.
    pub count: u32,
    /// The shards in the subset, counted from one.
    pub indices: BTreeSet<u32>,
}

impl Shards {
    /// The subset with one shard; `None` if the run is not sharded.
    pub fn one(shard: Shard) -> Option<Self> {
        (shard.count > 1).then(|| Self { count: shard.count, indices: BTreeSet::from([shard.index]) })
    }

    /// Whether they have the obligations that are assigned by this name.
    pub fn has(&self, name: &str) -> bool {
        self.indices.contains(&shard_of(name, self.count))
    }
}

/// The shard for a name, counted from one. The mapping must stay the same across versions.
fn shard_of(name: &str, count: u32) -> u32 {
    let hash = blake3::hash(name.as_bytes());
    let [a, b, c, d, ..] = *hash.as_bytes();
    u32::from_le_bytes([a, b, c, d]) % count + 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shard_is_read_and_written() {
        assert_eq!("2/4".parse::<Shard>().map(|shard| shard.to_string()), Ok("2/4".to_owned()));
        for wrong in ["", "2", "0/4", "5/4", "1/0", "a/2", "-1/2"] {
            assert!(wrong.parse::<Shard>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn names_stay_in_their_shards() {
        // Runs of other versions may be merged with those of this one, so a change here is a format change.
        let shards: Vec<u32> = ["a", "b", "c", "d", "e", "f"].map(|name| shard_of(name, 4)).to_vec();
        assert_eq!(shards, SHARDS);
        let count = |index: u32| (0..1000).filter(|n| shard_of(&n.to_string(), 4) == index).count();
        assert!((1..=4).all(|index| count(index) > 200));
    }

    const SHARDS: [u32; 6] = [4, 1, 3, 2, 4, 3];
}

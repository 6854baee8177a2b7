//! The replicated state of a store, and the effect of an operation on it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// A call of a method. A client numbers its operations and has one at a time, so an operation that it
/// repeats takes effect once.
#[derive(Clone, Serialize, Deserialize)]
pub struct Operation {
    pub client: u64,
    pub number: u64,
    pub key: String,
    pub value: Option<String>,
    /// The entries of release 0.1.0 lack this field.
    #[serde(default)]
    pub method: Method,
}

/// What an operation does with its value. One without a value reads its key.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub enum Method {
    /// Writes the value.
    #[default]
    Access,
    /// Writes the value under a new key, which begins with the given one, and returns that key.
    Append,
    /// Writes the value if the key has none, and returns the value that the key then has.
    Acquire,
    /// Removes the key if it has this value.
    Release,
}

#[derive(Default)]
pub struct Table {
    values: BTreeMap<String, String>,
    n_appended: u64,
    /// The number and the result of each client's last operation.
    sessions: BTreeMap<u64, (u64, Option<String>)>,
}

impl Table {
    /// Executes an operation unless it is a repetition, and returns the result of its client's last one.
    pub fn execute_once(&mut self, operation: Operation) -> Option<String> {
        let (client, number) = (operation.client, operation.number);
        if let Some((_, result)) = self.sessions.get(&client).filter(|(last, _)| number <= *last) {
            return result.clone();
        }

        let result = self.execute(operation);
        self.sessions.insert(client, (number, result.clone()));
        result
    }

    fn execute(&mut self, Operation { key, value, method, .. }: Operation) -> Option<String> {
        let Some(value) = value else { return self.values.get(&key).cloned() };
        match method {
            Method::Access => {
                self.values.insert(key, value);
                None
            }
            Method::Append => {
                self.n_appended += 1;
                let key = format!("{key}/{}", self.n_appended);
                self.values.insert(key.clone(), value);
                Some(key)
            }
            Method::Acquire => Some(self.values.entry(key).or_insert(value).clone()),
            Method::Release => {
                if self.values.get(&key) == Some(&value) {
                    self.values.remove(&key);
                }
                None
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(table: &mut Table, client: u64, number: u64, method: Method) -> Option<String> {
        let (key, value) = ("key".to_owned(), Some(client.to_string()));
        table.execute_once(Operation { client, number, key, value, method })
    }

    #[test]
    fn a_repeated_operation_has_its_first_result_and_no_effect() {
        let table = &mut Table::default();
        assert_eq!(call(table, 1, 1, Method::Append).unwrap(), "key/1");
        assert_eq!(call(table, 1, 1, Method::Append).unwrap(), "key/1");
        assert_eq!(call(table, 2, 1, Method::Append).unwrap(), "key/2");

        for client in [1, 2, 1] {
            call(table, client, 2, Method::Access);
        }
        assert_eq!(table.values["key"], "2");
    }

    #[test]
    fn only_the_holder_releases_a_key() {
        let table = &mut Table::default();
        assert_eq!(call(table, 1, 1, Method::Acquire).unwrap(), "1");
        call(table, 2, 1, Method::Release);
        assert_eq!(call(table, 2, 2, Method::Acquire).unwrap(), "1");
        call(table, 1, 2, Method::Release);
        assert_eq!(call(table, 2, 3, Method::Acquire).unwrap(), "2");
    }
}

//! The schema of a type: all that decides what its encoded bytes mean.
//!
//! The encoding gives fields and variants by position, so the schema has their names in order. It leaves out
//! the names of types. It is found by running the type's `Deserialize` on a probe, once for each variant.

use std::any::type_name;
use std::collections::BTreeSet;

use serde::de::value::{Error, U32Deserializer};
use serde::de::{self, DeserializeOwned, DeserializeSeed, Visitor};

/// One line for each part of a type, such as `updates[].SetRole: enum {Candidate, Leader}`.
///
/// The schema is complete for extracted types. After a field that is recursive or that rejects some values,
/// and is not in a sequence, the other fields are listed only by name.
pub(crate) fn of<T: DeserializeOwned>() -> Vec<String> {
    let mut search = Search { goals: vec![String::new()], ..Search::default() };
    while let Some(goal) = search.goals.pop() {
        search.goal = goal;
        // An error ends only this run, and at the same place each time.
        let _ = T::deserialize(Probe { search: &mut search, path: String::new(), types: Vec::new() });
    }
    search.lines.into_iter().map(|line| line.trim_start_matches('.').to_owned()).collect()
}

#[derive(Default)]
struct Search {
    lines: BTreeSet<String>,
    /// The path of the variant that this run visits, followed by a period.
    goal: String,
    /// The goals of later runs.
    goals: Vec<String>,
}

/// A deserializer that notes what it is asked for, and answers with an arbitrary value.
struct Probe<'a> {
    search: &'a mut Search,
    path: String,
    /// The enclosing types.
    types: Vec<&'static str>,
}

impl<'a> Probe<'a> {
    /// Adds a line for this part, and returns whether it is new.
    fn note(&mut self, kind: &str) -> bool {
        self.search.lines.insert(format!("{}: {kind}", self.path))
    }

    /// Enters a named type, unless that is a recursion.
    fn enter<T>(mut self) -> Result<Self, Error> {
        if self.types.contains(&type_name::<T>()) {
            return Err(de::Error::custom("the type is recursive"));
        }
        self.types.push(type_name::<T>());
        Ok(self)
    }

    fn child(&mut self, step: &str) -> Probe<'_> {
        Probe { search: self.search, path: format!("{}{step}", self.path), types: self.types.clone() }
    }

    fn parts(self, steps: impl IntoIterator<Item = String>) -> Parts<'a> {
        Parts { parent: self, steps: Vec::from_iter(steps).into_iter() }
    }
}

/// The methods for types without parts.
macro_rules! leaves {
    ($($method:ident $kind:literal $visit:ident($($value:expr)?);)*) => {$(
        fn $method<V: Visitor<'de>>(mut self, visitor: V) -> Result<V::Value, Error> {
            self.note($kind);
            visitor.$visit($($value)?)
        }
    )*};
}

impl<'de> de::Deserializer<'de> for Probe<'_> {
    type Error = Error;

    leaves! {
        deserialize_bool "bool" visit_bool(true);
        deserialize_i8 "i8" visit_i8(1);
        deserialize_i16 "i16" visit_i16(1);
        deserialize_i32 "i32" visit_i32(1);
        deserialize_i64 "i64" visit_i64(1);
        deserialize_i128 "i128" visit_i128(1);
        deserialize_u8 "u8" visit_u8(1);
        deserialize_u16 "u16" visit_u16(1);
        deserialize_u32 "u32" visit_u32(1);
        deserialize_u64 "u64" visit_u64(1);
        deserialize_u128 "u128" visit_u128(1);
        deserialize_f32 "f32" visit_f32(1.0);
        deserialize_f64 "f64" visit_f64(1.0);
        deserialize_char "char" visit_char('a');
        deserialize_str "string" visit_str("");
        deserialize_string "string" visit_str("");
        deserialize_bytes "bytes" visit_bytes(&[]);
        deserialize_byte_buf "bytes" visit_bytes(&[]);
        deserialize_unit "unit" visit_unit();
        deserialize_any "any" visit_unit();
    }

    serde::forward_to_deserialize_any!(identifier ignored_any);

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_option<V: Visitor<'de>>(mut self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self.child("?"))
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self.parts(["[]".to_owned()]))
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_map(self.parts(["[key]".to_owned(), "[value]".to_owned()]))
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self.parts((0..length).map(|position| format!(".{position}"))))
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self.enter::<V::Value>()?)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &str,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.enter::<V::Value>()?.deserialize_tuple(length, visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        de::VariantAccess::struct_variant(self.enter::<V::Value>()?, fields, visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let mut probe = self.enter::<V::Value>()?;
        let paths: Vec<_> = variants.iter().map(|variant| format!("{}.{variant}", probe.path)).collect();
        if probe.note(&format!("enum {{{}}}", variants.join(", "))) {
            probe.search.goals.extend(paths.iter().map(|path| format!("{path}.")));
        }

        let goal = &probe.search.goal;
        let is_on_the_way =
            |path| goal.strip_prefix(path).is_some_and(|rest| rest.starts_with(['.', '[', '?']));
        let index = paths.iter().position(is_on_the_way).unwrap_or(0);
        probe.path.clone_from(paths.get(index).ok_or_else(|| de::Error::custom("the type is empty"))?);
        visitor.visit_enum(Variant { index: u32::try_from(index).map_err(de::Error::custom)?, probe })
    }
}

/// The fields of a value, or one member of a collection.
struct Parts<'a> {
    parent: Probe<'a>,
    steps: std::vec::IntoIter<String>,
}

impl<'de> de::SeqAccess<'de> for Parts<'_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        // A collection can do without a member that the probe cannot make; a structure then fails.
        Ok(self.steps.next().and_then(|step| seed.deserialize(self.parent.child(&step)).ok()))
    }
}

impl<'de> de::MapAccess<'de> for Parts<'_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        self.next_key_seed(seed)?.ok_or_else(|| de::Error::custom("the map has no further value"))
    }
}

/// The variant that a run has chosen.
struct Variant<'a> {
    index: u32,
    probe: Probe<'a>,
}

impl<'de, 'a> de::EnumAccess<'de> for Variant<'a> {
    type Error = Error;
    type Variant = Probe<'a>;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Probe<'a>), Error> {
        Ok((seed.deserialize(U32Deserializer::new(self.index))?, self.probe))
    }
}

impl<'de> de::VariantAccess<'de> for Probe<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Error> {
        de::Deserializer::deserialize_tuple(self, length, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(
        mut self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.note(&format!("struct {{{}}}", fields.join(", ")));
        visitor.visit_seq(self.parts(fields.iter().map(|field| format!(".{field}"))))
    }
}

#[cfg(test)]
#[expect(dead_code, reason = "only the shapes of these types are used")]
mod tests {
    use std::collections::BTreeMap;

    use serde::Deserialize;

    use super::*;

    #[derive(Deserialize)]
    enum Symbol {
        Candidate,
        Leader,
    }

    #[derive(Deserialize)]
    enum Update {
        SetTerm(i64),
        SetTerms(BTreeMap<String, Option<Message>>),
        PutRole(bool, Symbol),
    }

    #[derive(Deserialize)]
    enum Message {
        Ping,
        Vote { role: Symbol },
    }

    #[derive(Deserialize)]
    struct Effect<U, M> {
        updates: Vec<U>,
        sent: Vec<M>,
    }

    /// The updates of a role that changes no variable.
    #[derive(Deserialize)]
    enum Never {}

    #[derive(Deserialize)]
    enum List {
        Cons(u8, Box<List>),
        Nil,
    }

    /// Logs hold these lines, so a change to their form would make every log foreign.
    #[test]
    fn each_part_of_each_variant_is_listed() {
        let expected = [
            "sent[].Vote.role: enum {Candidate, Leader}",
            "sent[].Vote: struct {role}",
            "sent[]: enum {Ping, Vote}",
            "updates[].PutRole.0: bool",
            "updates[].PutRole.1: enum {Candidate, Leader}",
            "updates[].SetTerm: i64",
            "updates[].SetTerms[key]: string",
            "updates[].SetTerms[value]?.Vote.role: enum {Candidate, Leader}",
            "updates[].SetTerms[value]?.Vote: struct {role}",
            "updates[].SetTerms[value]?: enum {Ping, Vote}",
            "updates[]: enum {SetTerm, SetTerms, PutRole}",
            ": struct {updates, sent}",
        ];
        assert_eq!(of::<Effect<Update, Message>>(), expected);
    }

    #[test]
    fn the_fields_after_an_empty_or_recursive_member_are_listed() {
        let line = "sent[].Vote.role: enum {Candidate, Leader}".to_owned();
        assert!(of::<Effect<Never, Message>>().contains(&line));
        assert!(of::<Effect<List, Message>>().contains(&line));
    }
}

//! Converts values that implement `Serialize` to TLA+ values.

use std::any::type_name;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt::Display;

use serde::de::value::Error;
use serde::ser::{self, Error as _, Serialize};

use crate::tla::invalid;
use crate::{Digits, ToValue, Value};

/// Records a value that implements `Serialize`: `("message", &Serde(&message))`.
///
/// The value has the same shape as in JSON, except that integers are exact, map keys keep their
/// type, a `HashSet` or `BTreeSet` is a set, and null is `"Nil"`.
///
/// A float, a duplicate key, or a `Some` that would equal `None` leaves a gap in a trace. A direct
/// call of `to_value` panics instead.
#[derive(Clone, Copy, Debug)]
pub struct Serde<T>(pub T);

impl<T: Serialize> ToValue for Serde<T> {
    fn to_value(&self) -> Value {
        let value = self.0.serialize(Serializer);
        value.unwrap_or_else(|error| {
            invalid(&format!("cannot convert {}: {error}", type_name::<T>()))
        })
    }
}

type Result<T = Value> = std::result::Result<T, Error>;

const NIL: &str = "Nil";

/// With its `arbitrary_precision` feature, `serde_json` writes a number as a struct with this field.
const JSON_NUMBER: &str = "$serde_json::private::Number";

struct Serializer;

macro_rules! primitives {
    ($($method:ident: $Type:ty,)*) => {$(
        fn $method(self, value: $Type) -> Result {
            Ok(value.to_value())
        }
    )*};
}

impl ser::Serializer for Serializer {
    type Ok = Value;
    type Error = Error;
    type SerializeSeq = Items;
    type SerializeTuple = Items;
    type SerializeTupleStruct = Items;
    type SerializeTupleVariant = Items;
    type SerializeMap = Entries;
    type SerializeStruct = Fields;
    type SerializeStructVariant = Fields;

    primitives! {
        serialize_bool: bool, serialize_str: &str, serialize_bytes: &[u8],
        serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64,
        serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64,
        serialize_i128: i128, serialize_u128: u128,
    }

    fn serialize_f32(self, value: f32) -> Result {
        self.serialize_f64(value.into())
    }

    fn serialize_f64(self, value: f64) -> Result {
        Err(Error::custom(format!(
            "{value:?} is a float, which TLA+ lacks: skip the field, or record an integer"
        )))
    }

    fn serialize_char(self, value: char) -> Result {
        Ok(Value::Str(value.into()))
    }

    fn serialize_none(self) -> Result {
        Ok(NIL.to_value())
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result {
        match value.serialize(self)? {
            Value::Str(text) if text == NIL => Err(Error::custom("Some(Nil) would equal None")),
            value => Ok(value),
        }
    }

    fn serialize_unit(self) -> Result {
        self.serialize_none()
    }

    fn serialize_unit_struct(self, _: &str) -> Result {
        self.serialize_none()
    }

    fn serialize_unit_variant(self, _: &str, _: u32, variant: &str) -> Result {
        Ok(variant.to_value())
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &str, value: &T) -> Result {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result {
        Ok(tagged(Some(variant), value.serialize(self)?))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Items> {
        Ok(Items::default())
    }

    fn serialize_tuple(self, _: usize) -> Result<Items> {
        Ok(Items::default())
    }

    fn serialize_tuple_struct(self, _: &str, _: usize) -> Result<Items> {
        Ok(Items::default())
    }

    fn serialize_tuple_variant(
        self,
        _: &str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Items> {
        Ok(Items(Some(variant), Vec::new()))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Entries> {
        Ok(Entries::default())
    }

    fn serialize_struct(self, _: &str, _: usize) -> Result<Fields> {
        Ok(Fields::default())
    }

    fn serialize_struct_variant(
        self,
        _: &str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Fields> {
        Ok(Fields(Some(variant), BTreeMap::new()))
    }

    /// Serde's data model has no sets, but the standard collections pass themselves to this method.
    fn collect_seq<I: IntoIterator>(self, items: I) -> Result
    where
        I::Item: Serialize,
    {
        let sets = [
            generic_name::<&HashSet<()>>(),
            generic_name::<&BTreeSet<()>>(),
        ];
        let items = items.into_iter().map(|item| item.serialize(Serializer));
        if sets.contains(&generic_name::<I>()) {
            items.collect::<Result<_>>().map(Value::Set)
        } else {
            items.collect::<Result<_>>().map(Value::Seq)
        }
    }
}

/// Returns the path of a type without its type arguments.
fn generic_name<T>() -> Option<&'static str> {
    type_name::<T>().split('<').next()
}

/// The name of the enum variant that contains a value, if there is one.
type Variant = Option<&'static str>;

fn tagged(variant: Variant, value: Value) -> Value {
    match variant {
        Some(name) => Value::Record([(name.to_owned(), value)].into()),
        None => value,
    }
}

fn insert<K: Ord + Display>(
    map: &mut BTreeMap<K, Value>,
    key: K,
    value: impl Serialize,
) -> Result<()> {
    if map.contains_key(&key) {
        return Err(Error::custom(format!("duplicate key {key}")));
    }
    let value = value.serialize(Serializer);
    let value = value.map_err(|error| Error::custom(format!("{key}: {error}")))?;
    map.insert(key, value);
    Ok(())
}

#[derive(Default)]
struct Items(Variant, Vec<Value>);

macro_rules! sequences {
    ($($Trait:ident: $method:ident,)*) => {$(
        impl ser::$Trait for Items {
            type Ok = Value;
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, item: &T) -> Result<()> {
                self.1.push(item.serialize(Serializer)?);
                Ok(())
            }

            fn end(self) -> Result {
                Ok(tagged(self.0, Value::Seq(self.1)))
            }
        }
    )*};
}

sequences! {
    SerializeSeq: serialize_element,
    SerializeTuple: serialize_element,
    SerializeTupleStruct: serialize_field,
    SerializeTupleVariant: serialize_field,
}

#[derive(Default)]
struct Fields(Variant, BTreeMap<String, Value>);

macro_rules! records {
    ($($Trait:ident)*) => {$(
        impl ser::$Trait for Fields {
            type Ok = Value;
            type Error = Error;

            fn serialize_field<T: Serialize + ?Sized>(&mut self, key: &str, value: &T) -> Result<()> {
                insert(&mut self.1, key.to_owned(), value)
            }

            fn end(self) -> Result {
                Ok(match self.1.get(JSON_NUMBER) {
                    Some(Value::Str(digits)) => Digits(digits).to_value(),
                    _ => tagged(self.0, Value::Record(self.1)),
                })
            }
        }
    )*};
}

records! { SerializeStruct SerializeStructVariant }

#[derive(Default)]
struct Entries {
    entries: BTreeMap<Value, Value>,
    next_key: Option<Value>,
}

impl ser::SerializeMap for Entries {
    type Ok = Value;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        self.next_key = Some(key.serialize(Serializer)?);
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        let key = self.next_key.take();
        let key = key.ok_or_else(|| Error::custom("a map entry has no key"))?;
        insert(&mut self.entries, key, value)
    }

    fn end(self) -> Result {
        Ok(Value::Function(self.entries))
    }
}

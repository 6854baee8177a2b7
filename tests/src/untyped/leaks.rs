//! Random modules in which a possibly undefined term reaches a theorem by one of several *routes*: an initial
//! predicate, an action, an assumption, a premise and so on.
//!
//! Each theorem is true if every term has its sort. In untyped TLA+ it is true if the term is well defined,
//! and usually false otherwise.

use super::claims::RandomModule;
use crate::random_specs::Random;

/// Module bodies, in which `$T` is the term, `$V` a literal of its sort and `$S` the set of all values of
/// that sort.
const ROUTES: [&str; 16] = [
    "VARIABLE x\nTHEOREM Goal == x = $V /\\ [][x' \\in {$T, $V}]_x => [](x \\in $S)",
    "VARIABLE x\nTHEOREM Goal == x \\in {$T : n \\in 1..2} /\\ [][x' = x]_x => [](x \\in $S)",
    "VARIABLES x, y\nNext == x' = $T /\\ y' \\in {0, 1} /\\ (y' = 1 => x \\notin $S)\n\
     THEOREM Goal == x = $V /\\ y = 0 /\\ [][Next]_<<x, y>> => [](y = 0)",
    "VARIABLES x, y\nNext == x' = x /\\ y' \\in {0, 1} /\\ (y' = 1 => x \\notin $S)\n\
     THEOREM Goal == x = $T /\\ y = 0 /\\ [][Next]_<<x, y>> => [](y = 0)",
    "VARIABLE y\nTHEOREM Goal == y = 0 /\\ [][y' = 1]_y => [][(IF y' = 0 THEN $V ELSE $T) \\in $S]_y",
    "VARIABLE y\nAbstract == y = 0 /\\ [][y' = 1 /\\ $T \\in $S]_y\nTHEOREM Goal == y = 0 /\\ [][y' = 1]_y => Abstract",
    "CONSTANT c\nASSUME c = $T\nTHEOREM Goal == c \\in $S",
    "CONSTANT c\nVARIABLE x\nASSUME c \\in {$V} \\cup {$T}\nTHEOREM Goal == x = c /\\ [][x' = $V]_x => [](x \\in $S)",
    "CONSTANT c\nASSUME c \\in {0, 1}\nASSUME c = 0 \\/ $T \\notin $S\nTHEOREM Goal == c = 0",
    "VARIABLE y\nSpec(b) == y = b /\\ [][y' = y]_y\nTHEOREM Goal == \\A b : b = $T /\\ Spec(b) => [](y \\in $S)",
    "THEOREM Goal == \\A s : s \\subseteq {$T} /\\ s \\cap $S = {} => s = {}",
    "CONSTANT c\nTHEOREM Goal == c = $T => c \\in $S",
    "VARIABLE x\nTHEOREM Goal == x \\in {$T} => x \\in $S",
    "VARIABLE x\nTHEOREM Goal == x = $V /\\ x' \\in {$T} => x' \\in $S",
    "THEOREM Goal == $T \\notin $S => $T \\in $S",
    "THEOREM Goal == \\A n \\in {m \\in 1..2 : $T \\notin $S} : n = 3",
];

/// The module of a seed. Consecutive seeds take consecutive routes.
pub fn leak(seed: u64) -> RandomModule {
    let mut random = Random::new(seed);
    let (set, literal) = [("Int", "1"), ("BOOLEAN", "TRUE"), ("STRING", "\"a\"")][random.below(3)];
    let (defined, undefined) = [
        ("[i \\in 1..2 |-> $V][2]", "[i \\in 1..2 |-> $V][3]"),
        ("Head(<<$V>>)", "Head(Tail(<<$V>>))"),
        ("(CHOOSE v \\in {$V} : TRUE)", "(CHOOSE v \\in {$V} : FALSE)"),
        ("(CHOOSE v : v = $V)", "(CHOOSE v : v \\notin $S)"),
    ][random.below(4)];
    let route = ROUTES[usize::try_from(seed).unwrap_or_default() % ROUTES.len()];
    let module = |term: &str| {
        let body = route.replace("$T", "Term").replace("$V", literal).replace("$S", set);
        let term = term.replace("$V", literal).replace("$S", set);
        format!("---- MODULE Example ----\nEXTENDS Integers, Sequences\nTerm == {term}\n{body}\n====\n")
    };
    let text = module(if random.below(4) == 0 { defined } else { undefined });
    RandomModule { text, sorted: module(defined), inner: None }
}

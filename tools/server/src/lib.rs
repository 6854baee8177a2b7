//! `server`: editor integration through the Language Server Protocol (LSP).
//!
//! ```text
//! editor ─messages→ serve ─text→ documents ─analyse→ diagnostics, names     on every edit
//!                     └──── saved ────→ proofs (a thread) ─outcome→ diagnostics, marks
//! documents ─index→ workspace ─rename, layout→ edits                          on request
//! ```
//!
//! The server proves nothing that the command line would not, because both call `engine::session`. The
//! official TLA+ extension displays proof status from the TLAPS language server; `marks` implements that
//! server's protocol extensions, which mark each theorem in the editor's gutter.

mod documents;
mod findings;
mod fixes;
mod index;
mod layout;
mod lifecycle;
mod marks;
mod names;
mod positions;
mod proofs;
mod rename;
mod serve;
mod workspace;
mod workspace_requests;

pub use lifecycle::Ending;
pub use lsp_server::Connection;
pub use serve::serve;

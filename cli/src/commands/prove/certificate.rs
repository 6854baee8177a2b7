//! Writes the certificates of `--certificate`.

use std::path::Path;

use anyhow::{Result, bail};
use audit::run::Run;

/// Writes the certificate of the only module, and those of its wider families beside it: `proof.2.json` and so on.
pub(super) fn write_certificate(path: &Path, runs: &[Run]) -> Result<()> {
    let all = runs.iter().flat_map(|run| &run.proof).map(|proof| &proof.certificates);
    let certificates: Vec<_> = all.filter(|it| !it.is_empty()).collect();
    let [families] = certificates[..] else {
        bail!(
            "`{}` is not written: a certificate is for one module with a proof, and there are {}",
            path.display(),
            certificates.len()
        );
    };

    for (number, certificate) in (1..).zip(families) {
        let path = if number == 1 { path.to_owned() } else { path.with_extension(format!("{number}.json")) };
        project::files::write(&path, project::proof_file::to_text(certificate)?)?;
    }
    Ok(())
}

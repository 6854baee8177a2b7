//! The order in which TLC looks for modules and configurations.

use std::path::{Path, PathBuf};

use anyhow::Result;
use project::texts::{SearchPath, SourceProvider, Text};

use super::jvm_options::JvmOptions;

pub(crate) struct ModuleSearch {
    folders: SearchPath,
    own_folder: PathBuf,
    class_path: Vec<PathBuf>,
}

impl ModuleSearch {
    /// The working directory comes first, unless the path of the module is absolute. TLC then omits it.
    pub(crate) fn new(module: &Path, options: &JvmOptions) -> Self {
        let own_folder = module.parent().map_or_default(Path::to_owned);
        let mut folders =
            [std::slice::from_ref(&own_folder), &options.libraries, &options.class_path].concat();
        if module.is_relative() {
            folders.insert(0, PathBuf::new());
        }

        Self { folders: SearchPath(folders), own_folder, class_path: options.class_path.clone() }
    }

    /// The file that the argument of `-config` names.
    pub(crate) fn configuration(&self, given: &Path) -> PathBuf {
        let with_extension = given.with_added_extension("cfg");
        let mut paths = self.folders.0.iter().flat_map(|it| [it.join(given), it.join(&with_extension)]);
        paths.find(|it| it.is_file()).unwrap_or_else(|| given.to_owned())
    }
}

impl SourceProvider for ModuleSearch {
    fn read(&self, module: &str) -> Result<Option<Text>> {
        self.folders.read(module)
    }

    fn read_from_parent(&self, module: &str) -> Result<Option<Text>> {
        SearchPath(vec![self.own_folder.clone()]).read_from_parent(module)
    }

    fn class_path(&self) -> &[PathBuf] {
        &self.class_path
    }
}

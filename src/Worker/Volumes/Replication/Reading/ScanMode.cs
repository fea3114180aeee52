namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>The conditions under which a tree is read.</summary>
internal enum ScanMode
{
    /// <summary>The writers run.</summary>
    Live,

    /// <summary>
    /// The writers run, and a freeze follows. A file that is being written is left for the freeze, which must read it anyway.
    /// </summary>
    BeforeFreeze,

    /// <summary>The same, but such a file's dirty pages are written, which a clone would have to do in the freeze.</summary>
    BeforeClone,

    /// <summary>The writers run, and the scan leads to no manifest. So no file is written back for a stamp.</summary>
    Unstamped,

    /// <summary>The writers are frozen or have ended. A change during the scan is an error.</summary>
    Still,

    /// <summary>The tree is a btrfs snapshot of the data.</summary>
    Snapshot,

    /// <summary>A received copy is compared with its own manifest. A file with the right length and time is not read.</summary>
    Verify,
}

using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>The origin of a changed entry's file.</summary>
internal enum ChangeOrigin
{
    /// <summary>A new file, which replaces whatever has the name.</summary>
    New,

    /// <summary>The directory or regular file that has the name.</summary>
    Existing,

    /// <summary>A regular file that had another name, and was passed to <see cref="IChangeSink.Keep"/>.</summary>
    Kept,
}

/// <summary>An entry as it is to become.</summary>
/// <param name="Accessed">It travels with a change, but is not one: reading a file would otherwise change the tree.</param>
/// <param name="Kept">The number of the kept file.</param>
internal readonly record struct TreeChange(ChangeOrigin Origin, TreeEntry Entry, Timespec Accessed, long Kept = 0);

/// <summary>
/// Takes one pass: the difference between two trees, in the order of their entries. Every directory above a change is passed as a change
/// too, so that its time can be restored. Applying a pass again, after any part of it, gives the same tree.
/// </summary>
internal interface IChangeSink
{
    /// <summary>Saves a regular file of the former tree until the pass ends, before any change removes or replaces it.</summary>
    /// <param name="number">The file's <see cref="ManifestCursor.Position"/>.</param>
    void Keep(string path, long number);

    /// <summary>Removes an entry and everything below it.</summary>
    void Remove(int depth, string name);

    /// <summary>
    /// Starts an entry. A regular file's changed blocks follow in ascending order, and then for every kind <see cref="End"/>.
    /// </summary>
    void Begin(TreeChange change);

    void Write(long block, ReadOnlySpan<byte> data);

    void Punch(long block, long count);

    void End();
}

using Orchestrator.Files;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>Keeps the untracked files that a checkout has or lacks in one path from changing production by accident.</summary>
internal sealed class UploadQuestions(ProjectFolder project, PreparedFolder prepared)
{
    /// <summary>The size of each of SQLite's files is a multiple of its smallest page.</summary>
    private const int SqlitePage = 512;

    /// <summary>The ends of the names of files and folders that programs leave in a checkout, and that no service misses.</summary>
    private static readonly string[] Leftovers = [".DS_Store", "Thumbs.db", "__pycache__", ".pyc", ".swp", ".log", "~"];

    private readonly PlannedFolder folder = prepared.Folder;

    /// <summary>A database that Git does not track is that of a local run, or the data that a migration is meant to bring.</summary>
    internal IEnumerable<Question> ListDatabases()
    {
        var added = prepared.Changes.Where(change => change is { Before: null, After.Tracking: not FileTracking.Tracked });
        return folder.Record.Volume is not null && added.Where(IsDatabase).Select(change => change.Name).ToList() is [_, ..] names
            ? [Question.About(QuestionCodes.DatabaseUploaded, folder.Place, new FolderText(folder).Database(names))]
            : [];
    }

    /// <summary>A clean clone lacks what Git ignores, and a read-only folder follows the checkout.</summary>
    internal IEnumerable<Question> ListIgnoredDeletions() => ListIgnored().Count > 0
        ? []
        : ListMissing(prepared.Changes.Where(change => change is { Before.Origin: FileOrigin.Ignored, After: null, IsOfDirectory: false }));

    /// <summary>The question that a clean clone would raise after this deploy. Its answer stays while these are the files.</summary>
    internal IEnumerable<Question> ListOfClone() => ListIgnored() is [_, ..] names ? [AskOfMissing(names)] : [];

    internal IEnumerable<Question> ListMissing(IEnumerable<FileChange> deleted) =>
        deleted.Select(change => change.Name).Where(name => !IsLeftover(name)).ToList() is [_, ..] names ? [AskOfMissing(names)] : [];

    private static bool IsLeftover(string name) =>
        name.Split('/').Any(part => Array.Exists(Leftovers, ending => part.EndsWith(ending, StringComparison.Ordinal)));

    private List<string> ListIgnored() =>
    [
        .. from file in prepared.Scan.Found.Values
           where file.Entry is { Origin: FileOrigin.Ignored, Kind: not FileEntryKind.Directory } && !IsLeftover(file.Entry.Name)
           select file.Entry.Name,
    ];

    private Question AskOfMissing(List<string> names)
    {
        var subject = StackInputs.DigestOf(string.Join('\0', names.Order(StringComparer.Ordinal).Prepend(folder.Place)));
        return Question.About(QuestionCodes.FileMissing, subject, new FolderText(folder).Dropped(names)) with { IsRecorded = true };
    }

    private bool IsDatabase(FileChange change)
    {
        if (change.After is not { Kind: FileEntryKind.File, Size: var size })
            return false;
        if (DatabaseNames.Matches(Path.GetFileName(change.Name)))
            return true;
        if (size == 0 || size % SqlitePage != 0 || prepared.Scan.Found[change.Name].File is not { } local)
            return false;
        using var content = local.Open(project.Files, "").Content!;
        var magic = "SQLite format 3\0"u8;
        Span<byte> head = stackalloc byte[magic.Length];
        return head[..content.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)].SequenceEqual(magic);
    }
}

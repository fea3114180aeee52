using System.Collections.Immutable;

namespace Orchestrator.Tests.Histories.Site;

/// <param name="Content">Null for a directory.</param>
/// <param name="Owner"><c>UID:GID</c></param>
/// <param name="Mode">In octal.</param>
internal sealed record FolderEntry(string? Content, string Owner, string Mode);

/// <summary>All that a program sees of a folder.</summary>
/// <param name="OpenFile">The name of the file that the program holds open, or <see cref="Unlinked"/>; null if it holds none.</param>
internal sealed record FolderListing(ImmutableSortedDictionary<string, FolderEntry> Entries, string? OpenFile = null)
{
    /// <summary>Stands for an open file that has no name in the folder. What the program writes to it is lost.</summary>
    internal const string Unlinked = "a deleted file";

    internal static FolderListing Empty { get; } = new(ImmutableSortedDictionary.Create<string, FolderEntry>(StringComparer.Ordinal));

    /// <param name="openInode">Of the program's descriptor. Its path would not show that another file has taken its name.</param>
    internal static FolderListing Create(IReadOnlyList<(string Name, ulong Inode, FolderEntry Entry)> found, ulong? openInode)
    {
        var entries = Empty.Entries.AddRange(found.Select(one => KeyValuePair.Create(one.Name, one.Entry)));
        var openFile = found.Where(one => one.Inode == openInode).Select(one => one.Name).FirstOrDefault(Unlinked);
        return new(entries, openInode is null ? null : openFile);
    }

    /// <summary>The ways in which the other listing differs from this one.</summary>
    internal IEnumerable<Difference> Compare(FolderListing found)
    {
        var differences = Entries.Keys.Union(found.Entries.Keys)
            .SelectMany(name => Compare(name, Entries.GetValueOrDefault(name), found.Entries.GetValueOrDefault(name)))
            .Append(new(Aspect.Descriptor, "the open descriptor", OpenFile, found.OpenFile));
        return differences.Where(difference => difference.Expected != difference.Found);
    }

    private static Difference[] Compare(string name, FolderEntry? expected, FolderEntry? found)
    {
        if (expected is null || found is null)
            return [new(Aspect.Name, name, Describe(expected), Describe(found))];
        return
        [
            new(Aspect.Bytes, name, Describe(expected), Describe(found)),
            new(Aspect.Owner, name, expected.Owner, found.Owner),
            new(Aspect.Mode, name, expected.Mode, found.Mode),
        ];
    }

    private static string? Describe(FolderEntry? entry) => entry is null ? null : entry.Content ?? Difference.Directory;
}

internal enum Aspect
{
    Name,
    Bytes,
    Owner,
    Mode,
    Descriptor,
}

/// <summary>For a name and for bytes, the two values are the content, <see cref="Directory"/>, or null if the name is missing.</summary>
internal sealed record Difference(Aspect Aspect, string Name, string? Expected, string? Found)
{
    internal const string Directory = "a directory";

    internal string Symptom => $"plain:{Aspect.ToString().ToLowerInvariant()}";

    public override string ToString() => $"{Name} has {Quote(Found)}, and in a plain folder {Quote(Expected)}";

    private string Quote(string? value) => (Aspect, value) switch
    {
        (_, null) => "no file",
        (Aspect.Owner, _) => $"the owner {value}",
        (Aspect.Mode, _) => $"the mode {value}",
        _ => $"'{value.Replace("\n", "\\n", StringComparison.Ordinal)}'",
    };
}

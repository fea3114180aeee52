using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The kinds of files that travel with a deploy.</summary>
[JsonNames]
public enum FileEntryKind
{
    [JsonStringEnumMemberName("file")] File,
    [JsonStringEnumMemberName("directory")] Directory,
    [JsonStringEnumMemberName("link")] Link,
}

/// <summary>Decides what later deploys do with a file.</summary>
[JsonNames]
public enum FileOrigin
{
    /// <summary>It follows the checkout.</summary>
    [JsonStringEnumMemberName("project")] Project,

    /// <summary>The application had written it before the project got it. No deploy deletes it.</summary>
    [JsonStringEnumMemberName("application")] Application,

    /// <summary>Git ignores it. No deploy deletes it, and a volume gets it only once.</summary>
    [JsonStringEnumMemberName("ignored")] Ignored,
}

/// <summary>Git's word on a file when its manifest was made.</summary>
[JsonNames]
public enum FileTracking
{
    /// <summary>It may be data: it came untracked with the first deploy, or from a client of release 0.13.0.</summary>
    [JsonStringEnumMemberName("unknown")] Unknown,

    /// <summary>A later deploy has added or changed it.</summary>
    [JsonStringEnumMemberName("untracked")] Untracked,

    /// <summary>Git tracks it, or <c>sync</c> names it.</summary>
    [JsonStringEnumMemberName("tracked")] Tracked,
}

/// <summary>One file of a <see cref="FileManifest"/>. Its owner and its time are not compared: they differ between checkouts.</summary>
/// <param name="Name">Its path below the top folder, whose own name is empty.</param>
public sealed record FileEntry(string Name, FileEntryKind Kind)
{
    /// <summary>The umask of one checkout sets this bit, and that of another does not.</summary>
    private const uint GroupWrite = 0b000_010_000;

    public uint Mode { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public long Size { get; init; }

    /// <summary>A file's XXH128 in hexadecimal, or a link's target. Null: a directory, or a file that has not been read.</summary>
    public string? Content { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public FileOrigin Origin { get; init; }
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public FileTracking Tracking { get; init; }
    public uint? Uid { get; init; }

    public bool HasContentOf(FileEntry? other) => other is not null && Kind == other.Kind && Size == other.Size && Content == other.Content;

    public bool IsSameAs(FileEntry? other) => HasContentOf(other) && (Mode | GroupWrite) == (other!.Mode | GroupWrite);
}

/// <summary>A file that differs between two manifests. Null: that manifest lacks it.</summary>
public sealed record FileChange(string Name, FileEntry? Before, FileEntry? After)
{
    [JsonIgnore] public FileEntry Newest => (After ?? Before)!;

    [JsonIgnore] public bool IsOfDirectory => Newest.Kind == FileEntryKind.Directory;

    /// <summary>Only its mode or its owner changes.</summary>
    [JsonIgnore] public bool KeepsContent => After?.HasContentOf(Before) == true;

    public bool Has(FileTracking tracking) => Before?.Tracking == tracking || After?.Tracking == tracking;
}

/// <summary>The list of the files of one path. Its image holds the list beside the files.</summary>
public sealed record FileManifest
{
    public const int MaxEntries = 200_000;

    public const long MaxBytes = 20L << 30;

    /// <summary>For a request or a response that lists every file twice.</summary>
    public const long MaxJsonBytes = 256 << 20;

    /// <summary>In ordinal order, so a directory comes before its content.</summary>
    public IReadOnlyList<FileEntry> Entries { get; init => field = value ?? []; } = [];

    public static FileManifest From(IEnumerable<FileEntry> entries) =>
        new() { Entries = [.. entries.OrderBy(entry => entry.Name, StringComparer.Ordinal)] };

    /// <summary>The name of the directory that holds an entry.</summary>
    public static string ParentOf(string name) => name[..Math.Max(0, name.LastIndexOf('/'))];

    public Dictionary<string, FileEntry> ByName() => Entries.ToDictionary(entry => entry.Name, StringComparer.Ordinal);

    /// <summary>In ordinal order.</summary>
    public List<FileChange> ChangesSince(FileManifest before)
    {
        var (old, now) = (before.ByName(), ByName());
        return
        [
            .. from name in old.Keys.Union(now.Keys, StringComparer.Ordinal).Order(StringComparer.Ordinal)
               let change = new FileChange(name, old.GetValueOrDefault(name), now.GetValueOrDefault(name))
               where change.Before?.IsSameAs(change.After) != true
               select change,
        ];
    }

    /// <summary>The directories above a name, up to the top folder.</summary>
    public static IEnumerable<string> Ancestors(string name)
    {
        while (name.Length > 0)
            yield return name = ParentOf(name);
    }

    /// <summary>Whether the name is the other one, or lies below it.</summary>
    public static bool IsIn(string directory, string name) => directory.Length == 0 || ProjectPath.Below(directory, name) is not null;
}

/// <summary>The first entry of the archive that <c>POST /orch/stacks/{name}/files</c> takes. The changed files follow it.</summary>
public sealed record FileUpload
{
    /// <summary>This entry's name in the archive.</summary>
    public const string EntryName = "upload.json";

    /// <summary>The name of the top folder, in the archive and in the image.</summary>
    public const string Top = "files";

    /// <summary>The image that has the other files; null: the archive has all.</summary>
    public string? Base { get; init; }

    public IReadOnlyList<string> Deleted { get; init => field = value ?? []; } = [];

    /// <summary>For the archive's files, and for those of the base whose tracking or origin changes.</summary>
    public IReadOnlyDictionary<string, FileTracking>? Tracking { get; init; }

    /// <summary>The origins of the archive's files, without those of the project.</summary>
    public IReadOnlyDictionary<string, FileOrigin> Origins { get; init => field = value ?? new Dictionary<string, FileOrigin>(); } =
        new Dictionary<string, FileOrigin>();
}

/// <summary>The response to a <see cref="FileUpload"/>.</summary>
public sealed record FileUploadReply(string Image);
